// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import StateStore

/// What the steps of one run share, whatever nodeup's inputs ask for.
struct RunParts: Sendable {
    /// One for each kind of work, so that none holds up another.
    struct Queues: Sendable {
        let polls = BackgroundQueue()
        let monitoring = BackgroundQueue()
        let listening = BackgroundQueue()
        let backupCopies = BackgroundQueue()
        let recoveryCopies = BackgroundQueue()
        let auditCopies = BackgroundQueue()

        func run() async {
            await withDiscardingTaskGroup { group in
                for queue in [polls, monitoring, listening, backupCopies, recoveryCopies, auditCopies] {
                    group.addTask { await queue.run() }
                }
            }
        }
    }

    let layout: ClusterLayout
    let nodeState: NodeState
    let witness = StoreWitness()
    let store: IdleStore
    let clusterState: ClusterState
    let keepers = AsyncStream.makeStream(of: AddressKeeper.self)
    let queues = Queues()
    let outage: OutageRecord
    let reported: ReportedRun
    let api: LocalAPIServer
    let watches: ClusterWatches

    init(of run: Run) async {
        layout = ClusterLayout(clusterName: run.boot.clusterName)
        nodeState = NodeState(node: run.node)
        store = IdleStore(
            url: run.boot.store,
            layout: layout,
            now: run.clock.stopwatch(),
            authenticated: { [nodeState, witness] in AuthenticatedStore($0, keys: nodeState, witness: witness) },
            open: { try run.open(run.boot.store) }
        )
        clusterState = ClusterState(boot: run.boot, witness: witness, open: { [store] in store })
        outage = await OutageRecord(on: run.node) { Date() }
        reported = ReportedRun(
            node: run.node,
            clusterState: clusterState,
            clock: run.clock,
            log: run.log,
            devices: run.devices
        )
        api = LocalAPIServer(nodeState: nodeState, http: run.http)
        watches = ClusterWatches { [api] in try await api.client() }
    }
}
