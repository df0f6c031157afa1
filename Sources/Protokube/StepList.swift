// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import Logging
import Monitoring
import NodeAPI
import NodeBuilders
import PKI
import StateStore
import Turns

/// The steps of a control plane, in their order.
struct StepList {
    private let run: Run
    private let parts: RunParts
    private let needs: StepRequirements
    private let reporter: Reporter
    private let suspension = AddressSuspension()
    private let keeper = SharedValue<AddressKeeper>()
    /// This machine's members, that of the main etcd cluster first, and their steps.
    private let places: [EtcdPlace]
    private let etcd: [EtcdSteps]

    init(of run: Run, _ parts: RunParts, for needs: StepRequirements, reporter: Reporter) {
        (self.run, self.parts, self.needs, self.reporter) = (run, parts, needs, reporter)
        places = run.etcdPlaces(parts.clusterState, needs.etcdClusters, parts.reported.backgroundQueue, suspension)
        etcd = places.map { run.etcdSteps($0, parts.store, reporter) }
    }

    /// A machine that stands by for a snapshot prepares its volumes, but publishes nothing until then.
    func steps(standingBy: Bool) -> [any Step] {
        let discovery = DiscoveryStep(nodeState: parts.nodeState, clusterState: parts.clusterState, now: { Date() })
        let pods = StaticPodSteps(
            of: run,
            reporter: reporter,
            etcd: places,
            recess: suspension,
            outage: parts.outage,
            discovery: discovery,
            waking: parts.reported.wakeSignal
        )
        let cloud = run.cloudSteps(needs.etcdClusters, parts.witness, parts.watches)
        let carriers = run.carrierSteps(needs.carriers, parts.clusterState, reporter)
        let members = Dictionary(uniqueKeysWithValues: zip(needs.etcdClusters, etcd.map(\.runner)))
        let (main, others) = (etcd.prefix(1), etcd.dropFirst())

        let publishing: [any Step] = address + [listener, discovery] + carriers + [pods.idle]
        let volumes: [any Step] = cloud.volumes + main.flatMap(\.volume)
        let serving: [any Step] = [pods.early] + main.map(\.start)
        let servingAgain: [any Step] = others.isEmpty ? [] : [pods.early.again]
        let otherMembers = others.flatMap(\.member)
        let start: [[any Step]] =
            standingBy
            ? [volumes, otherMembers, [standby], publishing, serving]
            : [publishing, volumes, serving, servingAgain, otherMembers]
        let rest: [[any Step]] = [
            etcd.flatMap(\.upkeep),
            copies,
            // Workers wait for the turns, so nothing but the API server comes before them.
            [pods.handover, pods.apiServer, run.turnStep(places, parts.watches, reporter)],
            pods.later,
            cloud.machines,
            [renewals],
            run.terminationSteps(needs.terminationQueue, needs.termination ?? .init(), on: parts.queues.polls),
            run.clusterSteps(parts.clusterState, reporter, parts.watches, decides),
            needs.isEnrolled ? [balancer] : [],
            [run.doorbellStep(parts.watches), run.maintenanceStep(members, parts.witness, parts.watches, decides)],
            // Last, so that its failure hides no other.
            [audit],
        ]
        return (start + rest).flatMap(\.self)
    }

    var metrics: MetricsWriter {
        MetricsWriter(
            machine: run.boot.instance,
            nodeState: parts.nodeState,
            reporter: reporter,
            members: zip(places, etcd).map { ($0.etcdCluster, $1.runner) },
            file: MetricsFile(of: "protokube", on: run.node) { [log = run.log] in log.warning("\($0)") }
        )
    }

    /// The machine that holds the API address decides; without such an address, every machine does.
    private var decides: @Sendable () -> Bool {
        { [needs, keeper] in needs.apiAddress == nil || keeper.value?.isHere == true }
    }

    private var address: [any Step] {
        needs.apiAddress == nil ? [] : run.addressSteps(parts.keepers.continuation, keeper, suspension, places)
    }

    private var listener: PeerListenerStep {
        PeerListenerStep(
            address: run.boot.address,
            exchanges: places.map(\.peers),
            survey: run.controlPlaneTurn().survey,
            job: BackgroundJob(on: parts.queues.listening),
            isNeeded: { [nodeState = parts.nodeState] in
                // A port that the spec gives to etcd's metrics stays theirs.
                let clusters = try await nodeState.inputs().config.controlPlane?.etcdClusters ?? []
                let isTaken = clusters.flatMap { $0.metricsURLs ?? [] }.contains {
                    $0.hasSuffix(":\(PeerExchange.port)")
                }
                return try await nodeState.controlPlaneCount() > 1 && !isTaken
            }
        )
    }

    private var standby: StandbyStep {
        let registers = StoreRegisters(layout: parts.layout, etcdCluster: EtcdClusterConfig.names[0]) { [run, parts] in
            AuthenticatedStore(try run.open(run.boot.store), keys: parts.nodeState, witness: parts.witness)
        }
        return StandbyStep(registers: registers, node: run.node)
    }

    private var copies: [any Step] {
        let copiers = zip(places, etcd).map { place, steps in
            BackupCopier(of: place, leads: { [runner = steps.runner] in await runner.leads }, open: run.open)
        }
        let (backups, recovery) = (parts.queues.backupCopies, parts.queues.recoveryCopies)
        return [
            BackupCopyStep(copiers: copiers, job: BackgroundJob(on: backups), now: run.clock.stopwatch()),
            RecoveryCopyStep(
                nodeState: parts.nodeState,
                clusterState: parts.clusterState,
                job: BackgroundJob(on: recovery)
            ),
        ]
    }

    private var audit: AuditCopyStep {
        let job = BackgroundJob<Void>(on: parts.queues.auditCopies)
        return AuditCopyStep(
            nodeState: parts.nodeState,
            clusterState: parts.clusterState,
            job: job,
            now: run.clock.stopwatch()
        )
    }

    private var renewals: RenewalStep {
        RenewalStep(
            clusterName: run.boot.clusterName,
            nodes: { [parts] in try await parts.watches.nodes.all() },
            open: { [run] in try run.open(run.boot.store) },
            addresses: { [parts] in try await parts.clusterState.addresses(parts.nodeState) },
            authority: { [parts] in try await parts.nodeState.inputs().keysets[KeysetName.kubernetes] },
            decides: decides
        )
    }

    private var balancer: NodeBalancerStep {
        NodeBalancerStep(
            config: { [parts] in try await parts.nodeState.inputs().config },
            client: { [parts] in try await parts.api.client() },
            watches: parts.watches,
            addresses: { [parts] in try await parts.clusterState.addresses(parts.nodeState) },
            decides: decides
        )
    }
}
