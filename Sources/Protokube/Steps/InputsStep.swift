// SPDX-License-Identifier: Apache-2.0
import Logging
import NodeAPI
import NodeBuilders
import NodeOS

/// The part of nodeup's sealed inputs that decides which steps protokube runs.
struct StepRequirements: Sendable, Equatable, CustomStringConvertible {
    /// The etcd clusters that have a member on this machine, `main` first.
    var etcdClusters: [String]
    /// The shared address of all API servers; `nil` if there is none.
    var apiAddress: String?
    /// The queue in which AWS announces that it takes machines away.
    var terminationQueue: String?
    var termination: TerminationSettings?
    /// What carries the API servers' addresses besides the store.
    var carriers: [String]
    var awaitsSnapshot: Bool
    var isEnrolled: Bool

    init(_ config: NodeConfig) {
        etcdClusters = config.controlPlane?.etcdClusters.map(\.name) ?? []
        apiAddress = config.network.apiAddress
        terminationQueue = config.controlPlane?.terminationQueue
        termination = config.controlPlane?.termination
        awaitsSnapshot = config.controlPlane?.awaitsSnapshot == true
        isEnrolled = !config.facts.launching.providesMachines
        carriers = (config.usesGossip == true ? ["gossip"] : []) + (config.controlPlane?.names == nil ? [] : ["DNS"])
    }

    var description: String {
        "etcd \(etcdClusters.joined(separator: " and "))" + (apiAddress.map { ", API servers at \($0)" } ?? "")
            + queue + carriers.map { ", \($0)" }.joined() + (awaitsSnapshot ? ", a takeover" : "")
    }

    private var queue: String { terminationQueue.map { ", the queue \($0)" } ?? "" }
}

/// Waits for nodeup's sealed inputs, and ends the pipeline when they need other steps.
struct InputsStep: Step {
    let nodeState: NodeState
    /// What the steps were made for; `nil` if the inputs could not be read at the time.
    let blueprint: StepRequirements?
    let log: Logger

    let name = "inputs"
    let activity = "waiting for nodeup to seal this machine's inputs"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(10)

    func converge(_ observer: any StepObserver) async throws {
        let found = StepRequirements(try await nodeState.inputs().config)
        guard found != blueprint else { return }
        let before = blueprint.map { " (previously \($0))" } ?? ""
        log.notice("restarting: nodeup's inputs now declare \(found)\(before)")
        throw OutdatedSteps()
    }
}
