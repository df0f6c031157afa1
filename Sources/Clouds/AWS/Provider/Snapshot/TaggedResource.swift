// SPDX-License-Identifier: Apache-2.0
import AWSMachine

/// A resource with the cluster's tags, as a listing shows it.
struct TaggedResource: Sendable {
    let kind: String
    let id: String
    let found: AWSAnswer
    /// The name under which the cluster has created it; `nil` if it is somebody else's.
    let identity: String?

    /// The IDs of what it is attached to.
    var holders: [String] {
        let links = found.list("attachmentSet") + found.list("associationSet") + [found]
        let ids =
            links.flatMap { [$0["instanceId"], $0["networkInterfaceId"]] }
            + found.list("attachmentSet").map { $0["vpcId"] } + found.list("associationSet").map { $0["subnetId"] }
        return ids.filter { !$0.isEmpty }
    }

    /// Such as `volume vol-0123 (data)`.
    var text: String {
        let labels = [
            found.tags["kubernetes.io/created-for/pvc/name"] ?? "", found["groupName"], found.tags["Name"] ?? "",
        ]
        return "\(kind) \(id)" + (labels.first { !$0.isEmpty }.map { " (\($0))" } ?? "")
    }
}
