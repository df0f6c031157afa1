// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import Core
import Foundation
package import StateStore

/// How one object looked in the file that each author last applied; see <doc:0001-three-way-merge>.
package struct AppliedRecord {
    private struct Entry: Codable {
        let author: String
        let document: JSONValue
        /// The values that the author has since given to fields without a file, by path.
        var edits: [String: String]?
    }

    /// A store authenticates only JSON objects.
    private struct Content: Codable {
        /// Newest first.
        var files: [Entry] = []
    }

    package let key: StoreKey
    private let stored: StoredObject?
    /// `nil` if the object is damaged or forged.
    private let content: Content?

    /// CI jobs tend to have a new host name each time.
    private static let authorLimit = 16

    package init(of spec: StoreKey, in store: any StateStore) async throws {
        let key = try ClusterLayout(clusterName: spec.parts[0]).applied(to: spec)
        let stored = try await store.read(key)
        try StoredFormat.check(stored?.bytes ?? [], of: key)
        self.key = key
        self.stored = stored
        content = if let stored { try? JSONDecoder().decode(Content.self, from: Data(stored.bytes)) } else { Content() }
    }

    package var isDamaged: Bool { content == nil }
    private var files: [Entry] { content?.files ?? [] }

    /// Stands for the file of an author who has deleted the object.
    static let deletion = JSONValue.object([:])

    /// Whether anybody has applied or deleted the object.
    package var hasFiles: Bool { !files.isEmpty }

    /// Whether its last entry is a deletion.
    var endsWithDeletion: Bool { files.first?.document == Self.deletion }

    /// The stamp of the record if its last entry is a deletion.
    package var deletionStamp: Int? { endsWithDeletion ? stored?.stamp : nil }

    package func isDeleted(by author: String) -> Bool {
        files.contains { $0.author == author && $0.document == Self.deletion }
    }

    /// What the author last applied, or else what anybody did.
    package func base(for author: String) -> JSONValue? {
        let applied = files.filter { $0.document != Self.deletion }
        return (applied.first { $0.author == author } ?? applied.first)?.document
    }

    /// Whether the stored value in a conflict is one that the author has set, and so not somebody else's.
    package func isOwn(_ conflict: ThreeWayMerge.Conflict, of author: String) -> Bool {
        edits(of: author)[conflict.path.description] == FieldChange.text(conflict.theirs)
    }

    private func edits(of author: String) -> [String: String] { files.first { $0.author == author }?.edits ?? [:] }

    /// Notes what an author changes without a file; `nil` if they have applied none.
    package func change(from before: JSONValue, to after: JSONValue, by author: String) throws -> ObjectChanges.Write? {
        let changes = FieldChange.between(before, and: after)
        guard !changes.isEmpty, var next = content, let index = next.files.firstIndex(where: { $0.author == author })
        else { return nil }
        var values = edits(of: author)
        let foreign = FieldChange.between(next.files[index].document, and: before)
            .filter { values[$0.path.description] != FieldChange.text($0.new) }.map(\.path.description)
        for change in changes {
            let path = change.path.description
            // A list or a text of several lines may still hold what somebody else has added.
            let hasParts = change.new?.array != nil || change.new?.string?.contains("\n") == true
            values[path] = hasParts && foreign.contains(path) ? nil : FieldChange.text(change.new)
        }
        next.files[index].edits = values
        return try writing(next)
    }

    /// Notes what an author applies; of their edits, only those that the file has left in force remain.
    package func change(
        to document: JSONValue,
        by author: String,
        keeping kept: [FieldChange] = []
    ) throws -> ObjectChanges.Write {
        let paths = Set(kept.map(\.path.description))
        let remaining = edits(of: author).filter { paths.contains($0.key) }
        let own = [Entry(author: author, document: document, edits: remaining.isEmpty ? nil : remaining)]
        // An earlier deletion says nothing about who has deleted the object this time.
        let others = files.filter { $0.author != author && $0.document != Self.deletion }
        return try writing(Content(files: Array((own + others).prefix(Self.authorLimit))))
    }

    private func writing(_ content: Content) throws -> ObjectChanges.Write {
        var next = content
        while next.files.count > 1, try encodeForStore(next).count > StoredObject.sizeLimit / 2 {
            next.files.removeLast()
        }
        return ObjectChanges.Write(key: key, before: stored, after: try encodeForStore(next))
    }
}

/// Keeps the records of applied files in step with the changes that commands make.
package struct AppliedRecords {
    private let repository: ClusterRepository

    package init(in repository: ClusterRepository) { self.repository = repository }

    /// The records to write after changes of specs, so that these do not conflict with their own author's next file.
    package func records(ofEdits specs: [ObjectChanges.Write], by author: String) async throws -> [ObjectChanges.Write]
    {
        var records: [ObjectChanges.Write] = []
        for spec in specs {
            guard let before = spec.before?.bytes, let after = spec.after else { continue }
            let (old, new) = (try JSONValue(parsing: before), try JSONValue(parsing: after))
            let record = try await AppliedRecord(of: spec.key, in: repository.store)
            if let change = try record.change(from: old, to: new, by: author) { records.append(change) }
        }
        return records
    }

    /// Lets only whoever has deleted instance groups declare them again; the files of other authors are refused.
    ///
    /// A group that was never applied is noted too, since somebody may have exported it.
    package func noteDeletion(ofGroups groups: [String], of cluster: String, by author: String) async throws {
        for group in groups {
            let record = try await AppliedRecord(
                of: ClusterLayout(clusterName: cluster).instanceGroup(group),
                in: repository.store
            )
            try await ObjectChanges([record.change(to: AppliedRecord.deletion, by: author)]).apply(in: repository.store)
        }
    }
}
