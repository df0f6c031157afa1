// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import EtcdManager
import Foundation
import PKI
import StateStore

/// Finds what weakens a cluster's protection, and objects that are missing or altered although no machine has noticed.
package struct StoreAudit {
    /// Whether to download all generations and backups.
    private let isWhole: Bool
    /// How many generations are verified, since each costs a request per object.
    private var depth: Int { isWhole ? .max : 4 }
    private let cluster: ResolvedCluster
    private let repository: ClusterRepository
    private var store: any StateStore { repository.store }
    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }
    private var update: String { "kopslite update cluster \(cluster.name) --yes" }

    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, isWhole: Bool = false) {
        self.isWhole = isWhole
        self.cluster = cluster
        self.repository = repository
    }

    /// What remains of an older release, one line each.
    package func weaknesses() async throws -> [String] {
        var lines: [String] = []
        if repository.keyringPlace(of: cluster.name).own != nil, (try? await store.read(layout.keyring())) != nil {
            lines.append(
                "\(try layout.keyring()) gives every key to whoever can read the store; move it out with kopslite"
                    + " toolbox move-keyring \(cluster.name) --yes"
            )
        }
        let older = MachineReplacement(of: try await repository.machinesWithoutKey(in: cluster), in: cluster.name)
        if older == nil, let keyring = try await repository.keyringPlace(of: cluster.name).available(),
            keyring.requiresMachineKeys != true
        {
            lines.append("every machine has its own key now; \(update) starts to require them")
        }
        return lines
            + (older?.failure("have no key of their own, so reports and kubelets are not verified yet").reasons ?? [])
    }

    /// All findings, one line each; none if there is no generation to compare with.
    ///
    /// Machines need neither history nor backups to run, so damage there is a problem only for a check of the whole store.
    func findings() async throws -> (problems: [String], warnings: [String]) {
        guard let history = try? await repository.generations(of: cluster.name).history(limit: depth),
            let current = history.first, current.manifest.objects[AssetLock.objectName] != nil
        else { return ([], []) }
        guard try await repository.keyringPlace(of: cluster.name).available() != nil else {
            return ([], ["the keyring is not at hand, so nothing was checked for forgeries; pass --keyring FILE"])
        }
        var warnings = try await weaknesses() + missing() + certificates() + trust(current) + endpoints()
        warnings += try await etcd() + drift()
        var damage = try await damage(in: history)
        if cluster.isMetal {
            let metal = MetalAudit(cluster: cluster, store: store)
            warnings += try await metal.unlistedMachines()
            damage += try await metal.damagedAgents(of: current, reads: isWhole)
        }
        guard isWhole else { return ([], warnings + damage) }
        for etcd in cluster.etcdClusters {
            let found = try await backups(of: EtcdPlace(cluster.name, etcd.name, in: store))
            damage += found.damaged
            warnings += found.unfinished
        }
        return (damage, warnings)
    }

    private func drift() async throws -> [String] {
        try await DriftBoard.read(of: cluster.name, in: store).damaged.sorted().map {
            "\(try layout.drift(on: $0)) cannot be read, or was not written with the machine's key"
        }
    }

    private func missing() async throws -> [String] {
        var expected = try Set(KeysetName.controlPlane.map { try layout.keyset($0) } + [layout.endpoints()])
        for config in await CurrentConfiguration(of: cluster.name, in: repository)?.nodes.map(\.value) ?? [] {
            expected.formUnion(
                try config.secrets.map { try layout.secret(SecretStore.fileName($0), for: SecretReader(config.role)) }
            )
        }
        if try await !store.list(layout.etcd()).isEmpty { expected.insert(try layout.addresses()) }
        let hosts = cluster.isMetal ? try layout.addresses() : nil
        let listAgain =
            "restore it, or list each machine again with kopslite export join \(cluster.name) --instance-group GROUP"
            + " --machine MACHINE --host ADDRESS"
        return expected.subtracting(try await store.read(Array(expected)).keys).sorted().map {
            "\($0) is missing; \($0 == hosts ? listAgain : "run \(update)")"
        }
    }

    private func certificates() async throws -> [String] {
        let usage = KeysetUsage(store: store, layout: layout)
        var lines: [String] = []
        for (name, revision) in try await usage.revisions().sorted(by: { $0.key < $1.key }) where revision > 0 {
            guard let found = try await usage.publicPart(of: name), found.revision ?? 0 < revision else { continue }
            lines.append("\(try layout.keyset(name)) is an older copy; run \(update)")
        }
        return lines
    }

    private func trust(_ current: Generation) async throws -> [String] {
        guard try await store.read(layout.trust())?.bytes != ClusterSecrets.encoded(current.manifest.trust) else {
            return []
        }
        return ["\(try layout.trust()) does not list the keys of generation \(current.number); run \(update)"]
    }

    /// Workers verify the API server, so a forged address can only cut them off.
    private func endpoints() async throws -> [String] {
        let known = try await MachineAddresses(store: store, layout: layout).all()
        let (key, addresses) = try (layout.endpoints(), layout.addresses())
        do {
            let records = try await APIEndpoints(store: store, layout: layout).records()
            return records.filter { !known.isEmpty && known[$0] != $1.address }.map { machine, record in
                "\(key) leads to \(record.address), but \(addresses) has another address for \(machine);"
                    + " delete the wrong one, and run \(update)"
            }.sorted()
        } catch StoreError.corrupt {
            return ["\(key) is damaged; run \(update)"]
        }
    }

    private func damage(in history: [Generation]) async throws -> [String] {
        var lines: [String] = []
        for generation in history.dropFirst() {
            do { _ = try await generation.objects() } catch let error as GenerationError {
                lines.append("\(error); machines no longer need it, but a revert may")
            }
        }
        if history.count < depth, let last = history.last, last.manifest.parent != nil {
            lines.append(
                "the manifest before generation \(last.number) is missing or altered, so the history ends there"
            )
        }
        return lines
    }

    private func etcd() async throws -> [String] {
        let keys = Set(try await store.list(layout.etcd()))
        var lines: [String] = []
        for name in cluster.etcdClusters.map(\.name) {
            let place = EtcdPlace(cluster.name, name, in: store)
            let record = try await place.registers.readReplaceable(.record).value
            let members = record?.voters ?? []
            for member in members where record?.operation == nil {
                let slot = Slot.report(of: member)
                guard let report = try await place.registers.readReplaceable(slot).value, report.data == .good,
                    report.incarnation != record?.members[member]?.incarnation
                else { continue }
                lines.append(
                    "\(try layout.etcdIdentity(name)) or \(try layout.etcdRegister(name, slot.path)) is an older copy;"
                        + " running members write it again"
                )
            }
            if let record { lines += try await registers(of: place, behind: record) }
            var expected = try members.map { try layout.etcdRegister(name, Slot.report(of: $0).path) }
            if try await !place.reporting().isEmpty { expected.append(try layout.etcdIdentity(name)) }
            lines += expected.filter { !keys.contains($0) }.map { "\($0) is missing; running members write it again" }
        }
        return lines
    }

    /// The record notes the last lease and the last command that were acted on.
    private func registers(of place: EtcdPlace, behind record: ClusterRecord) async throws -> [String] {
        var paths: [String] = []
        if try await place.registers.readReplaceable(.lease).value?.token ?? 0 < record.fence {
            paths.append(Slot.lease.path)
        }
        if let last = record.commandNumber,
            try await place.registers.readReplaceable(.command).value?.number ?? 0 < last
        {
            paths.append(Slot.command.path)
        }
        return try paths.map {
            "\(try layout.etcdRegister(place.etcdCluster, $0)) is missing or an older copy; check who can write to the store"
        }
    }

    private func backups(of place: EtcdPlace) async throws -> (damaged: [String], unfinished: [String]) {
        var strays = Set(try await store.list(layout.backups(of: place.etcdCluster)).map { $0.parts[4] })
        var damaged: [StoreKey] = []
        for backup in try await place.backups.list() {
            strays.remove("\(backup.name)")
            func key(_ object: String) throws -> StoreKey {
                try layout.backup("\(backup.name)", object, of: place.etcdCluster)
            }
            if backup.record == nil { damaged.append(try key("meta.json")) }
            if try await store.read(key("proof.json"))?.isRejected == true { damaged.append(try key("proof.json")) }
            for chunk in backup.record?.chunks ?? []
            where try await store.read(key(chunk.name))?.bytes.sha256 != chunk.sha256 {
                // A backup that is pruned meanwhile loses its record first.
                if try await store.read(key("meta.json")) != nil { damaged.append(try key(chunk.name)) }
            }
        }
        let unfinished = try strays.sorted().map {
            "\(try layout.backup($0, "meta.json", of: place.etcdCluster)) is missing, or not written yet"
        }
        return (damaged.map { "\($0) is missing or altered" }, unfinished)
    }
}
