// SPDX-License-Identifier: Apache-2.0
public import ClusterAPI
import Core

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
        /// The node that is not ready, if that is the problem or its cause.
        var unreadyNode: String?

        /// The name where the kind is not shown: a bare `main` would pass for a machine.
        var subject: String { kind == "Etcd" || kind == "Backup" ? "etcd \(name)" : name }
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
    /// The results of `--deep`.
    package var checks: [TrafficCheck] = []

    /// Whether the cluster is ready.
    public var isValid: Bool { !hasFailed && !checks.contains { $0.status == .unchecked } }
    /// Whether something is known to be wrong.
    package var hasFailed: Bool { !problems.isEmpty || checks.contains { $0.status == .failed } }
    /// Whether the problems may disappear by themselves.
    var mayImprove: Bool { problems.contains { !$0.needsOperator } }

    /// Turns workers that are not ready into warnings, unless there are too many.
    mutating func tolerateUnreadyWorkers(_ limit: Int, in cluster: ResolvedCluster) {
        let workers = Set(cluster.machines.filter { $0.role == .node }.map(\.name))
            .intersection(problems.compactMap(\.unreadyNode))
        guard workers.count <= limit else { return }
        let isTolerated = { (problem: Problem) in problem.unreadyNode.map(workers.contains) ?? false }
        warnings += problems.filter(isTolerated)
        problems.removeAll(where: isTolerated)
    }
}

extension ValidationReport {
    /// Checks a cluster's machines, nodes, agents and system pods.
    ///
    /// With `wait`, checks again until the cluster is valid and has applied the last update, only an operator can
    /// help, or the time is up; `note` is told what is being waited for. `checksWholeStore` downloads and verifies
    /// all generations and backups. The cluster has to be valid `count` times in a row, `interval` apart, and up to
    /// `maxUnreadyNodes` workers that are not ready are only a warning.
    public static func validating(
        _ cluster: ResolvedCluster,
        in repository: ClusterRepository,
        world: any World,
        wait: Duration? = nil,
        count: Int = 1,
        interval: Duration = .seconds(5),
        maxUnreadyNodes: Int = 0,
        checksWholeStore: Bool = false,
        note: (String) -> Void = { _ in }
    ) async throws -> ValidationReport {
        let elapsed = world.stopwatch()
        let limit = wait ?? .zero
        var (said, successes) = ("", 0)
        while true {
            let observation = try await ClusterObservation.take(of: cluster, repository: repository, world: world)
            var report = ClusterValidation(cluster: cluster, observation: observation, isAwaited: wait != nil).report()
            report.tolerateUnreadyWorkers(maxUnreadyNodes, in: cluster)
            report.warnings += try await repository.rolloutWarnings(of: cluster.name)
            let left = limit - elapsed()
            successes = report.isValid ? successes + 1 : 0
            if report.isValid, successes < count {
                note("valid \(successes) of \(count) times")
                try await world.clock.sleep(for: interval)
                continue
            }
            guard report.mayImprove, left > .zero else {
                let findings = try await StoreAudit(of: cluster, in: repository, isWhole: checksWholeStore)
                    .findings(beside: observation)
                report.problems += findings.problems.map {
                    Problem(kind: "Store", name: cluster.name, message: $0, needsOperator: true)
                }
                report.warnings += findings.warnings.map { Problem(kind: "Store", name: cluster.name, message: $0) }
                report.warnings += await CarrierSurvey.warnings(
                    of: cluster,
                    reports: observation.board.reports,
                    in: repository,
                    world
                )
                return report
            }
            let names = Set(report.problems.map(\.subject)).sorted().joined(separator: ", ")
            let line =
                "waiting for \(names): \(Count.of(report.problems.count, "problem")), the first:"
                + " \(report.problems[0].message)"
            if line != said { note(line) }
            said = line
            try await world.clock.sleep(for: min(interval, left))
        }
    }
}
