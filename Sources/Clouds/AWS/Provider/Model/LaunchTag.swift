// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI

/// The tag by which an autoscaling group passes on to each instance what it was launched from.
///
/// The version of the launch template would not do, since every generation makes a new one.
enum LaunchTag {
    private static let key = "kopslite.io/launched-from"

    /// Such as `image=ami-0123 reader-key=5f1e09ab`.
    static func tags(for digest: LaunchDigest) -> [String: String] {
        [key: digest.parts.map { "\($0.replacing(" ", with: "-"))=\($1)" }.sorted().joined(separator: " ")]
    }

    /// Tags as an attribute in which this one is not known for certain.
    static func opening(in tags: Tags) -> AttributeValue {
        var values = tags.values.mapValues(AttributeValue.text)
        values[key] = tags.values[key].map(AttributeValue.unknown)
        return .map(values)
    }

    /// Empty if there is no such tag.
    static func digest(in tags: [String: String]) -> LaunchDigest {
        tags[key, default: ""].split(separator: " ").reduce(into: LaunchDigest()) { digest, pair in
            let parts = pair.split(separator: "=")
            if parts.count == 2 { digest.parts[String(parts[0]).replacing("-", with: " ")] = String(parts[1]) }
        }
    }
}

extension GroupLaunch {
    /// A group's digest with the image that its spec stands for.
    func digest(of group: InstanceGroup, images: [String: AWSOffers.Image]) -> LaunchDigest {
        var digest = launchDigests[group.metadata.name] ?? LaunchDigest()
        digest[.image] = images[group.imageKey]?.id
        return digest
    }
}
