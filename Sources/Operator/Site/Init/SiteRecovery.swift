// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterOperations
import ClusterState
import Core
import EtcdRecords
import Foundation
import StateStore

/// What `init --from` does in place of declaring a cluster.
struct InitRecovery {
    /// What a recovery has chosen; it is in the store from the first write until the workers can return.
    struct Pending: Codable {
        let cluster: String
        let node: String
        let address: String
    }

    private static let pendingName = "kopslite-recovery.json"

    let command: InitCommand
    let host: LocalHost
    let state: StateOption
    let context: CommandContext

    /// The recovery that has written the whole store, but has not ended.
    func interrupted() async throws -> Pending? {
        let repository = try state.repository(in: context)
        guard repository.store.url == LocalStore.url, FileManager.default.fileExists(atPath: LocalStore.directory),
            let object = try await repository.store.read(StoreKey(Self.pendingName))
        else { return nil }
        let pending = try JSONDecoder().decode(Pending.self, from: Data(object.bytes))
        if try await repository.hasSpec(pending.cluster) { return pending }
        guard command.from == nil else { return nil }
        throw CommandFailure("the recovery of \(pending.cluster) was interrupted", remedy: "run it again, with --from")
    }

    /// Writes the store, publishes and joins; returns the cluster's name.
    func run(from source: String) async throws -> String {
        let world = context.world
        var named = state
        named.keyring = command.keyring
        let given = try named.repository(in: context)
        let name = try clusterName(of: source)
        let hasStore = FileManager.default.fileExists(atPath: LocalStore.directory)
        for existing in hasStore ? try await given.names() : [] {
            if try await given.hasSpec(existing) || existing != name { throw Self.occupied(by: existing) }
        }

        // Nothing is written, not even the store's directory, until all has been checked.
        let keyring = try await given.keyringPlace(of: name).existingWithoutCluster()
        let empty = ClusterRepository(
            store: hasStore ? given.authenticated.base : MemoryStore(url: LocalStore.url),
            providers: .supported,
            keyringFile: try given.keyringPlace(of: name).description,
            keyringDirectory: world.keyringDirectory
        )
        let plan = try await recovery(of: name, in: empty)
            .plan(from: InputFile.expanded(source), backup: nil, note: context.console.note)
        let cluster = try await plan.rehearsal.resolved(name)
        let former = try FormerControlPlane(of: cluster)
        try await former.refuseWhileRunning(by: plan.rehearsal, world)
        try await host.preflight(ignoring: command.ignore, apiPort: cluster.network.apiPort)
        var chosen = command.address
        if chosen == nil { chosen = try? await host.address(chosen: former.host.login.address).address }
        let address = try await host.address(chosen: chosen).address
        let node = command.machine ?? former.host.name
        for line in plan.summary(in: LocalStore.url, now: world.now) { context.console.line(line) }
        try plan.refuseDifferences(unless: command.acceptDifferences)
        try await FormerControlPlane.makeWay(for: node, at: address, of: name, in: plan.rehearsal)
        try await command.enrollment(of: node, at: address, into: name, in: plan.rehearsal, context).requirePlace()
        var rehearsed = try await request(for: name, in: plan.rehearsal)
        rehearsed.rehearsed = CommandContext.commandLine(context.arguments)
        _ = try await ClusterUpdate(rehearsed, in: world).plan()

        try state.createDirectory(in: context)
        try LocalStore.closeToOtherUsers()
        let repository = try state.repository(in: context)
        try repository.keyringPlace(of: name).own?.adopt(keyring)
        let pending = Pending(cluster: name, node: node, address: address)
        try await repository.store.write(encodeForStore(pending), to: StoreKey(Self.pendingName), when: .always)
        try await recovery(of: name, in: repository).apply(plan, progress: context.console.line)
        if keyring.isRecovering {
            context.console.note(
                "warning: this machine now has the recovery keyring; replace it: kopslite create keypair signing --name \(name) --force"
            )
        }
        try await finish(pending, expecting: plan.objects)
        return name
    }

    /// Publishes and joins; only root can have changed the store since an interrupted run.
    func finish(_ pending: Pending, expecting objects: RecoveredObjects? = nil) async throws {
        let repository = try state.repository(in: context)
        try await FormerControlPlane.makeWay(
            for: pending.node,
            at: pending.address,
            of: pending.cluster,
            in: repository
        )
        var request = try await request(for: pending.cluster, in: repository)
        request.recovered = objects
        try await context.withoutOutput.update(request, isConfirmed: true)
        try await command.enrollment(
            of: pending.node,
            at: pending.address,
            into: pending.cluster,
            in: repository,
            context
        )
        .join(ignoring: command.ignore, progress: context.console.line)
    }

    /// Ends a recovery, if there is one; returns whether all workers can return by themselves.
    func end() async throws -> Bool {
        guard let pending = try await interrupted() else { return true }
        let repository = try state.repository(in: context)
        let areComing = try await recallWorkers(of: pending.cluster, in: repository)
        try await repository.store.remove(StoreKey(Self.pendingName), when: .always)
        return areComing
    }

    static func occupied(by cluster: String) -> CommandFailure {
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
        guard let path = command.keyring ?? context.world.environment["KOPSLITE_KEYRING"] else {
            if let name = command.clusterName { return name }
            throw CommandFailure(
                "only a keyring opens \(source)",
                remedy: "pass the cluster's, or its recovery keyring, with --keyring FILE"
            )
        }
        if let name = command.clusterName { return name }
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
        var recovery = ClusterRecovery(of: name, in: repository, context.world)
        recovery.copyTimeout = .zero
        recovery.replacesEnrolled = true
        return recovery
    }

    private func request(for name: String, in repository: ClusterRepository) async throws -> UpdateRequest {
        var request = try await UpdateRequest(recovering: name, in: repository)
        command.digests.apply(to: &request)
        return request
    }

    private func recallWorkers(of name: String, in repository: ClusterRepository) async throws -> Bool {
        let workers = try await repository.hosts(of: name).filter { $0.role == .node }
        guard !workers.isEmpty else { return true }
        let names = workers.map(\.name).joined(separator: ", ")
        let server = LocalStoreServer(of: try await repository.resolved(name), in: repository, context.world)
        if let server, try await server.isKnownToWorkers() {
            try await server.serve(note: context.console.note)
            context.console.line("These workers return by themselves within two minutes: \(names)")
            return true
        }
        context.console.line(
            "These workers know another store. On each, run nodeup reset, and then enroll it here again:"
        )
        for worker in workers {
            context.console.line(
                " * kopslite toolbox enroll \(name) --instance-group \(worker.group) --host \(worker.login.address)"
            )
        }
        return false
    }
}
