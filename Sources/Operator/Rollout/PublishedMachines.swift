// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import HostFiles
import Machines
import NodeBuilders
import StateStore
import SystemPackage

/// Launches and deletes single machines of the published generation, whatever has been declared since.
struct PublishedMachines: Sendable {
    let target: RolloutTarget
    let cloud: any MachineDeleting
    private let lock: AssetLock
    private let repository: ClusterRepository
    private let world: any World

    /// Reads the current generation.
    ///
    /// - Throws: ``CommandFailure`` if nothing is published, or the cloud cannot handle single machines.
    init(of name: String, in repository: ClusterRepository, _ world: any World) async throws {
        _ = try await repository.existing(name)
        let standing = try await repository.standing(of: name)
        guard let generation = standing.generation, standing.fault == nil else {
            throw standing.fault ?? GenerationError.notPublished(cluster: name)
        }
        let published = try await PastGeneration(generation)
        var cluster = try await repository.withHosts(published.resolvedToInspect(name, beside: repository))
        let provider = cluster.cluster.spec.cloudProvider
        let cloud = try world.cloud(named: provider, deletingFor: repository)
        let launcher = cluster.launcher
        let groups = try await launcher.groups(of: name, in: cloud)
        // Without groups, the whole inventory is read, since that refuses the cluster of another store.
        let launched =
            cluster.launching.launchesSuccessors ? groups.machines : try await cloud.inventory(of: name).machines
        cluster = cluster.preferring(launched.map(\.name)).naming(launched)
        let objects = try await generation.objects()
        cluster.foundArchitectures = try RolloutTarget.configs(of: cluster, in: objects).mapValues(
            \.publishedArchitectures
        )
        cluster.launchAliases = try await LaunchAliases.of(generation, for: cluster, in: repository)
        // A launch also brings the firewalls up to date, which must not lose what the add-ons need.
        cluster.addonNeeds = AddonResolver(cluster: cluster, earlier: published.addons, world: world).unchanged.needs
        (self.cloud, self.repository, self.world, lock) = (cloud, repository, world, published.lock)
        let keyring = try await repository.secrets(of: name).keyring
        let renderer = MachineRenderer(cluster, published.lock, keyring, in: repository, world)
        var target = try RolloutTarget(
            cluster: cluster,
            generation: generation.number,
            objects: objects,
            machines: launcher.machines(cluster.machines, from: renderer)
        )
        target.isUrgent = generation.manifest.urgency != nil
        target.groupDigests = try launcher.digests(of: groups, from: renderer)
        self.target = target
    }

    var launcher: any Launcher { target.cluster.launcher }
    private var name: String { target.cluster.name }
    private var addresses: MachineAddresses {
        MachineAddresses(store: repository.store, layout: ClusterLayout(clusterName: name))
    }

    func machines() async throws -> [CloudInventory.Machine] { try await launcher.launched(of: name, in: cloud) }
    func groups() async throws -> AutoscaledGroups { try await launcher.groups(of: name, in: cloud) }
    func withdraw(_ withdrawal: GroupWithdrawal) async throws {
        try await launcher.withdraw(withdrawal, of: name, in: cloud)
    }

    /// Throws if a successor would be as outdated as the machine that it replaces.
    func refuseOutdatedGroups(in plan: RolloutPlan) async throws {
        let groups = plan.groups.filter { $0.cost == .replace || !$0.outdatedWarmed.isEmpty }.map(\.name)
        guard !groups.isEmpty else { return }
        let found = try await self.groups().launchDigests
        for group in groups {
            let differences = target.groupDigests[group]?.differences(from: found[group] ?? LaunchDigest()) ?? []
            guard !differences.isEmpty else { continue }
            throw CommandFailure(
                "instance group \(group) does not launch its machines as generation \(target.generation) declares yet",
                remedy: "apply the template if Terraform or CloudFormation manages the cluster; otherwise run"
                    + " kopslite update cluster \(name) --yes"
            )
        }
    }

    /// Throws if a successor could not be launched, or would refuse its image.
    func prepareSuccessors(in plan: RolloutPlan) async throws {
        let groups = plan.groups.filter { $0.cost == .replace }.map(\.name)
        let names = target.machines.filter { groups.contains($0.instanceGroup) }.map(\.name)
        guard let (planned, renderer) = try await resources(of: names) else { return }
        try await refuseOtherArchitectures(in: groups)
        let desired = try await launcher.equipping(planned, for: [], in: cloud, from: renderer)
        for (group, directory) in try await cloud.prepare(desired).sorted(by: { $0.key < $1.key }) {
            guard let config = target.configs[group] else { continue }
            do {
                _ = try await ImageCheck(node: FileTree(root: FilePath(directory).lexicallyNormalized())).admit(
                    to: config.ofNewMachines
                )
            } catch let failure as Failure {
                throw CommandFailure(
                    reasons: ["a new machine of instance group \(group) would refuse its image, \(directory)"],
                    details: CommandFailure.lines(of: failure)
                )
            }
        }
    }

    /// An update that leaves the cloud alone cannot know that a new image is for another architecture.
    private func refuseOtherArchitectures(in groups: [String]) async throws {
        let cluster = target.cluster
        let images = try await (cloud as? any ImageInspecting)?.imageArchitectures(of: cluster) ?? [:]
        for group in cluster.groups where groups.contains(group.metadata.name) && group.statedArchitectures == nil {
            guard let found = images[group.spec.image ?? ""], found != cluster.architectures(of: group).first else {
                continue
            }
            throw CommandFailure(
                "InstanceGroup \(group.metadata.name): spec.image: is for \(found), but the published files are not",
                remedy: "run kopslite update cluster \(name) --yes"
            )
        }
    }

    /// All that machines are launched with; `nil` if none of them is declared.
    private func resources(of names: [String]) async throws -> (DesiredCloud, MachineRenderer)? {
        var cluster = target.cluster
        cluster.addressed.formUnion(names)
        let machines = cluster.machines.filter { names.contains($0.name) }
        guard !machines.isEmpty else { return nil }
        let secrets = try await repository.secrets(of: name)
        let issuer = try await MachineKeyIssuer(secrets, now: world.now)
        var renderer = MachineRenderer(cluster, lock, secrets.keyring, in: repository, world)
        renderer.generation = target.generation
        renderer.keys = try machines.reduce(into: [:]) { $0[$1.name] = try issuer.key(of: $1) }
        var desired = try DesiredCloud(
            cluster,
            machines: launcher.machines(machines, from: renderer),
            in: repository,
            world
        )
        let context = LaunchContext(store: repository.store)
        desired.launch = try await launcher.launch(of: desired.machines, from: renderer, in: context)
        desired.volumes.removeAll { !names.contains($0.machine) }
        return (desired, renderer)
    }

    /// Launches those of the machines that do not exist yet, and leaves all others alone.
    func launch(_ names: [String]) async throws {
        guard let (planned, renderer) = try await resources(of: names) else { return }
        var desired = planned
        let known = try await addresses.all()
        let snapshot = try await cloud.snapshot(of: name)
        desired.retained = Set(snapshot.inventory.machines.map(\.name))
        for index in desired.machines.indices {
            desired.machines[index].formerAddress = known[desired.machines[index].name]
        }
        let changes = try await snapshot.plan(desired)
        desired = try await launcher.equipping(desired, for: changes, in: cloud, from: renderer)
        try await cloud.apply(desired, approved: changes) { _ in }
        let launched = try await self.machines()
        try await addresses.change { known in for machine in launched { known[machine.name] = machine.address } }
    }

    /// Deletes those of the machines that exist, and the reports of all of them; their Nodes and volumes stay.
    func delete(_ names: [String], progress: (String) -> Void) async throws {
        let launched = try await machines()
        let existing = launched.map(\.name)
        let servers = launched.filter { $0.role == .controlPlane && !$0.isStopped }.map(\.name).filter(names.contains)
        try await AuditHandover(of: name, in: repository, world).run(for: servers, progress: progress)
        let leftovers = MachineLeftovers(of: target.cluster, in: repository, world)
        for machine in names {
            if existing.contains(machine) { try await cloud.deleteMachine(machine, of: name) }
            try await leftovers.forget(machine)
        }
    }

    /// Forgets the addresses of machines that will not come back; the control plane does that for autoscaled ones.
    func release(_ names: [String]) async throws {
        guard !target.cluster.launching.launchesSuccessors else { return }
        try await addresses.change { known in for machine in names { known[machine] = nil } }
    }
}
