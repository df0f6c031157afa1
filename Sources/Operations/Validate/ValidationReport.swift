// SPDX-License-Identifier: Apache-2.0
public import ClusterAPI

/// The result of `validate cluster`.
public struct ValidationReport: Sendable, Equatable {
    /// Something that is wrong with one object.
    public struct Problem: Sendable, Equatable {
        /// The kind of object, such as `Machine`.
        public var kind: String
        /// The object's name.
        public var name: String
        /// What is wrong.
        public var message: String
        /// Whether it stays until an operator does something, so that waiting is of no use.
        public var needsOperator = false
    }

    /// A node that has joined.
    package struct NodeRow: Sendable, Equatable {
        package var name: String
        package var zone: String
        package var role: String
        package var hostname: String
        package var isReady: Bool
    }

    /// The state of one etcd cluster's backups.
    package struct BackupRow: Sendable, Equatable {
        package var etcdCluster: String
        package var text: String
    }

    /// What makes the cluster invalid.
    public var problems: [Problem] = []
    /// Problems that do not make the cluster invalid.
    public var warnings: [Problem] = []
    package var nodes: [NodeRow] = []
    package var backups: [BackupRow] = []
    /// What deleted machines have left behind.
    public var leftovers: [Problem] = []

    /// Whether the cluster is ready.
    public var isValid: Bool { problems.isEmpty }
    /// Whether the problems may disappear by themselves.
    var mayImprove: Bool { problems.contains { !$0.needsOperator } }
}

extension ValidationReport {
    /// Checks a cluster's machines, nodes, agents and system pods.
    ///
    /// With `wait`, checks again until the cluster is valid and has applied the last update, only an operator can
    /// help, or the time is up; `note` is told what is being waited for. `checksWholeStore` downloads and verifies
    /// all generations and backups.
    public static func validating(
        _ cluster: ResolvedCluster,
        in repository: ClusterRepository,
        world: any World,
        wait: Duration? = nil,
        checksWholeStore: Bool = false,
        note: (String) -> Void = { _ in }
    ) async throws -> ValidationReport {
        let elapsed = world.stopwatch()
        let limit = wait ?? .zero
        var said = ""
        while true {
            let observation = try await ClusterObservation.take(of: cluster, repository: repository, world: world)
            var report = ClusterValidation(cluster: cluster, observation: observation, isAwaited: wait != nil).report()
            let left = limit - elapsed()
            guard report.mayImprove, left > .zero else {
                let findings = try await StoreAudit(of: cluster, in: repository, isWhole: checksWholeStore)
                    .findings(beside: observation)
                report.problems += findings.problems.map {
                    Problem(kind: "Store", name: cluster.name, message: $0, needsOperator: true)
                }
                report.warnings += findings.warnings.map { Problem(kind: "Store", name: cluster.name, message: $0) }
                return report
            }
            let count = report.problems.count
            let names = Set(report.problems.map(\.name)).sorted().joined(separator: ", ")
            let line =
                "waiting for \(names): \(count) \(count == 1 ? "problem" : "problems"), the first:"
                + " \(report.problems[0].message)"
            if line != said { note(line) }
            said = line
            try await world.clock.sleep(for: min(.seconds(5), left))
        }
    }
}
