// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import Core
import StateStore

struct DeleteInstanceGroupCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "instancegroup",
        abstract: "Delete instance groups and their machines; without --yes, only show what would be deleted.",
        discussion: """
            etcd members on the machines leave first, one at a time, so that etcd keeps its quorum. Volumes are kept \
            until the cluster is deleted.
            """,
        aliases: ["ig", "instancegroups"]
    )

    @Argument(help: "The names of the instance groups.")
    var groups: [String]
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Delete the instance groups.")
    var yes = false

    func run(in session: Session) async throws {
        let repository = try state.repository(in: session)
        let cluster = try await repository.existing(try nameOption.resolve(nil, in: session))
        let name = cluster.metadata.name
        let before = try await repository.declared(name)
        let followed = try await existing(name, cluster, in: repository, session)
        let removal = GroupRemoval(
            cluster: cluster,
            groups: try await repository.groups(of: name),
            names: groups,
            followed: followed
        )
        let rest = try removal.rest()
        let edit = try edit(of: name, from: before, to: rest.cluster)
        // The head may be lost although there are machines.
        guard !followed.isEmpty else { return try await undeclare(edit, in: repository, session.console) }
        let resolved = try ResolvedCluster(rest.cluster, groups: rest.groups, store: repository.store.url)
        try await session.update(
            UpdateRequest(repository: repository, cluster: resolved, isConfirmed: yes, edit: edit),
            session
        )
    }

    /// The groups that machines belong to, whether they have a spec or not.
    private func existing(
        _ name: String,
        _ cluster: Cluster,
        in repository: ClusterRepository,
        _ session: Session
    ) async throws -> [String] {
        let published = await CurrentConfiguration(of: name, in: repository)?.nodes.keys.sorted() ?? []
        let cloud = try? session.cloud(cluster.spec.cloudProvider)
        let launched = try await cloud?.inventory(of: name).machines.map(\.instanceGroup) ?? []
        return Set(published + launched).sorted()
    }

    private func edit(
        of name: String,
        from before: [String: StoredObject],
        to cluster: Cluster
    ) throws -> DeclarationEdit {
        var declared = before.mapValues(\.bytes)
        for group in groups { declared["spec/instancegroups/\(group).json"] = nil }
        let document = APIObject.cluster(cluster).document
        // Writing the same spec in another form would count as a change.
        if let old = declared["spec/cluster.json"].flatMap({ try? JSONValue(parsing: $0) }), old != document {
            declared["spec/cluster.json"] = try document.encoded()
        }
        return try DeclarationEdit(of: name, from: before, to: declared, deletedGroups: groups)
    }

    /// A cluster that was never published has no machines, only its spec.
    private func undeclare(_ edit: DeclarationEdit, in repository: ClusterRepository, _ console: Console) async throws {
        let lines = groups.map { "instancegroup/\($0)" }
        guard yes else {
            for line in lines { console.line(line) }
            console.line()
            return console.line("Must specify --yes to delete instance groups")
        }
        try await edit.changes.apply(in: repository.store)
        for line in lines { console.line("Deleted \(line)") }
    }
}
