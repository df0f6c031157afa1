// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import StateStore

struct DeleteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete a cluster, instance groups, a machine or a secret.",
        subcommands: [
            DeleteClusterCommand.self, DeleteInstanceGroupCommand.self, DeleteInstanceCommand.self,
            DeleteSecretCommand.self,
        ]
    )
}

struct DeleteClusterCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Delete a cluster; without --yes, only show what would be deleted."
    )

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(help: "Delete the cloud resources of a cluster that is not in the state store.")
    var external = false
    @Flag(name: [.short, .long], help: "Delete the cluster.")
    var yes = false

    func run(in session: Session) async throws {
        let name = try nameOption.resolve(clusterName, in: session)
        let repository = try state.repository(in: session)
        let keys = try await repository.store.list(ClusterLayout(clusterName: name).root())
        if keys.isEmpty, !external { _ = try await repository.existing(name) }
        let clouds = try await clouds(of: name, in: repository, session)
        guard yes else { return try await preview(name, clouds, objects: keys.count, session) }
        for cloud in clouds {
            let console = session.console
            try await cloud.delete(name) { change in console.line("\(change.kind):\(change.name)\tok") }
        }
        try await forget(name, in: repository.store)
        try Kubeconfig.File(environment: session.environment)?.remove(name)
        session.console.line("Deleted cluster: \"\(name)\"")
    }

    /// The cloud in the cluster's spec, or every supported one if the spec is gone.
    private func clouds(
        of name: String,
        in repository: ClusterRepository,
        _ session: Session
    ) async throws -> [any Cloud] {
        let declared = (try? await repository.cluster(name))?.spec.cloudProvider
        return try (declared.map { [$0] } ?? CloudCatalog.supported.map(\.name)).map(session.cloud)
    }

    private func preview(_ name: String, _ clouds: [any Cloud], objects: Int, _ session: Session) async throws {
        var rows: [[String]] = []
        for cloud in clouds {
            let inventory = try await cloud.inventory(of: name)
            rows += inventory.machines.map { ["machine", $0.name, $0.address] }
            rows += inventory.volumes.map { ["volume", $0, $0] } + inventory.networks.map { ["network", $0, $0] }
        }
        if !rows.isEmpty { session.console.output(Table(["TYPE", "NAME", "ID"], rows: rows).text + "\n") }
        session.console.line("\(objects) object\(objects == 1 ? "" : "s") in the state store")
        session.console.line()
        session.console.line("Must specify --yes to delete cluster")
    }

    /// Removes every object, the cluster's own last, so that an interrupted deletion can be repeated.
    private func forget(_ name: String, in store: any StateStore) async throws {
        let layout = ClusterLayout(clusterName: name)
        let last = try layout.cluster()
        // Without a head, running machines find nothing to follow instead of an incomplete generation.
        let first = try layout.head()
        try await store.remove(first, when: .always)
        for key in try await store.list(layout.root()) where key != last { try await store.remove(key, when: .always) }
        try await store.remove(last, when: .always)
    }
}
