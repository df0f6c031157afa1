// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Convergence
import Core
import StateStore

/// New specs, merged with what others have changed in the meantime; see <doc:0001-three-way-merge>.
package struct Replacement {
    /// Which changes of others a file overwrites.
    package enum Force {
        case nothing
        /// Those in fields that the file changes too.
        case conflicts
        /// All of them; the cluster need not exist.
        case everything
    }

    /// What happens to one object.
    package struct Outcome {
        package enum Action {
            case create
            case replace
            case nothing
        }

        package let reference: String
        package let action: Action
        /// The difference between the current spec and the new one.
        package let difference: [String]
        /// The fields in which the new spec differs from the author's version, one line each.
        package let kept: [String]
    }

    private let clusterName: String
    private let repository: ClusterRepository
    private var command: String?
    private var objects: [APIObject] = []
    private var specs: [ObjectChanges.Write] = []
    private var records: [ObjectChanges.Write] = []
    package private(set) var outcomes: [Outcome] = []

    /// The specs after the merge, which the caller has to check.
    package var merged: Declaration { Declaration(clusterName: clusterName, objects: objects) }

    /// Plans to apply files, which create missing groups and credentials.
    ///
    /// - Throws: ``CommandFailure`` with every conflict.
    package init(
        applying files: Declaration,
        by author: String,
        force: Force,
        in repository: ClusterRepository
    ) async throws {
        let repository = try await repository.pinned(files.clusterName)
        clusterName = files.clusterName
        self.repository = repository
        let source = files.source ?? "FILE"
        let option = force == .everything ? " --force" : force == .conflicts ? " --force-conflicts" : ""
        command = "kopslite replace -f \(source)\(option)"
        var conflicts: [String] = []
        for stated in files.all {
            let key = try files.key(of: stated)
            let found = try await repository.store.read(key)
            let stored = found.flatMap(Self.document)
            let ranged = try await DefaultRange.completing(stated, over: stored, in: repository)
            let object = try KopsConventions.keeping(in: ranged, from: stored)
            let record = try await AppliedRecord(of: key, in: repository.store)
            if force != .everything {
                if found == nil, case .cluster = object { throw files.missingCluster(in: repository.store) }
                if let found, Self.document(in: found) == nil { throw unusable(key, overwrittenBy: source) }
                if record.isDamaged { throw unusable(record.key, overwrittenBy: source) }
            }
            if found == nil, record.hasFiles, !record.isDeleted(by: author) {
                conflicts.append("\(object.reference): they deleted it")
            }
            let version = files.versions[object.reference].flatMap { $0.isEmpty ? nil : $0 }
            if let version, let found, force != .everything { try refuse(object, madeFrom: version, unlessOver: found) }
            let base = force == .everything || version != nil ? nil : record.base(for: author)
            let merge = try add(object, from: base.map { AddedFields.aligning($0, with: stored) }, over: found, at: key)
            let foreign = merge.conflicts.filter { !record.isOwn($0, of: author) }
            conflicts += foreign.map { "\(object.reference): \($0.line)" }
            let kept = FieldChange.between(object.document, and: merge.merged)
            records.append(try record.change(to: object.document, by: author, keeping: kept))
        }
        guard conflicts.isEmpty || force != .nothing else {
            throw refusal(
                of: conflicts,
                since: "the file was last applied",
                remedy: "to keep theirs, change the file; to overwrite only these: kopslite replace --force-conflicts"
                    + " -f \(source)"
            )
        }
        if outcomes.contains(where: { !$0.kept.isEmpty }) { try await refuseUnprovenSpecs() }
    }

    /// Plans to write an object that was read from the store and changed.
    ///
    /// - Throws: ``CommandFailure`` with every conflict.
    package init(
        changing original: APIObject,
        to changed: APIObject,
        by author: String,
        in repository: ClusterRepository
    ) async throws {
        let repository = try await repository.pinned(original.clusterName ?? "")
        clusterName = original.clusterName ?? ""
        self.repository = repository
        try changed.refuse(unlessNamedLike: original)
        let ranged = try await DefaultRange.completing(changed, over: original.document, in: repository)
        let kept = try KopsConventions.keeping(in: ranged, from: original.document)
        let declaration = Declaration(clusterName: clusterName, objects: [kept])
        let key = try declaration.key(of: changed)
        guard let found = try await repository.store.read(key) else {
            throw CommandFailure("somebody else has deleted \(original.reference); nothing was written")
        }
        guard Self.document(in: found) != nil else { throw unusable(key, overwrittenBy: "FILE") }
        let merge = try add(declaration.all[0], from: original.document, over: found, at: key)
        let conflicts = merge.conflicts.map { "\(original.reference): \($0.line)" }
        guard conflicts.isEmpty else {
            throw refusal(of: conflicts, since: "it was read", remedy: "use their values, or start again")
        }
        try await refuseUnprovenSpecs()
        records = try await AppliedRecords(in: repository).records(ofEdits: specs, by: author)
    }

    /// The declared groups that files with a whole cluster lack; they stay.
    package func unmentionedGroups() async throws -> [String] {
        let named = Set(merged.groups.map(\.metadata.name))
        // Files that only add groups do not claim to be complete.
        guard merged.cluster != nil, outcomes.count(where: { $0.action != .create }) > 1 else { return [] }
        return try await repository.groups(of: clusterName).map(\.metadata.name).filter { !named.contains($0) }
    }

    /// Writes all objects or none, and only over the versions that were merged.
    ///
    /// Records come last: one that is behind causes a conflict at worst, but one that is ahead would drop the change.
    package func apply() async throws {
        let changes = ObjectChanges(specs + records, finishedBy: command)
        try await repository.writingMany { try await changes.apply(in: repository.store) }
    }

    /// Adds an object, and returns its merge; without a base, or over a damaged spec, it is taken as it is.
    private mutating func add(
        _ object: APIObject,
        from base: JSONValue?,
        over found: StoredObject?,
        at key: StoreKey
    ) throws -> ThreeWayMerge {
        let ours = object.document
        let theirs = found.flatMap(Self.document)
        let merge = ThreeWayMerge(base: base ?? theirs ?? ours, ours: ours, theirs: theirs ?? ours)
        let result = try APIObject(tolerating: merge.merged)
        let bytes = try result.document.encoded()
        objects.append(result)
        specs.append(ObjectChanges.Write(key: key, before: found, after: bytes))
        outcomes.append(
            Outcome(
                reference: object.reference,
                action: found == nil ? .create : found?.bytes == bytes ? .nothing : .replace,
                difference: found != nil && theirs == nil
                    ? ["! the stored spec is damaged or forged, so what others have changed in it is lost"]
                    : FieldChange.between(theirs ?? result.document, and: result.document).flatMap(\.change.lines),
                kept: FieldChange.between(ours, and: result.document).map {
                    "\($0.path): theirs is \(FieldChange.text($0.new, at: $0.path)), yours is"
                        + " \(FieldChange.text($0.old, at: $0.path))"
                }
            )
        )
        return merge
    }

    /// A file with a `resourceVersion` replaces that state alone; to write it a second time changes nothing.
    ///
    /// An object that does not exist may be a renamed copy; if somebody has deleted it, its record says so.
    private func refuse(_ object: APIObject, madeFrom version: String, unlessOver found: StoredObject) throws {
        let current = Self.document(in: found).flatMap { try? APIObject(tolerating: $0) }
        guard current?.resourceVersion != version, current?.document != object.document else { return }
        throw CommandFailure(
            "\(object.reference) has been changed since the file was made from it; nothing was written",
            remedy: "get it again and repeat your change, or remove metadata.resourceVersion from the file"
        )
    }

    /// `nil` if the spec is damaged or forged.
    private static func document(in spec: StoredObject) -> JSONValue? {
        try? APIObject(tolerating: JSONValue(parsing: spec.bytes)).document
    }

    /// What is kept from the store passes for the author's own, so it has to be authentic and not an old copy.
    private func refuseUnprovenSpecs() async throws {
        // Without the keyring, specs are read unchecked.
        _ = try await repository.authenticated.keys.required(for: clusterName)
        var read: [String: StoredObject] = [:]
        for spec in specs { read[spec.key.parts.dropFirst().joined(separator: "/")] = spec.before }
        let check = ReplayCheck(UpdateCommands(clusterName: clusterName), specs: read, in: repository)
        if let failure = try await check.failure() { throw failure }
    }

    private func refusal(of conflicts: [String], since: String, remedy: String) -> CommandFailure {
        CommandFailure(
            reasons: ["your changes conflict with others that were made since \(since); nothing was written"],
            details: conflicts.map { "  \($0)" } + [remedy]
        )
    }

    private func unusable(_ key: StoreKey, overwrittenBy source: String) -> CommandFailure {
        CommandFailure(
            "\(repository.store.url)/\(key) is damaged or forged, so others' changes cannot be told from yours",
            remedy: "check who can write to the store; to overwrite the specs with the file:"
                + " kopslite replace --force -f \(source)"
        )
    }
}

extension APIObject {
    /// Throws if a change has made this another object.
    package func refuse(unlessNamedLike original: APIObject) throws {
        guard reference != original.reference || clusterName != original.clusterName else { return }
        throw CommandFailure(
            "the kind, name and cluster of \(original.reference) cannot be changed",
            remedy: "leave them as they were"
        )
    }
}
