// SPDX-License-Identifier: Apache-2.0
import Core

/// A tag on one of the cluster's resources, which says that something without tags of its own is the cluster's.
///
/// It is set before that thing is created and removed after it has gone, so no interruption leaves an orphan. It is not
/// among the tags that a plan compares.
enum Mark: String {
    /// On the VPC, for each additional network.
    case network = "kopslite.io/network/"
    /// On the control plane's security group, for each group of somebody else in which the cluster has rules.
    case securityGroup = "kopslite.io/rules-in/"
    /// On a route table, for the destination of each additional route.
    case route = "kopslite.io/route/"

    /// What the tags of a found resource mark.
    func names(in tags: [String: String]) -> Set<String> {
        Set(tags.keys.filter { $0.hasPrefix(rawValue) }.map { String($0.dropFirst(rawValue.count)) })
    }

    /// The other tags of a found resource.
    func others(in tags: [String: String]) -> Tags { Tags(tags.filter { !$0.key.hasPrefix(rawValue) }) }

    func tags(for names: Set<String>) -> [String: String] { names.reduce(into: [:]) { $0[rawValue + $1] = "1" } }

    func set(_ name: String, on id: JSONValue, in account: AWSAccount) async throws {
        try await account.retag(id.string ?? "", from: Tags([:]), to: Tags(tags(for: [name])))
    }

    func remove(_ name: String, from id: JSONValue, in account: AWSAccount) async throws {
        try await account.retag(id.string ?? "", from: Tags(tags(for: [name])), to: Tags([:]))
    }
}
