// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import Etcd
import Foundation
import Machines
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
        var isExposed = false
        do {
            if repository.keyringPlace(of: cluster.name).own != nil {
                isExposed = try await store.read(layout.keyring()) != nil
            }
        } catch let error where !error.isOutage {
            lines.append(Self.unchecked("a copy of the keyring in the store", error))
        }
        if isExposed {
            lines.append(
                "\(try layout.keyring()) gives every key to whoever can read the store; move it out with kopslite"
                    + " toolbox move-keyring \(cluster.name) --yes"
            )
        }
        if try await repository.keyringPlace(of: cluster.name).hasOnlyPlainSpecs() {
            let path = try repository.keyringPlace(of: cluster.name).description
            lines.append(
                "the specs were not written with a keyring, so anybody who can write to the store may have written them;"
                    + " check them with kopslite get all \(cluster.name) -o yaml"
            )
            lines.append("the update creates the cluster's keyring, \(path); keep a copy of it")
        }
        if let keyring = try await repository.keyringPlace(of: cluster.name).available(),
            keyring.requiresMachineKeys != true
        {
            lines.append("reports and kubelets are not verified yet; \(update) starts to require the machines' keys")
        }
        return lines
    }

    /// All findings, one line each; none if there is no generation to compare with.
    ///
    /// Machines need neither history nor backups to run, so damage there is a problem only for a check of the whole store.
    func findings(beside observation: ClusterObservation) async throws -> (problems: [String], warnings: [String]) {
        var unchecked: [String] = []
        /// Runs one audit, whose failure is a finding and keeps no other from running.
        func checking(_ subject: String, _ audit: () async throws -> [String]) async throws -> [String] {
            do { return try await audit() } catch let error where !(error is CancellationError) {
                unchecked.append(Self.unchecked(subject, error))
                return []
            }
        }
        var history: [Generation] = []
        var historyError: (any Error)?
        do {
            (history, historyError) = try await repository.generations(of: cluster.name).readableHistory(limit: depth)
        } catch let error where !(error is CancellationError) {
            // What is wrong with the current generation is among the store's faults.
            if observation.storeFaults.isEmpty || error.isOutage {
                unchecked.append(Self.unchecked("the store", error))
            }
            return (unchecked, [])
        }
        guard let current = history.first, current.manifest.objects[AssetLock.objectName] != nil else {
            return ([], [])
        }
        let expiry = ExpiryWarning(cluster: cluster.name, now: observation.taken)
        var expiring = expiry.all(of: current)
        for name in KeysetName.controlPlane {
            expiring += try await checking("the expiry of \(name)") { try await expiry.ofAuthority(name, in: store) }
        }
        var keyring: Keyring?
        let absence = try await checking("the keyring") {
            keyring = try await repository.keyringPlace(of: cluster.name).available()
            return ["the keyring is not at hand, so nothing was checked for forgeries; pass --keyring FILE"]
        }
        guard let keyring else { return (unchecked, absence + expiring) }
        var warnings = try await checking("the keyring", weaknesses)
        warnings += try await checking("the encryption of Secrets") { try await plainSecrets(in: current) }
        warnings += try await checking("the list of objects", missing)
        warnings += try await checking("the keysets", certificates)
        warnings += try await checking("the trusted keys") { try await trust(current) }
        warnings += try await checking("the API servers' addresses") {
            try await EndpointAudit(cluster: cluster.name, repository: repository).findings(beside: observation)
        }
        warnings += try await checking("etcd's records", etcd)
        warnings += try await checking("the reports of drift") { try await drift(observation) } + expiring
        if cluster.facts.keys == .admission {
            warnings += try await checking("the admissions") {
                try await AdmissionAudit(store: store, keyring: keyring).findings(beside: observation, isWhole: isWhole)
            }
        }
        warnings += try await checking("the tickets") { try await cluster.launcher.audit(cluster, in: store) }
        var damage: [String] = []
        for generation in history.dropFirst() {
            damage += try await checking("generation \(generation.number)") { try await self.damage(in: generation) }
        }
        damage += try await checking("the history before generation \(history[history.count - 1].number)") {
            try end(of: history, after: historyError)
        }
        damage += try await checking("the stored agents") { try await damagedAgents(of: current) }
        warnings += try await checking("the recovery copy") { try await recoveryCopy(of: current) }
        if isWhole {
            warnings += try await checking("the markers and claims") { try await traces(observation) }
            for etcd in cluster.etcdClusters {
                damage += try await checking("the backups of etcd \(etcd.name)") {
                    let found = try await audit(of: etcd.name).backups()
                    warnings += found.unfinished
                    return found.damaged
                }
            }
        }
        let named = observation.storeFaults + warnings + damage
        warnings += try await checking("the age of objects") {
            try await rollbacks(in: history, observation, besides: named)
        }
        return isWhole ? (unchecked + damage, warnings) : (unchecked, warnings + damage)
    }

    /// Only a check of the whole store downloads it.
    private func recoveryCopy(of current: Generation) async throws -> [String] {
        let copy = RecoveryCopy(of: cluster.name, in: repository)
        if isWhole, let flaw = try await copy.flaw() { return ["\(flaw); run \(update)"] }
        guard isWhole || !cluster.secondStores(beside: store.url).isEmpty, try await !copy.isOffered(of: current.number)
        else { return [] }
        return [
            "\(try layout.recoveryReceipt()) names no copy of the specs and keys of generation \(current.number), so a"
                + " recovery would find older ones; run \(update)"
        ]
    }

    private static func unchecked(_ subject: String, _ error: any Error) -> String {
        "\(subject) could not be checked: \(CommandFailure.reason(of: error))"
    }

    /// The older and missing objects that no other line starts with, and how these warnings end.
    private func rollbacks(
        in history: [Generation],
        _ observation: ClusterObservation,
        besides named: [String]
    ) async throws -> [String] {
        let lines = try await RollbackAudit(
            cluster: cluster,
            repository: repository,
            observation: observation,
            history: history.map(\.manifest)
        )
        .findings().filter { key, _ in !named.contains { $0.trimmingPrefix("\(store.url)/").hasPrefix("\(key) ") } }
        .values.sorted()
        let end =
            "a warning about an older or missing object ends when that is written again, or after a week; if the store"
            + " is as you want it: \(update) --accept-rollback"
        return lines.isEmpty ? [] : lines + [end]
    }

    /// The agents that are missing, and in a check of the whole store also those that are altered.
    private func damagedAgents(of generation: Generation) async throws -> [String] {
        let agents = StoredAgents(store: store, layout: layout)
        var lines: [String] = []
        let past: PastGeneration
        do {
            past = try await PastGeneration(generation)
        } catch let error where !(error is StoreError || error is CancellationError) {
            // A damaged generation is reported elsewhere.
            return []
        }
        for agent in past.lock.assets.map(\.asset).filter(\.isInStore) {
            do {
                if try await !agents.contains(agent) || isWhole { _ = try await agents.read(agent) }
            } catch let failure as Failure {
                lines += CommandFailure.lines(of: failure)
            }
        }
        return lines
    }

    private func drift(_ observation: ClusterObservation) async throws -> [String] {
        let board = try await DriftBoard.read(of: cluster.name, in: store)
        let damaged = try board.damaged.sorted().map {
            "\(try layout.drift(on: $0)) cannot be read, or was not written with the machine's key"
        }
        guard isWhole else { return damaged }
        // Machines check twice an hour, but not while nodeup changes them.
        let overdue = observation.taken - 2 * 3600
        let silent = observation.board.reports.filter { report in
            report.agent == "nodeup" && report.phase == .converged && !board.damaged.contains(report.instance)
                && max(report.updated, board.reports[report.instance]?.checked ?? .distantPast) < overdue
        }
        return try damaged
            + silent.map {
                "\(try layout.drift(on: $0.instance)) is missing or an older copy, or the machine has stopped checking"
            }
    }

    private func missing() async throws -> [String] {
        var expected = try Set(KeysetName.controlPlane.map { try layout.keyset($0) } + [layout.endpoints()])
        var remedies: [StoreKey: String] = [:]
        let current = try await CurrentConfiguration(of: cluster.name, in: repository)
        for config in current?.nodes.map(\.value) ?? [] {
            for secret in config.secrets {
                let (note, reader) = (DeletedSecret(secret, of: cluster.name, in: store), SecretReader(config.role))
                let key = try layout.secret(SecretStore.fileName(secret), for: reader)
                guard try await !note.concerns(reader, since: current?.sources[config.instanceGroup]) else { continue }
                expected.insert(key)
                remedies[key] = "\(try note.key) does not say that it was deleted, so create it or delete it again"
            }
        }
        // An update prepares other objects there, but only a control plane writes those of an etcd cluster.
        let etcdClusters = cluster.etcdClusters.map(\.name)
        if try await store.list(layout.etcd()).contains(where: {
            $0.parts.dropFirst(2).first.map(etcdClusters.contains) == true
        }) {
            expected.insert(try layout.addresses())
        }
        remedies[try layout.addresses()] = cluster.launcher.remedy(forLostAddressesOf: cluster.name)
        return expected.subtracting(try await store.read(Array(expected)).keys).sorted().map {
            "\($0) is missing; \(remedies[$0] ?? "run \(update)")"
        }
    }

    /// A cluster that has begun without encryption keeps that, until its spec decides.
    private func plainSecrets(in current: Generation) async throws -> [String] {
        guard cluster.cluster.spec.encryptionConfig == nil, let published = try await current.controlPlane(),
            published.encryptsSecrets != true
        else { return [] }
        return [
            "Secrets are in plain text on etcd's disks; first run kopslite set cluster \(cluster.name)"
                + " spec.encryptionConfig=true, and \(update) --wait 10m; then write them again with"
                + " kubectl get secrets -A -o json | kubectl replace -f -"
        ]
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

    private func damage(in generation: Generation) async throws -> [String] {
        do {
            _ = try await generation.objects()
            return []
        } catch let error as GenerationError {
            return ["\(error); machines no longer need it, but a revert may"]
        } catch let error where !error.isOutage {
            return [Self.unchecked("generation \(generation.number)", error)]
        }
    }

    private func end(of history: [Generation], after error: (any Error)?) throws -> [String] {
        guard let last = history.last else { return [] }
        if let error, error.isOutage { throw error }
        if let error { return [Self.unchecked("the history before generation \(last.number)", error)] }
        guard history.count < depth, last.manifest.parent != nil else { return [] }
        return ["the manifest before generation \(last.number) is missing or altered, so the history ends there"]
    }

    private func audit(of etcdCluster: String) -> EtcdAudit {
        EtcdAudit(place: EtcdPlace(cluster.name, etcdCluster, in: store), store: store)
    }

    private func etcd() async throws -> [String] {
        let keys = Set(try await store.list(layout.etcd()))
        var lines: [String] = []
        for etcd in cluster.etcdClusters { lines += try await audit(of: etcd.name).members(among: keys) }
        return lines
    }

    private func storeMarker() async throws -> [String] {
        do {
            let digest = try await StoreMarker.check(in: store).sha256
            let known = try await repository.sightings(of: cluster.name).markers[store.url] ?? digest
            try await repository.changeSightings(of: cluster.name) { $0.markers[store.url] = known }
            guard known != digest else { return [] }
            return ["\(StoreMarker.name) has changed, so it may not describe this store; delete it, and run \(update)"]
        } catch let error as StoreError where !error.isOutage {
            return ["\(error); delete what is left of it, and run \(update)"]
        }
    }

    /// Objects that decide nothing, or that machines write again; damage to them only shows that somebody was there.
    private func traces(_ observation: ClusterObservation) async throws -> [String] {
        var lines = try await storeMarker()
        let marker = try layout.changeMarker()
        if !observation.backups.isEmpty, try await store.read(marker)?.isRejected != false {
            lines.append("\(marker) is missing or altered, or an older release wrote it; control planes write it again")
        }
        for backups in observation.backups {
            let etcd = audit(of: backups.etcdCluster)
            lines += try await etcd.request(answeredBy: backups.all)
            // Members on an operator's own machines may use directories, which are not claimed.
            if cluster.launching.providesMachines { lines += try await etcd.claims() }
        }
        return lines
    }
}
