// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Keys
import StateStore

extension ValidationReport {
    /// Checks a cluster's machines, nodes, agents and system pods.
    ///
    /// With `wait`, checks again until the cluster is valid and has applied the last update, only an operator can
    /// help, or the time is up, which counts only once machines no longer take turns; `note` is told what is being waited for. `checksWholeStore` downloads and verifies
    /// all generations and backups. The cluster has to be valid `count` times in a row, `interval` apart, and up to
    /// `maxUnreadyNodes` workers that are not ready are only a warning.
    ///
    /// The wait at the end of a change passes `judgesPaths: false`, since a path may have been broken before it. A change
    /// that breaks one goes back, which counts in any case. NetworkPolicies that are not in force hold up no change, so they are
    /// only a warning without `judgesPolicies`.
    package static func validating(
        _ cluster: ResolvedCluster,
        in repository: ClusterRepository,
        world: any World,
        wait: Duration? = nil,
        count: Int = 1,
        interval: Duration = .seconds(5),
        maxUnreadyNodes: Int = 0,
        checksWholeStore: Bool = false,
        judgesPaths: Bool = true,
        judgesPolicies: Bool = false,
        note: (String) -> Void = { _ in }
    ) async throws -> ValidationReport {
        let elapsed = world.stopwatch()
        var start = Duration.zero
        var summary: String?
        var watch = ChangeWatch()
        let limit = wait ?? .zero
        var (progress, successes) = (WaitProgress(), 0)
        var repository = repository
        while true {
            let observation = try await ClusterObservation.take(
                of: cluster,
                repository: repository,
                world: world,
                judgesPaths: judgesPaths
            )
            let validation = ClusterValidation(cluster: cluster, observation: observation, isAwaited: wait != nil)
            var report = ValidationReport(of: validation, in: repository, judgesPolicies: judgesPolicies)
            let change = validation.progress?.change
            if let change, watch.isMoving(change, at: observation.taken) { start = elapsed() }
            report.tolerateUnreadyWorkers(maxUnreadyNodes, in: cluster)
            let left = limit - (elapsed() - start)
            successes = report.isValid ? successes + 1 : 0
            if report.isValid, successes < count {
                note("valid \(successes) of \(count) times")
                try await world.clock.sleep(for: interval)
                repository = try await repository.renewed()
                continue
            }
            // The pods of a change that has been stopped would look like something that may improve.
            guard report.mayImprove, observation.addonChanges.failed.isEmpty, left > .zero else {
                try await report.audit(
                    beside: observation,
                    of: cluster,
                    in: repository,
                    isWhole: checksWholeStore,
                    world
                )
                return report
            }
            if change?.hasTurns == true, let line = change?.summary, line != summary {
                note(line)
                summary = line
            }
            for line in progress.lines(about: report.problems, at: elapsed()) { note(line) }
            try await world.clock.sleep(for: min(interval, left))
            repository = try await repository.renewed()
        }
    }

    /// Judges one observation.
    init(of validation: ClusterValidation, in repository: ClusterRepository, judgesPolicies: Bool) {
        let observation = validation.observation
        self = validation.report()
        problems += judgesPolicies ? observation.policies.problems : []
        warnings += (judgesPolicies ? [] : observation.policies.problems) + observation.policies.warnings
        warnings += observation.rollout + LocalStore.warnings(of: validation.cluster, in: repository.store.url)
    }

    /// Adds the findings that no wait would change.
    mutating func audit(
        beside observation: ClusterObservation,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        isWhole: Bool = false,
        _ world: any World
    ) async throws {
        let findings = try await StoreAudit(of: cluster, in: repository, isWhole: isWhole)
            .findings(beside: observation)
        problems += findings.problems.map {
            Problem(kind: "Store", name: cluster.name, message: $0, needsOperator: true)
        }
        warnings += findings.warnings.map { Problem(kind: "Store", name: cluster.name, message: $0) }
        warnings += try await UncheckedParts.warnings("the store's disk", of: cluster.name) {
            let warning = try await StoreSpace.of(repository.store)?.warning
            return warning.map { [Problem(kind: "Store", name: cluster.name, message: $0)] } ?? []
        }
        warnings += try await UncheckedParts.warnings("DNS and gossip", of: cluster.name) {
            try await CarrierSurvey.warnings(
                of: cluster,
                reports: observation.board.reports,
                in: repository,
                world
            )
        }
    }
}
