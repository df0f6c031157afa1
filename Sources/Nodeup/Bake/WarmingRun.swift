// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import Glibc
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore

/// Does the slow part of a node's first run on an instance in a warm pool, which has neither keys nor kubelet's unit.
struct WarmingRun {
    let boot: BootConfig
    let store: any StateStore
    let node: any NodeWriter

    func run() async throws {
        let (config, lock) = try await published()
        let isBaked = try await ImageCheck(node: node).admit(to: config) != nil
        try await Downloads(http: CurlClient()).fetch(config.assets, allowedBy: lock)
        // A baked image is verified again when the machine joins, so it has to stay as it is.
        guard !isBaked else { return }
        let image = MachineImage(
            kubernetesVersion: config.kubernetesVersion,
            runtime: config.containerRuntime,
            role: config.role,
            assets: config.assets
        )
        let tasks = try image.tasks(on: try await NodeFactsProbe.observe(node))
        let report = try await ListRun(list: BakeRun.list, tasks: tasks, on: node).converge(pid: getpid())
        if let failure = report.rootFailures.first?.failure { throw failure }
    }

    private func published() async throws -> (NodeConfig, AssetLock?) {
        do {
            let (generation, config) = try await boot.configuration(in: store, after: nil, now: Date())
            return (config, config.assetsSealed ? try await AssetLock(of: generation) : nil)
        } catch {
            throw Failure(acquiringFrom: store.url, error)
        }
    }
}
