// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import StateStore

/// Launches and deletes single machines of the published generation, whatever has been declared since.
struct MachineLauncher: Sendable {
    let target: RolloutTarget
    let cloud: any MachineControl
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
        var cluster = try await repository.withHosts(published.resolved(name, store: repository.store.url))
        let provider = cluster.cluster.spec.cloudProvider
        guard let cloud = try world.cloud(named: provider, for: repository) as? any MachineControl else {
            throw CommandFailure("rolling updates are not supported on the cloud \(provider)")
        }
        cluster = cluster.preferring(try await cloud.inventory(of: name).machines.map(\.name))
        (self.cloud, self.repository, self.world, lock) = (cloud, repository, world, published.lock)
        let keyring = try await repository.secrets(of: name).keyring
        target = try await RolloutTarget(
            cluster: cluster,
            generation: generation.number,
            objects: generation.objects(),
            machines: MachineRenderer(cluster, lock, keyring, in: repository, world).all()
        )
    }

    private var name: String { target.cluster.name }
    private var addresses: MachineAddresses {
        MachineAddresses(store: repository.store, layout: ClusterLayout(clusterName: name))
    }

    func machines() async throws -> [CloudInventory.Machine] { try await cloud.inventory(of: name).machines }

    /// Launches those of the machines that do not exist yet, and leaves all others alone.
    func launch(_ names: [String]) async throws {
        var cluster = target.cluster
        cluster.addressed.formUnion(names)
        let machines = cluster.machines.filter { names.contains($0.name) }
        guard !machines.isEmpty else { return }
        let secrets = try await repository.secrets(of: name)
        let issuer = try await MachineKeyIssuer(secrets, now: world.now)
        var renderer = MachineRenderer(cluster, lock, secrets.keyring, in: repository, world)
        renderer.generation = target.generation
        renderer.keys = try machines.reduce(into: [:]) { $0[$1.name] = try issuer.key(of: $1) }
        let known = try await addresses.all()
        let snapshot = try await cloud.snapshot(of: name)
        var desired = try DesiredCloud(cluster, machines: machines.map(renderer.machine), in: repository, world)
        desired.volumes.removeAll { !names.contains($0.machine) }
        desired.retained = Set(snapshot.inventory.machines.map(\.name))
        for index in desired.machines.indices {
            desired.machines[index].formerAddress = known[desired.machines[index].name]
        }
        try await cloud.apply(desired, approved: snapshot.plan(desired)) { _ in }
        let launched = try await self.machines()
        try await addresses.change { known in for machine in launched { known[machine.name] = machine.address } }
    }

    /// Deletes those of the machines that exist, and the reports of all of them; their Nodes and volumes stay.
    func delete(_ names: [String]) async throws {
        let existing = try await machines().map(\.name)
        let leftovers = MachineLeftovers(
            clusterName: name,
            store: repository.store,
            kubeAPI: { try await world.kubeAPI(of: target.cluster, in: repository) },
            clock: world.clock,
            now: world.now
        )
        for machine in names {
            if existing.contains(machine) { try await cloud.deleteMachine(machine, of: name) }
            try await leftovers.forget(machine)
        }
    }

    /// Forgets the addresses of machines that will not come back.
    func release(_ names: [String]) async throws {
        try await addresses.change { known in for machine in names { known[machine] = nil } }
    }
}
