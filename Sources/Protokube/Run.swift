// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import EtcdManager
import FoundationEssentials
import HTTP
import KnownPlatforms
import Logging
import NodeAPI
import NodeBuilders
import NodeOS
import Platform
import StateStore
import SystemPackage

/// Wires up protokube for a real machine: its steps, their dependencies and the reports.
struct Run: Sendable {
    let node: any NodeWriter
    let boot: BootConfig
    let http: any HTTPClient
    let clock: any Clock<Duration>
    let log: Logger
    var tools: any FilesystemTools = FilesystemPrograms()
    var probe: VolumeSpaceProbe = VolumeSpace.measure
    var runner: any CommandRunner = SubprocessRunner()
    var devices: any DeviceEvents = KernelDeviceEvents(directory: AnnouncementFile.path.removingLastComponent())
    /// Manages a second address next to the machine's own.
    var link: @Sendable (String, String) throws -> any AddressLink = { try InterfaceAddress($0, besides: $1) }
    var open: @Sendable (String) throws -> any StateStore = { try StoreConnection.shared($0) }
    /// Is given the writer of the metrics, to run it until protokube ends.
    var monitor: @Sendable (MetricsWriter) async -> Void = { _ in }

    /// Runs until the surrounding task is cancelled, or until nodeup's inputs need other steps and the service manager
    /// has to restart protokube.
    ///
    /// With `once` it also ends when everything has converged or something has failed.
    func run(once: Bool) async throws -> Pipeline.Ending {
        let ending = try await begin(once: once)
        // With `once` there is no service manager to restart it.
        return once && ending == .outdated ? try await run(once: true) : ending
    }

    private func begin(once: Bool) async throws -> Pipeline.Ending {
        let parts = await RunParts(of: self)
        // These end with this function, and the first then releases the address.
        async let _ = Self.keep(parts.keepers.stream)
        async let _ = parts.queues.run()
        async let _ = parts.watches.run(on: clock, waking: parts.reported.wakeSignal)
        return try await parts.reported.run(once: once) { reporter in
            let needs: StepRequirements
            do { needs = StepRequirements(try await parts.nodeState.inputs().config) } catch {
                // This step reports why, and no other step can run.
                return [InputsStep(nodeState: parts.nodeState, blueprint: nil, log: log)]
            }
            await reporter.includes(etcdClusters: needs.etcdClusters)
            let list = StepList(of: self, parts, for: needs, reporter: reporter)
            parts.queues.monitoring.add { [metrics = list.metrics] in await monitor(metrics) }
            let standsBy = needs.awaitsSnapshot ? try await !StandbyStep.hasEnded(on: node) : false
            let inputs = InputsStep(nodeState: parts.nodeState, blueprint: needs, log: log)
            return [inputs] + list.steps(standingBy: standsBy)
        }
    }

    private static func keep(_ keepers: AsyncStream<AddressKeeper>) async {
        for await keeper in keepers { await keeper.run() }
    }

    func addressSteps(
        _ found: AsyncStream<AddressKeeper>.Continuation,
        _ kept: SharedValue<AddressKeeper>,
        _ recess: AddressSuspension,
        _ etcd: [EtcdPlace]
    ) -> [any Step] {
        guard let main = etcd.first else { return [] }
        let nodeState = NodeState(node: node)
        let quick = KubeLeases(
            name: KubeLeases.address,
            api: LocalAPIServer(nodeState: nodeState, http: http, timeouts: KubeLeases.timeouts),
            now: { Date() }
        )
        let slow = KubeLeases(
            name: KubeLeases.address,
            api: LocalAPIServer(nodeState: nodeState, http: http, timeouts: KubeLeases.longTimeouts),
            now: { Date() },
            isLeaving: {
                for place in etcd where try await place.isLeaving() { return true }
                return false
            }
        )
        let step = AddressStep(
            nodeState: nodeState,
            keeper: { [clock, log, link] address, boot in
                let lease = AddressLease(
                    reader: slow,
                    writer: quick,
                    elsewhere: { await quick.readElsewhere() },
                    etcd: main,
                    clock: clock
                )
                return AddressKeeper(
                    address: address,
                    identity: boot.instance,
                    leases: lease,
                    link: try link(address, boot.address),
                    clock: clock,
                    log: log,
                    recess: recess,
                    standing: { await lease.standing(of: boot.instance) }
                )
            },
            found: found,
            kept: kept
        )
        return [step]
    }

    /// This machine's members of the etcd clusters.
    func etcdPlaces(
        _ clusterState: ClusterState,
        _ names: [String],
        _ backgroundQueue: BackgroundQueue,
        _ recess: AddressSuspension
    ) -> [EtcdPlace] {
        let programs = EtcdVersionCache(runner: runner)
        let now = clock.stopwatch()
        let declared = DeclaredMembers(clusterState: clusterState, now: now)
        let turn = controlPlaneTurn()
        return names.map { name in
            EtcdPlace(
                etcdCluster: name,
                nodeState: NodeState(node: node),
                clusterState: clusterState,
                finder: AnnouncementFile(node: node),
                tools: tools,
                probe: probe,
                http: http,
                now: now,
                backgroundQueue: backgroundQueue,
                programs: programs,
                declared: declared,
                recess: recess,
                turn: MemberTurn(
                    etcdCluster: name,
                    turn: turn,
                    identity: boot.instance,
                    address: boot.address,
                    now: now,
                    isUrgent: { [node] in try await NodeState(node: node).inputs().urgency != nil }
                ),
                exits: EtcdExits(of: name, runner: runner)
            )
        }
    }

    func etcdSteps(_ place: EtcdPlace, _ store: IdleStore, _ reporter: Reporter) -> EtcdSteps {
        EtcdSteps(
            place,
            log: "journalctl -u etcd-\(place.etcdCluster)",
            backgroundQueue: place.backgroundQueue,
            generation: MemberGeneration(
                applied: { [node] in await StaticPods(node: node, now: { Date() }).appliedGeneration() },
                runs: { await reporter.runs(generation: $0, etcdCluster: place.etcdCluster) }
            ),
            idleStore: store,
            peers: place.peers,
            exits: place.exits,
            trial: place.trial,
            turn: place.turn?.defragmentation ?? DefragmentationTurn(),
            isPopulated: { await reporter.hasAppliedAddons },
            summarises: { await reporter.summarises($0, $1) }
        )
    }
}

extension Run {
    /// The steps that need the API server, in order of dependency.
    func clusterSteps(
        _ clusterState: ClusterState,
        _ reporter: Reporter,
        _ watches: ClusterWatches,
        _ decides: @escaping @Sendable () -> Bool
    ) -> [any Step] {
        let nodeState = NodeState(node: node)
        let api = LocalAPIServer(nodeState: nodeState, http: http, nodes: watches.nodes)
        let addons = AddonSource(nodeState: nodeState, clusterState: clusterState, cluster: api)
        func addonsStep(isEssential: Bool) -> AddonsStep {
            var step = AddonsStep(isEssential: isEssential, source: addons, cluster: api, clock: clock) {
                await reporter.follows(generation: $0, despite: $1)
            }
            step.surveys = { await reporter.surveys($0, among: $1) }
            return step
        }
        return [
            RoutesStep(nodeState: nodeState, publisher: watches.routes),
            PoliciesStep(nodeState: nodeState, watches: watches),
            ServingCertificatesStep(
                client: { try await api.client() },
                requests: { try await watches.requests.all() },
                clusterName: boot.clusterName,
                addresses: { try await clusterState.addresses(nodeState) },
                decides: decides
            ),
            NodeLabelsStep(
                nodeState: nodeState,
                api: api,
                decides: decides,
                membership: { try await clusterState.groups(nodeState) }
            ),
            addonsStep(isEssential: true), addonsStep(isEssential: false),
            DNSPlacementStep(
                client: { try await api.client() },
                pods: { try await watches.dnsPods.all() },
                nodes: { try await watches.nodes.all() },
                decides: decides
            ),
        ]
    }
}
