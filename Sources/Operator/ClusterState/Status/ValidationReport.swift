// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

/// The result of `validate cluster`.
package struct ValidationReport: Sendable, Equatable {
    /// Something that is wrong with one object.
    package struct Problem: Sendable, Equatable {
        /// The kind of object, such as `Machine`.
        package var kind: String
        package var name: String
        package var message: String
        /// Whether it stays until an operator does something, so that waiting is of no use.
        package var needsOperator = false
        /// The node that is not ready, if that is the problem or its cause.
        package var unreadyNode: String?
        /// The generation to which the message advises a revert; `nil` if it does not.
        package var revertTo: Int?

        package init(
            kind: String,
            name: String,
            message: String,
            needsOperator: Bool = false,
            unreadyNode: String? = nil,
            revertTo: Int? = nil
        ) {
            self.kind = kind
            self.name = name
            self.message = message
            self.needsOperator = needsOperator
            self.unreadyNode = unreadyNode
            self.revertTo = revertTo
        }

        /// The name where the kind is not shown: a bare `main` would pass for a machine.
        package var subject: String { kind == "Etcd" || kind == "Backup" ? "etcd \(name)" : name }
    }

    /// A node that has joined.
    package struct NodeRow: Sendable, Equatable {
        package var name: String
        package var zone: String
        package var role: String
        package var hostname: String
        package var isReady: Bool

        package init(name: String, zone: String, role: String, hostname: String, isReady: Bool) {
            self.name = name
            self.zone = zone
            self.role = role
            self.hostname = hostname
            self.isReady = isReady
        }
    }

    /// The state of one etcd cluster's backups.
    package struct BackupRow: Sendable, Equatable {
        package var etcdCluster: String
        package var text: String

        package init(etcdCluster: String, text: String) {
            self.etcdCluster = etcdCluster
            self.text = text
        }
    }

    /// What makes the cluster invalid.
    package var problems: [Problem] = []
    /// Problems that do not make the cluster invalid.
    package var warnings: [Problem] = []
    package var nodes: [NodeRow] = []
    package var backups: [BackupRow] = []
    /// What deleted machines have left behind.
    package var leftovers: [Problem] = []
    /// The results of `--deep`.
    package var checks: [TrafficCheck] = []

    package init(
        problems: [Problem] = [],
        warnings: [Problem] = [],
        nodes: [NodeRow] = [],
        backups: [BackupRow] = [],
        leftovers: [Problem] = [],
        checks: [TrafficCheck] = []
    ) {
        self.problems = problems
        self.warnings = warnings
        self.nodes = nodes
        self.backups = backups
        self.leftovers = leftovers
        self.checks = checks
    }

    package var isValid: Bool { !hasFailed && !checks.contains { $0.status == .unchecked } }
    /// Whether something is known to be wrong.
    package var hasFailed: Bool { !problems.isEmpty || checks.contains { $0.status == .failed } }
    /// Whether the problems may disappear by themselves.
    package var mayImprove: Bool { problems.contains { !$0.needsOperator } }

    /// Turns workers that are not ready into warnings, unless there are too many.
    package mutating func tolerateUnreadyWorkers(_ limit: Int, in cluster: ResolvedCluster) {
        let workers = Set(cluster.machines.filter { $0.role == .node }.map(\.name))
            .intersection(problems.compactMap(\.unreadyNode))
        guard workers.count <= limit else { return }
        let isTolerated = { (problem: Problem) in problem.unreadyNode.map(workers.contains) ?? false }
        warnings += problems.filter(isTolerated)
        problems.removeAll(where: isTolerated)
    }
}
