// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore

/// Compares the machine with what it was last told to be, without changing it.
struct DriftRun: Sendable {
    let node: any NodeReader
    /// Looks at the run lock.
    let lock: @Sendable () throws -> RunLock.Snapshot
    let now: @Sendable () -> Date

    /// The result of a comparison.
    enum Outcome: Sendable {
        case compared(Plan, DriftReport, with: NodeInputs)
        /// A run was changing the machine, so the comparison means nothing.
        case disturbed(by: RunLock.Snapshot)
    }

    /// Compares the machine with its sealed inputs; needs neither the store nor a network.
    ///
    /// - Throws: ``Failure`` `nothing-sealed` or `no-boot-config` if the machine has no sealed inputs.
    func compare() async throws -> Outcome {
        let before = try lock()
        guard !before.isHeld else { return .disturbed(by: before) }
        let inputs = try await SealedInputs.required(
            on: node,
            by: "drift",
            for: "there is nothing to compare this machine with"
        )
        var tasks = try NodeGraph.tasks(for: inputs)
        if try await DeferredPackages.isUnderWay(on: node) {
            tasks = try DeferredPackages.removed(from: tasks, of: inputs.config)
        }
        let plan = try await NodeTaskGraph(tasks).plan(on: node)
        let report = try DriftReport(plan, for: inputs, checked: now())
        // A run may have started in the meantime, and may even have finished.
        let after = try lock()
        return after == before ? .compared(plan, report, with: inputs) : .disturbed(by: after)
    }

    /// Writes the report next to the machine's other reports.
    ///
    /// - Throws: ``Failure`` `drift-unreported`.
    static func publish(_ report: DriftReport, of cluster: String, to store: any StateStore) async throws {
        do {
            let key = try ClusterLayout(clusterName: cluster).drift(on: report.instance)
            try await store.write(try report.encoded(), to: key, when: .always)
        } catch {
            throw Failure(
                .transient,
                code: "drift-unreported",
                "the drift report of \(report.instance) cannot be written to the state store \(store.url)",
                hint: "check that the store is there and that this machine may write its status",
                cause: error
            )
        }
    }
}
