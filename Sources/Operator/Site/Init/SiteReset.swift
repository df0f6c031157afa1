// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Etcd

/// Removes the cluster that `init` has made from its machine; it can be run again after any interruption.
package struct SiteReset {
    private let repository: ClusterRepository
    private let world: any World
    private var name: String?
    private var lostBackups: [String] = []
    private var copies = DeletionLoss.Copies()
    private var workers: [EnrolledHost] = []
    private var removal: LocalStoreRemoval?

    private var shell: RootShell { RootShell(in: world) }

    /// Finds out what would be lost, and changes nothing.
    package init(
        in repository: ClusterRepository,
        _ world: any World,
        reading file: (String) throws -> [UInt8]
    ) async throws {
        self.repository = repository
        self.world = world
        _ = try await LocalHost(in: world)
        let own = OwnCluster(reading: file)
        try Self.refuseOtherCluster(than: own, hasJoined: (try? file(BootConfig.path)) != nil)
        let hasStore = try await shell.has(LocalStore.directory)
        guard hasStore || own != nil else {
            throw CommandFailure(
                "init has made no cluster on this machine",
                remedy: "a machine that has joined one is cleaned up by nodeup reset"
            )
        }
        name = own?.name
        guard hasStore else { return }
        var secondStores: [String] = []
        if let stored = try await onlyCluster(own: own) {
            name = stored
            let loss = DeletionLoss(of: stored, in: repository)
            try await loss.refuseProtected()
            lostBackups = try await loss.backups(now: world.now)
            secondStores = try await loss.secondStores() ?? []
            copies = try await loss.copies(in: world)
            workers = try await repository.hosts(of: stored).filter { $0.role == .node }
        }
        removal = try await LocalStoreRemoval(of: LocalStore.directory, beside: secondStores, shell)
    }

    /// What it would do.
    package var preview: [String] {
        let first =
            "This stops all pods of \(name ?? "the cluster") on this machine, and deletes etcd's data and \(LocalStore.directory)."
        return [first] + lostBackups + copies.lines + (removal?.leftovers ?? []).map { "Will not be deleted: \($0)" }
    }

    /// Returns what the operator has to know.
    package func run() async throws -> [String] {
        var left: [String] = []
        if try await shell.has("/var/lib/kopslite/baseline.json") {
            let said = try await shell.run(["nodeup", "reset", "--yes", "--delete-etcd-data"], from: "nodeup")
            left = said.split(separator: "\n").filter { $0.hasPrefix(" * ") }.map { String($0.dropFirst(3)) }
        }
        if try await StoreServer(in: world).remove() { left.append("the packages nginx and fcgiwrap") }
        if let removal, let name, try await shell.has("\(LocalStore.directory)/\(name)") {
            _ = try await repository.forget(name, sparing: removal.spares)
        }
        try await removal?.run()
        if let name, let directory = world.keyringDirectory {
            left.append("the keyrings in \(directory)/\(name), which open the cluster's backups")
        }
        let volumes = "/opt/local-path-provisioner"
        if try await shell.has(volumes) { left.append("the data of claims in \(volumes)") }
        left += copies.found + (removal?.leftovers ?? [])
        return copies.doubts + ["This machine no longer has \(name ?? "a cluster"). Left in place:"]
            + (left + workers.map(\.resetAdvice)).map { " * \($0)" }
    }

    private static func refuseOtherCluster(than own: OwnCluster?, hasJoined: Bool) throws {
        if let own, own.store != LocalStore.url {
            throw CommandFailure(
                reasons: ["\(own.name) has moved to \(own.store), and may have other control planes"],
                details: [
                    "to remove this machine: kopslite delete instance MACHINE --name \(own.name)",
                    "to remove the whole cluster: kopslite delete cluster \(own.name)",
                    "then, on each machine that is removed: nodeup reset --delete-etcd-data",
                ]
            )
        }
        guard own == nil, hasJoined else { return }
        throw CommandFailure(
            "this machine has joined a cluster that init has not made here",
            remedy: "use nodeup reset"
        )
    }

    /// Throws unless the store belongs to this machine's cluster alone, and that cluster to this machine.
    private func onlyCluster(own: OwnCluster?) async throws -> String? {
        // During a move, the store has the only copy, and refuses this.
        if let own { _ = try await repository.cluster(own.name) }
        let names = try await repository.names()
        guard let name = own?.name ?? names.first else { return nil }
        if let other = names.first(where: { $0 != name }) {
            throw CommandFailure(
                "\(LocalStore.directory) also has the cluster \(other)",
                remedy:
                    "move that one to another store, or run kopslite delete cluster \(other) --state \(LocalStore.url)"
            )
        }
        guard names.contains(name) else { return nil }
        let machine = own?.machine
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
