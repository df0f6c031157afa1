// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import Foundation
import StateStore
package import Update

/// What `init --from` does in place of declaring a cluster.
package struct SiteRecovery {
    /// What a recovery has chosen; it is in the store from the first write until the workers can return.
    package struct Pending: Codable {
        package let cluster: String
        let node: String
        let address: String
        /// The store that the workers follow, if that is not this machine's.
        let otherStore: String?
    }

    private static let pendingName = "kopslite-recovery.json"

    private let host: SiteHost
    /// Whether the operator has named a source.
    private let isAskedFor: Bool
    /// The path that the operator has given.
    private let keyringPath: String?

    private var options: SiteOptions { host.options }
    private var world: any World { host.world }

    package init(on host: SiteHost, isAskedFor: Bool, keyring: String?) {
        (self.host, self.isAskedFor, keyringPath) = (host, isAskedFor, keyring)
    }

    /// The recovery that has written the whole store, but has not ended.
    package func interrupted() async throws -> Pending? {
        let repository = try host.repository(nil)
        guard repository.store.url == LocalStore.url, FileManager.default.fileExists(atPath: LocalStore.directory),
            let object = try await repository.store.read(StoreKey(Self.pendingName))
        else { return nil }
        let pending = try JSONDecoder().decode(Pending.self, from: Data(object.bytes))
        if try await repository.hasSpec(pending.cluster) { return pending }
        guard !isAskedFor else { return nil }
        throw CommandFailure("the recovery of \(pending.cluster) was interrupted", remedy: "run it again, with --from")
    }

    /// Writes the store, publishes and joins; returns the cluster's name.
    ///
    /// A refusal tells the operator to repeat `command` with a further option.
    package func run(
        from source: String,
        backup: String? = nil,
        specs: String? = nil,
        acceptsDifferences: Bool,
        as command: String
    ) async throws -> String {
        let given = try host.repository(keyringPath)
        let name = try clusterName(of: source)
        let hasStore = FileManager.default.fileExists(atPath: LocalStore.directory)
        for existing in hasStore ? try await given.names() : [] {
            if try await given.hasSpec(existing) || existing != name { throw Self.occupied(by: existing) }
        }

        // Nothing is written, not even the store's directory, until all has been checked.
        let keyring = try await given.keyringPlace(of: name).existingWithoutCluster()
        let file = try given.keyringPlace(of: name).description
        let empty =
            hasStore
            ? given
            : try await Rehearsal(beside: given).repository(keyringFile: file, keyringDirectory: world.keyringDirectory)
        var planner = recovery(of: name, in: empty)
        planner.specs = specs
        let plan = try await planner.plan(from: source, backup: backup, note: host.note)
        let cluster = try await plan.rehearsal.resolved(name)
        let former = try FormerControlPlane(of: cluster)
        try await former.refuseWhileRunning(by: plan.rehearsal, world)
        try await host.machine.preflight(ignoring: options.ignored, apiPort: cluster.network.apiPort)
        var chosen = options.address
        if chosen == nil, try await host.machine.has(former.host.login.address) { chosen = former.host.login.address }
        let address = try await host.machine.address(chosen: chosen).address
        let node = options.machine ?? former.host.name
        let other = try await OtherStore(
            of: cluster,
            saved: plan.formerStore,
            recoveredAt: address,
            world,
            note: host.note
        )
        try await other?.refuse(unless: acceptsDifferences, replacing: former.host)
        if cluster.hosts.contains(where: { $0.role == .node }) {
            try await StoreServer(in: world).refuseStoreInUse(by: name)
        }
        for line in plan.summary(in: LocalStore.url, now: world.now, hasDrillOption: false) { host.line(line) }
        try plan.refuseDifferences(unless: acceptsDifferences)
        try await FormerControlPlane.makeWay(for: node, at: address, of: name, in: plan.rehearsal)
        try await host.enrollment(of: node, at: address, into: name, in: plan.rehearsal).requirePlace()
        let rehearsed = try await UpdateRequest(recovering: name, in: plan.rehearsal, options: options.update)
        _ = try await UpdatePlanner(rehearsed.with { $0.rehearsed = command }, in: world).plan()

        let repository = try host.repository(nil)
        try host.createStore(of: repository)
        try repository.keyringPlace(of: name).own?.adopt(keyring)
        let pending = Pending(cluster: name, node: node, address: address, otherStore: other?.url)
        try await repository.store.write(encodeForStore(pending), to: StoreKey(Self.pendingName), when: .always)
        try await recovery(of: name, in: repository).apply(plan, progress: host.line)
        if keyring.isRecovering {
            host.note(
                "warning: this machine now has the recovery keyring; replace it: kopslite create keypair signing --name \(name) --force"
            )
        }
        try await finish(pending, expecting: plan.objects)
        return name
    }

    /// Publishes and joins; only root can have changed the store since an interrupted run.
    package func finish(_ pending: Pending, expecting objects: RecoveredObjects? = nil) async throws {
        let repository = try host.repository(nil)
        try await FormerControlPlane.makeWay(
            for: pending.node,
            at: pending.address,
            of: pending.cluster,
            in: repository
        )
        try await host.publish(
            UpdateRequest(recovering: pending.cluster, expecting: objects, in: repository, options: options.update)
        )
        try await host.enrollment(
            of: pending.node,
            at: pending.address,
            into: pending.cluster,
            in: repository
        )
        .join(ignoring: options.ignored, progress: host.line)
    }

    /// Ends a recovery, if there is one; returns whether all workers can return by themselves.
    package func end() async throws -> Bool {
        guard let pending = try await interrupted() else { return true }
        let repository = try host.repository(nil)
        let areComing = try await recallWorkers(after: pending, in: repository)
        host.line(
            "A worker that has joined since the backup is not in the cluster. Run nodeup reset on it, and then enroll it again."
        )
        try await repository.store.remove(StoreKey(Self.pendingName), when: .always)
        return areComing
    }

    package static func occupied(by cluster: String) -> CommandFailure {
        CommandFailure(
            reasons: ["this machine already has the cluster \(cluster), which a recovery never replaces"],
            details: [
                "to go on with it: kopslite init",
                "to restore only etcd: kopslite etcd restore \(cluster) --from FILE",
                "to remove it first: kopslite reset",
            ]
        )
    }

    /// The keyring says which cluster it is for.
    private func clusterName(of source: String) throws -> String {
        guard let path = keyringPath ?? world.environment["KOPSLITE_KEYRING"] else {
            if let name = options.clusterName { return name }
            throw CommandFailure(
                "only a keyring opens \(source)",
                remedy: "pass the cluster's, or its recovery keyring, with --keyring FILE"
            )
        }
        if let name = options.clusterName { return name }
        let bytes = try PrivateFile(path == "-" ? "/dev/stdin" : path).read()
        guard let name = bytes.flatMap({ try? JSONValue(parsing: $0) })?["cluster"]?.string, DNSName.isClusterName(name)
        else {
            throw CommandFailure(
                "\(path) \(bytes == nil ? "does not exist" : "is no keyring")",
                remedy: "pass the cluster's keyring, or its recovery keyring"
            )
        }
        return name
    }

    private func recovery(of name: String, in repository: ClusterRepository) -> ClusterRecovery {
        var recovery = ClusterRecovery(of: name, in: repository, world)
        recovery.copyTimeout = .zero
        recovery.replacesEnrolled = true
        return recovery
    }

    private func recallWorkers(after pending: Pending, in repository: ClusterRepository) async throws -> Bool {
        let name = pending.cluster
        let workers = try await repository.hosts(of: name).filter { $0.role == .node }
        guard !workers.isEmpty else { return true }
        let names = workers.map(\.name).joined(separator: ", ")
        let server = LocalStoreServer(of: try await repository.resolved(name), in: repository, world)
        if pending.otherStore == nil, let server, try await server.isKnownToWorkers() {
            try await server.serve(note: host.note)
            host.line("These workers return by themselves within two minutes: \(names)")
            host.line(
                "If the store has moved since the backup, they do not: run nodeup reset on each, and enroll it again."
            )
            return true
        }
        host.line(
            "These workers know \(pending.otherStore.map { "the store \($0)" } ?? "another store"). On each, run nodeup reset, and then enroll it here again:"
        )
        for worker in workers {
            let login =
                (worker.login.user.map { " --ssh-user \($0)" } ?? "")
                + (worker.login.port.map { " --ssh-port \($0)" } ?? "")
            host.line(
                " * kopslite toolbox enroll \(name) --instance-group \(worker.group) --host \(worker.login.address)"
                    + login
            )
        }
        return false
    }
}
