// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI

/// The tag by which an autoscaling group passes on to each instance what it was launched from.
///
/// The version of the launch template would not do, since every generation makes a new one.
enum TemplateTag {
    private static let key = "kopslite.io/launched-from"

    /// Such as `image=ami-0123 reader-key=5f1e09ab`.
    static func tags(for template: [String: String]) -> [String: String] {
        [key: template.map { "\($0.replacing(" ", with: "-"))=\($1)" }.sorted().joined(separator: " ")]
    }

    /// Tags as an attribute in which this one is not known for certain.
    static func opening(in tags: Tags) -> AttributeValue {
        var values = tags.values.mapValues(AttributeValue.text)
        values[key] = tags.values[key].map(AttributeValue.unknown)
        return .map(values)
    }

    /// Empty if there is no such tag.
    static func template(in tags: [String: String]) -> [String: String] {
        tags[key, default: ""].split(separator: " ").reduce(into: [:]) { template, pair in
            let parts = pair.split(separator: "=")
            if parts.count == 2 { template[String(parts[0]).replacing("-", with: " ")] = String(parts[1]) }
        }
    }
}

extension GroupLaunch {
    /// A group's template with the image that its spec stands for.
    func template(of group: InstanceGroup, images: [String: AWSOffers.Image]) -> [String: String] {
        var template = templates[group.metadata.name, default: [:]]
        template["image"] = images[group.spec.image ?? ""]?.id
        return template
    }
}
