// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
import Core
import StateStore

/// Resolves a cluster whose stored specs have fields that this release refuses, or have lost a group.
package struct ClusterResolver {
    private let repository: ClusterRepository

    package init(in repository: ClusterRepository) { self.repository = repository }

    /// A cluster without such fields, for the commands that publish nothing; it may be between two edits.
    package func resolvedToInspect(_ name: String) async throws -> ResolvedCluster {
        do {
            return try await repository.resolved(name)
        } catch let refusal as InvalidCluster {
            guard let repair = try await repair(name) else { throw refusal }
            guard repair.commands.isEmpty else { return try await repository.withHosts(repair.cluster) }
            return try await repository.withHosts(repository.withSSHCredential(repair.cluster))
        }
    }

    /// The same, or `nil` if the specs are damaged or invalid; a store that fails or refuses is an error.
    package func resolvedIfUsable(_ name: String) async throws -> ResolvedCluster? {
        do {
            return try await resolvedToInspect(name)
        } catch is InvalidCluster, is SpecError, is KeyringError {
            return nil
        } catch let failure as Failure where failure.kind == .permanent {
            return nil
        } catch {
            guard error is CommandFailure || (error as? any PossibleDamage)?.isDamage == true else { throw error }
            return nil
        }
    }

    /// A cluster as it is declared; a refusal has the commands that remove such fields.
    package func resolvedToUpdate(_ name: String, isBetweenEdits: Bool = false) async throws -> ResolvedCluster {
        do {
            return try await repository.resolved(name)
        } catch let refusal as InvalidCluster {
            guard let repair = try await repair(name) else { throw refusal }
            guard !repair.commands.isEmpty else {
                guard isBetweenEdits else { throw refusal }
                return try await repository.withHosts(repository.withSSHCredential(repair.cluster))
            }
            throw CommandFailure(
                reasons: CommandFailure.lines(of: refusal),
                details: repair.commands.map { "to remove what is refused: \($0)" }
            )
        }
    }

    /// The cluster without the fields that its errors name, if that is valid, and the commands that make it so.
    private func repair(_ name: String) async throws -> (cluster: ResolvedCluster, commands: [String])? {
        var objects =
            try await [APIObject.cluster(repository.existing(name))]
            + repository.groups(of: name).map(APIObject.instanceGroup)
        var removed = objects.map { _ in [SpecPath]() }
        // A field may only be valid beside another one.
        for _ in 0..<4 {
            let declaration = Declaration(clusterName: name, objects: objects)
            guard let cluster = declaration.cluster else { break }
            do throws(InvalidCluster) {
                let resolved = try ResolvedCluster(
                    cluster,
                    groups: declaration.groups,
                    store: repository.store.url,
                    clouds: repository.providers.rules,
                    isBetweenEdits: true
                )
                let commands = zip(objects, removed).filter { !$1.isEmpty }.map { Self.command(removing: $1, from: $0) }
                return (resolved, commands)
            } catch {
                for (index, object) in objects.enumerated() {
                    let problems = error.errors.filter { $0.subject == object.subject }.flatMap(\.problems)
                    // From the end, so that an element's removal does not move the next one.
                    var seen = Set(removed[index])
                    let paths = problems.map(\.path).filter { $0.parts.count > 1 && seen.insert($0).inserted }
                    let document = paths.reversed().reduce(object.document) { $0.removing($1) }
                    guard let changed = try? APIObject(tolerating: document) else { return nil }
                    objects[index] = changed
                    removed[index] += paths.reversed()
                }
            }
        }
        return nil
    }

    private static func command(removing paths: [SpecPath], from object: APIObject) -> String {
        let words = paths.map { "\($0)".replacing("[\"", with: ".").replacing("\"]", with: "") }
            .map { $0.allSatisfy { $0.isLetter || $0 == "." } ? $0 : $0.shellQuoted }.joined(separator: " ")
        if case .cluster = object { return "kopslite unset cluster \(object.metadata.name) \(words)" }
        return "kopslite unset ig \(object.metadata.name) \(words) --name \(object.clusterName ?? "")"
    }

    /// A cluster as it is declared; if a group's spec is lost, as it was published, so that the rest can be examined.
    package func resolvedDespiteLostGroups(_ name: String) async throws -> ResolvedCluster {
        _ = try await repository.existing(name)
        let declared = try await repository.groups(of: name)
        do {
            try await LossCheck(in: repository).refuseLostGroup(besides: declared, of: name)
        } catch let loss as CommandFailure {
            let past = try await unlessDamaged { try await PastGeneration(repository.generations(of: name).current()) }
            guard let past else { throw loss }
            return try await repository.withHosts(past.resolvedToInspect(name, beside: repository))
        }
        return try await resolvedToInspect(name)
    }
}
