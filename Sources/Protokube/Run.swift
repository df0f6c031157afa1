// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import EtcdManager
import FoundationEssentials
import HTTP
import KnownPlatforms
import Logging
import Monitoring
import NodeAPI
import NodeBuilders
import NodeOS
import Platform
import StateStore
import SystemPackage
import Turns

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
        let layout = ClusterLayout(clusterName: boot.clusterName)
        let (nodeState, witness, polls) = (NodeState(node: node), StoreWitness(), BackgroundQueue())
        let store = IdleStore(
            url: boot.store,
            layout: layout,
            now: clock.stopwatch(),
            authenticated: { AuthenticatedStore($0, keys: nodeState, witness: witness) },
            open: { try open(boot.store) }
        )
        let clusterState = ClusterState(boot: boot, witness: witness, open: { store })
        let (keepers, found) = AsyncStream.makeStream(of: AddressKeeper.self)
        // Ends with this function and releases the address.
        async let _ = Self.keep(keepers)
        async let _ = polls.run()
        let monitoring = BackgroundQueue()
        async let _ = monitoring.run()
        let listening = BackgroundQueue()
        async let _ = listening.run()
        let copying = BackgroundQueue()
        async let _ = copying.run()
        let keeping = BackgroundQueue()
        async let _ = keeping.run()
        let outage = await OutageRecord(on: node) { Date() }
        let reported = ReportedRun(node: node, clusterState: clusterState, clock: clock, log: log, devices: devices)
        let watched = LocalAPIServer(nodeState: nodeState, http: http)
        let watches = ClusterWatches { try await watched.client() }
        async let _ = watches.run(on: clock, waking: reported.wakeSignal)
        return try await reported.run(once: once) { reporter in
            // If the inputs cannot be read, the first step reports why, and no other step can run.
            let blueprint = (try? await nodeState.inputs()).map { StepRequirements($0.config) }
            let inputs = InputsStep(nodeState: nodeState, blueprint: blueprint, log: log)
            guard let blueprint else { return [inputs] }
            await reporter.includes(etcdClusters: blueprint.etcdClusters)
            let recess = AddressSuspension()
            let places = etcdPlaces(clusterState, blueprint.etcdClusters, reported.backgroundQueue, recess)
            let etcd = places.map { etcdSteps($0, store, reporter) }
            let listener = PeerListenerStep(
                address: boot.address,
                exchanges: places.map(\.peers),
                survey: controlPlaneTurn().survey,
                job: BackgroundJob(on: listening),
                isNeeded: {
                    // A port that the spec gives to etcd's metrics stays theirs.
                    let clusters = try await nodeState.inputs().config.controlPlane?.etcdClusters ?? []
                    let isTaken = clusters.flatMap { $0.metricsURLs ?? [] }.contains {
                        $0.hasSuffix(":\(PeerExchange.port)")
                    }
                    return try await nodeState.controlPlaneCount() > 1 && !isTaken
                }
            )
            let metrics = MetricsWriter(
                machine: boot.instance,
                nodeState: nodeState,
                reporter: reporter,
                members: zip(places, etcd).map { ($0.etcdCluster, $1.runner) },
                file: MetricsFile(of: "protokube", on: node) { log.warning("\($0)") }
            )
            monitoring.add { await monitor(metrics) }
            let keeper = SharedValue<AddressKeeper>()
            let address = blueprint.apiAddress == nil ? [] : addressSteps(found, keeper, recess, places)
            // The machine that holds the API address decides; without such an address, every machine does.
            let decides: @Sendable () -> Bool = { blueprint.apiAddress == nil || keeper.value?.isHere == true }
            let discovery = DiscoveryStep(nodeState: nodeState, clusterState: clusterState, now: { Date() })
            let server = StaticPodSteps(
                of: self,
                reporter: reporter,
                etcd: places,
                recess: recess,
                outage: outage,
                discovery: discovery,
                waking: reported.wakeSignal
            )
            let cloud = cloudSteps(blueprint.etcdClusters, witness, watches)
            let publishing: [any Step] =
                address + [listener, discovery] + carrierSteps(blueprint.carriers, clusterState, reporter) + [
                    server.idle
                ]
            let main = etcd.first?.member ?? []
            let volumes: [any Step] = cloud.volumes + main.dropLast()
            let serving: [any Step] = [server.early] + main.suffix(1)
            let otherMembers = etcd.dropFirst().flatMap(\.member)
            let between: [any Step] = otherMembers.isEmpty ? [] : [server.early.again]
            var stages: [[any Step]] = [[inputs], publishing, volumes, serving, between, otherMembers]
            if blueprint.awaitsSnapshot, await !StandbyStep.hasEnded(on: node) {
                let registers = StoreRegisters(layout: layout, etcdCluster: EtcdClusterConfig.names[0]) {
                    AuthenticatedStore(try open(boot.store), keys: nodeState, witness: witness)
                }
                stages = [
                    [inputs], volumes, otherMembers, [StandbyStep(registers: registers, node: node)], publishing,
                    serving,
                ]
            }
            var steps = stages.flatMap(\.self) + etcd.flatMap(\.upkeep)
            let copiers = zip(places, etcd).map { place, steps in
                BackupCopier(of: place, leads: { [runner = steps.runner] in await runner.leads }, open: open)
            }
            steps += [
                BackupCopyStep(copiers: copiers, job: BackgroundJob(on: copying), now: clock.stopwatch()),
                RecoveryCopyStep(nodeState: nodeState, clusterState: clusterState, job: BackgroundJob(on: keeping)),
            ]
            // Workers wait for the turns, so nothing but the API server comes before them.
            steps += [server.handover, server.apiServer, turnStep(places, watches, reporter)]
            steps +=
                server.later + cloud.machines
                + terminationSteps(blueprint.terminationQueue, blueprint.termination ?? .init(), on: polls)
            let members = Dictionary(uniqueKeysWithValues: zip(blueprint.etcdClusters, etcd.map(\.runner)))
            steps += clusterSteps(clusterState, reporter, watches, decides)
            if blueprint.isEnrolled {
                let balancer = NodeBalancerStep(
                    config: { try await nodeState.inputs().config },
                    client: { try await watched.client() },
                    watches: watches,
                    addresses: { try await clusterState.addresses(nodeState) },
                    decides: decides
                )
                steps.append(balancer)
            }
            return steps + [doorbellStep(watches), maintenanceStep(members, witness, watches, decides)]
        }
    }

    private static func keep(_ keepers: AsyncStream<AddressKeeper>) async {
        for await keeper in keepers { await keeper.run() }
    }

    private func addressSteps(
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
                for place in etcd where await place.isLeaving() { return true }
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

    private func etcdSteps(_ place: EtcdPlace, _ store: IdleStore, _ reporter: Reporter) -> EtcdSteps {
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
        let addons = AddonSource(nodeState: nodeState, clusterState: clusterState)
        func addonsStep(isEssential: Bool) -> AddonsStep {
            var step = AddonsStep(isEssential: isEssential, source: addons, cluster: api, clock: clock) {
                await reporter.follows(generation: $0, despite: $1)
            }
            step.surveys = { await reporter.surveys($0, among: $1) }
            return step
        }
        return [
            RoutesStep(nodeState: nodeState, publisher: watches.routes),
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
