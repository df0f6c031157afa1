// SPDX-License-Identifier: Apache-2.0
public import NodeAPI

/// What machines may do with which objects of a store; every policy is generated from this list.
///
/// All clouds can grant permissions to a role. Where they can be granted to a single machine, `instance` narrows the
/// list to it.
public struct StoreAccess: Sendable, Equatable {
    /// An operation on objects.
    public enum Verb: String, Sendable, CaseIterable, Comparable {
        case read
        case list
        case write
        case remove

        /// In declaration order.
        public static func < (left: Self, right: Self) -> Bool { left.rank < right.rank }
        private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
    }

    /// Allows operations on some objects.
    public struct Rule: Sendable, Equatable {
        /// The parts of the objects' keys: literal text, `*` for any one part or its start, or a final `**` for one or more parts.
        public let pattern: [String]
        /// The allowed operations.
        public let verbs: [Verb]
        /// What the access is needed for.
        public let purpose: String
        /// The last parts of the keys that it leaves out; one that ends in `*` stands for all that begin like it.
        package var exceptions: [String] = []

        /// Whether the rule applies to a key.
        public func covers(_ key: StoreKey) -> Bool {
            let name = key.parts.last ?? ""
            if exceptions.contains(where: { $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0 }) {
                return false
            }
            guard pattern.last != "**" else {
                let fixed = pattern.dropLast()
                return key.parts.count > fixed.count && Self.matches(fixed, key.parts.prefix(fixed.count))
            }
            return key.parts.count == pattern.count && Self.matches(pattern[...], key.parts[...])
        }

        /// Whether the rule applies to everything below a prefix.
        public func coversAll(below prefix: StoreKey) -> Bool {
            guard pattern.last == "**" else { return false }
            let fixed = pattern.dropLast()
            return prefix.parts.count >= fixed.count && Self.matches(fixed, prefix.parts.prefix(fixed.count))
        }

        private static func matches(_ pattern: ArraySlice<String>, _ parts: ArraySlice<String>) -> Bool {
            zip(pattern, parts).allSatisfy { $0.hasPrefix("*") ? $1.hasSuffix($0.dropFirst()) : $0 == $1 }
        }
    }

    /// What stands for that of a role in the names of the key in user-data.
    package static let joinRole = "join"

    /// The rules; anything they do not allow is denied.
    public internal(set) var rules: [Rule]

    /// Creates the access of a role's machines, or of one of them.
    ///
    /// - Parameters:
    ///   - role: The machines' role.
    ///   - layout: The cluster they belong to.
    ///   - group: The machines' instance group; `nil` for the whole role.
    ///   - instance: A single machine; `nil` for the whole role.
    ///   - joins: Whether the machines join with a ``JoinDocument``.
    public init(
        of role: InstanceRole,
        in layout: ClusterLayout,
        group: String? = nil,
        instance: String? = nil,
        joins: Bool = false
    ) {
        let cluster = layout.clusterName
        func rule(_ verbs: [Verb], _ pattern: String..., for purpose: String) -> Rule {
            Rule(pattern: [cluster] + pattern, verbs: verbs, purpose: purpose)
        }
        let node = group.map { "\($0).json" } ?? "*"
        let own = instance.map { "\($0).json" } ?? "*"
        var rules = [
            rule([.read], "head", for: "the current generation"),
            rule([.read], "generations", "*", "manifest.json", for: "the generation's manifest"),
            rule([.read], "generations", "*", "objects", "nodes", node, for: "the machine's configuration"),
            rule([.read], "generations", "*", "objects", "assets.lock.json", for: "the files that may be downloaded"),
            rule([.write], "status", instance ?? "*", "**", for: "the machine's status reports"),
        ]
        if joins {
            rules.append(rule([.read, .write], "join", role.rawValue, own, for: "the machine's keys, once"))
        }
        switch role {
        case .node:
            rules += [
                rule([.read], "private", "node", "**", for: "operators' secrets"),
                rule([.read], "discovery", "api.json", for: "the API servers' addresses"),
                rule([.read], "discovery", "certificates", own, for: "a certificate after its own have ended"),
            ]
        case .controlPlane:
            rules += [
                rule([.read], "generations", "*", "objects", "addons", "*", for: "the add-ons"),
                rule([.read], "private", "control-plane", "**", for: "the cluster's keys"),
                rule([.read, .write], "discovery", "api.json", for: "the API servers' addresses"),
                rule([.read], "status", "*", ClusterLayout.certificateRequestName, for: "requests for certificates"),
                rule([.read, .write], "discovery", "certificates", "*", for: "the answers to those"),
                rule([.read, .list, .write], "etcd", "**", for: "etcd membership and backups"),
                rule([.remove], "etcd", "*", "backups", "**", for: "deletion of expired backups"),
            ]
        }
        self.rules = rules + [rule([.read], "agents", "**", for: "nodeup and protokube")]
    }

    /// The access of the key in user-data, with which a machine gets nodeup and redeems its ticket.
    package init(toJoin layout: ClusterLayout) {
        rules = [
            Rule(
                pattern: [layout.clusterName, "join", "**"],
                verbs: [.read, .write],
                purpose: "the machine's keys, once"
            ),
            Rule(pattern: [layout.clusterName, "agents", "**"], verbs: [.read], purpose: "nodeup"),
        ]
    }

    /// The access of control planes to a `backupStore`.
    package init(toCopyBackupsOf cluster: String) {
        rules = [
            Rule(pattern: [SecondStore.folder, cluster, "**"], verbs: Verb.allCases, purpose: "copies of backups")
        ]
    }

    /// The same without the configurations of some instance groups in any generation, as ``Rule/exceptions`` names them.
    package func excluding(configurations names: [String]) -> Self {
        var access = self
        for index in rules.indices where rules[index].pattern.suffix(3) == ["objects", "nodes", "*"] {
            access.rules[index].exceptions = names
        }
        return access
    }

    /// Whether an operation on an object is allowed.
    public func allows(_ verb: Verb, _ key: StoreKey) -> Bool {
        rules.contains { $0.verbs.contains(verb) && $0.covers(key) }
    }

    /// Whether everything below a prefix may be listed.
    public func allowsList(_ prefix: StoreKey) -> Bool {
        rules.contains { $0.verbs.contains(.list) && $0.coversAll(below: prefix) }
    }
}
