// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Specs
import StateStore

/// Changes one stored spec.
struct SpecChange {
    private let original: APIObject
    private let repository: ClusterRepository
    private let context: CommandContext

    /// Reads a cluster's spec, or that of one of its groups.
    init(of group: String? = nil, in cluster: String, _ state: StateOption, _ context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let found = try await repository.existing(cluster)
        if let group {
            original = .instanceGroup(try await repository.groups(of: cluster).named(group, in: cluster))
        } else {
            original = .cluster(found)
        }
        self.repository = repository
        self.context = context
    }

    /// Makes the edits; without any, opens an editor.
    func run(_ edits: [FieldEdit]) async throws {
        guard edits.isEmpty else {
            return try await save(FieldEdit.apply(edits, to: original), isFromOptions: true) { changed in
                // What an earlier release has accepted may have to be removed from one object after the other.
                let stored = Declaration(clusterName: changed.clusterName, objects: [original])
                try await changed.check(in: repository, tolerating: edits.allSatisfy(\.isRemoval) ? stored : nil)
            }
        }
        try await SpecEditor(context: context).edit(original) { edited, file in
            guard edited.document != original.document else {
                return context.console.line("Edit cancelled, no changes made.")
            }
            try await save(edited) { try await file.check($0, in: repository) }
        }
    }

    /// An editor's file has its warnings with their lines instead.
    private func warnings(of object: APIObject) -> [SpecProblem] {
        guard case .cluster(let cluster) = object else { return [] }
        return ClusterCheck(
            cluster: cluster,
            groups: [],
            store: repository.store.url,
            clouds: repository.providers.rules
        ).warnings()
    }

    private func save(
        _ changed: APIObject,
        isFromOptions: Bool = false,
        check: (Declaration) async throws -> Void
    ) async throws {
        let replacement = try await Replacement(
            changing: original,
            to: changed,
            by: context.world.author,
            in: repository
        )
        try await check(replacement.merged)
        try await replacement.apply()
        replacement.print(to: context.console)
        if isFromOptions {
            for warning in warnings(of: changed) where !warnings(of: original).contains(warning) {
                context.console.note("warning: \(warning)")
            }
        }
        await context.warnOfRemainingSteps(of: replacement.merged.clusterName, in: repository)
        guard replacement.outcomes.contains(where: { $0.action != .nothing }) else { return }
        context.console.line()
        context.console.line(await CreateCommand.next(after: replacement.merged, in: repository))
    }
}

extension [InstanceGroup] {
    /// A group that has to exist.
    func named(_ name: String, in cluster: String) throws -> InstanceGroup {
        if let group = first(where: { $0.metadata.name == name }) { return group }
        throw CommandFailure(
            "there is no instance group \(name) in \(cluster)",
            remedy: isEmpty ? nil : "existing instance groups: \(map(\.metadata.name).joined(separator: ", "))"
        ).lacking("instancegroup", name)
    }
}
