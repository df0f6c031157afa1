// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterOperations
import ClusterState
import StateStore

struct ResetCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset",
        abstract: "Remove the cluster that init has made from this machine; without --yes, only show what is lost.",
        discussion:
            "It deletes etcd's data, the state store and the backups in it. If it was interrupted, run it again."
    )

    @Flag(name: [.short, .long], help: "Remove the cluster.")
    var yes = false

    func run(in context: CommandContext) async throws {
        _ = try await LocalHost(in: context.world)
        let shell = RootShell(in: context.world)
        let console = context.console
        let repository = try StateOption.parse(["--state", LocalStore.url]).repository(in: context)
        let own = OwnCluster.name(in: context)
        try refuseOtherCluster(own: own, context)
        guard try await shell.has(LocalStore.directory) || own != nil else {
            throw CommandFailure(
                "init has made no cluster on this machine",
                remedy: "a machine that has joined one is cleaned up by nodeup reset"
            )
        }
        var name = own
        var lost: [String] = []
        var secondStores: [String] = []
        var copies = DeletionLoss.Copies()
        var workers: [EnrolledHost] = []
        let hasStore = try await shell.has(LocalStore.directory)
        if hasStore, let stored = try await onlyCluster(in: repository, own: own, context) {
            name = stored
            let loss = DeletionLoss(of: stored, in: repository)
            try await loss.refuseProtected()
            lost = try await loss.backups(now: context.world.now)
            secondStores = try await loss.secondStores() ?? []
            copies = try await loss.copies(in: context.world)
            workers = try await repository.hosts(of: stored).filter { $0.role == .node }
        }
        let removal =
            hasStore ? try await LocalStoreRemoval(of: LocalStore.directory, beside: secondStores, shell) : nil
        guard yes else {
            console.line(
                "This stops all pods of \(name ?? "the cluster") on this machine, and deletes etcd's data and \(LocalStore.directory)."
            )
            for line in lost + copies.lines { console.line(line) }
            for line in removal?.leftovers ?? [] { console.line("Will not be deleted: \(line)") }
            return console.line("\nMust specify --yes to remove the cluster")
        }
        var left: [String] = []
        if try await shell.has("/var/lib/kopslite/baseline.json") {
            let said = try await shell.run(["nodeup", "reset", "--yes", "--delete-etcd-data"], from: "nodeup")
            left = said.split(separator: "\n").filter { $0.hasPrefix(" * ") }.map { String($0.dropFirst(3)) }
        }
        if try await StoreServer(in: context.world).remove() { left.append("the packages nginx and fcgiwrap") }
        if let removal, let name, try await shell.has("\(LocalStore.directory)/\(name)") {
            _ = try await repository.forget(name, sparing: removal.spares)
        }
        try await removal?.run()
        if let name, let directory = context.world.keyringDirectory {
            left.append("the keyrings in \(directory)/\(name), which open the cluster's backups")
        }
        let volumes = "/opt/local-path-provisioner"
        if try await shell.has(volumes) { left.append("the data of claims in \(volumes)") }
        left += copies.found + (removal?.leftovers ?? [])
        for line in copies.doubts { console.line(line) }
        console.line("This machine no longer has \(name ?? "a cluster"). Left in place:")
        for line in left + workers.map(\.resetAdvice) { console.line(" * \(line)") }
    }

    private func refuseOtherCluster(own: String?, _ context: CommandContext) throws {
        if let own, let store = OwnCluster.store(in: context), store != LocalStore.url {
            throw CommandFailure(
                reasons: ["\(own) has moved to \(store), and may have other control planes"],
                details: [
                    "to remove this machine: kopslite delete instance MACHINE --name \(own)",
                    "to remove the whole cluster: kopslite delete cluster \(own)",
                    "then, on each machine that is removed: nodeup reset --delete-etcd-data",
                ]
            )
        }
        guard own == nil, (try? context.readFile(BootConfig.path)) != nil else { return }
        throw CommandFailure(
            "this machine has joined a cluster that init has not made here",
            remedy: "use nodeup reset"
        )
    }

    /// Throws unless the store belongs to this machine's cluster alone, and that cluster to this machine.
    private func onlyCluster(
        in repository: ClusterRepository,
        own: String?,
        _ context: CommandContext
    ) async throws -> String? {
        // During a move, the store has the only copy, and refuses this.
        if let own { _ = try await repository.cluster(own) }
        let names = try await repository.names()
        guard let name = own ?? names.first else { return nil }
        if let other = names.first(where: { $0 != name }) {
            throw CommandFailure(
                "\(LocalStore.directory) also has the cluster \(other)",
                remedy:
                    "move that one to another store, or run kopslite delete cluster \(other) --state \(LocalStore.url)"
            )
        }
        guard names.contains(name) else { return nil }
        let machine = OwnCluster.machine(in: context)
        let controlPlanes = try await repository.hosts(of: name).filter { $0.role == .controlPlane }.map(\.name)
        guard controlPlanes.count <= 1, controlPlanes.allSatisfy({ $0 == machine ?? $0 }) else {
            throw CommandFailure(
                "\(LocalStore.directory) is also the store of \(controlPlanes.filter { $0 != machine }.joined(separator: ", "))",
                remedy: "use nodeup reset for this machine, or kopslite delete cluster \(name)"
            )
        }
        return name
    }
}
