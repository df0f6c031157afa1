// SPDX-License-Identifier: Apache-2.0
import AWSMachine

/// A listed load balancer or target group, which may stand for one of another name.
///
/// To add a security group, kops replaces both. The successor's name has another hash, and its tags have the time as a revision.
///
/// - Source: kops `awstasks/network_load_balancer.go` and `targetgroup.go`.
struct BalancerRevision {
    static let tag = "kops.k8s.io/revision"

    let found: AWSAnswer
    let name: String
    let id: String
    let tags: [String: String]

    init(_ found: AWSAnswer, of type: String, among descriptions: [AWSAnswer]) {
        self.found = found
        name = found["\(type)Name"]
        id = found["\(type)Arn"]
        tags = descriptions.first { $0["ResourceArn"] == found["\(type)Arn"] }?.tags ?? [:]
    }

    /// Whether a name begins as one of the wanted ones does before its hash, so that its tags are worth a call.
    static func may(_ name: String, beOneOf wanted: [String]) -> Bool {
        wanted.contains { name.split(separator: "-").starts(with: $0.split(separator: "-").dropLast()) }
    }

    /// The cluster's revisions of a name, the newest last.
    static func all(of wanted: String, among listed: [Self], _ names: AWSNames) -> [Self] {
        let words = wanted.split(separator: "-")
        let own = listed.filter { each in
            // Unlike ours, kops' names may have two dashes in a row.
            let isNamed = each.name.split(separator: "-") == words
            let isRenamed =
                each.tags[tag] != nil || [wanted, "\(words[0]).\(names.cluster)"].contains(each.tags["Name"])
            return names.owns(each.tags) && (isNamed || isRenamed && may(each.name, beOneOf: [wanted]))
        }
        func rank(_ each: Self) -> Int { each.tags[tag].flatMap { Int($0) } ?? (each.name == wanted ? 0 : -1) }
        return own.sorted { (rank($0), $0.name) < (rank($1), $1.name) }
    }
}
