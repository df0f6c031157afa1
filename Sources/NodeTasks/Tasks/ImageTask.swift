// SPDX-License-Identifier: Apache-2.0
public import Convergence
import Core
import FoundationEssentials
public import NodeProtocols
public import SystemPackage

/// A container image from a docker-archive, imported once.
///
/// - Shape: `image` {`source`, `sha256`, `runtime` (`docker` or `containerd`), `ensure`}.
/// - The imported identifiers are recorded in `/var/lib/kopslite/images/<runtime>/<sha256>.json`; the record is valid
///   while the runtime still lists all of them. Without a record nothing is removed when the image is declared absent.
/// - containerd also lists an image under its ID. That entry is removed with the image's last name.
public struct ImageTask: DeclaredTask {
    /// The recorded identifiers, and those the runtime no longer has.
    public struct Found: Sendable, Equatable {
        var identifiers: [String]
        var missing: [String]
        var isPinned = false
    }

    /// The record of an import.
    struct Note: Codable {
        var runtime: String
        var identifiers: [String]
        /// Absent unless they were pinned.
        var pinned: Bool?
    }

    /// Effects on a runtime's images.
    public enum Step: PlannedStep {
        case load(String, bringingBack: Int?)
        case remove([String])

        /// The first line in a plan.
        public var change: Change {
            switch self {
            case .load(let digest, let missing):
                Change(
                    "image",
                    from: missing.map { .text("\($0) of its images missing") },
                    to: .text("sha256:\(digest.prefix(12))")
                )
            case .remove(let identifiers): Change("image", from: .text(identifiers.joined(separator: ",")))
            }
        }
    }

    /// The name of this kind in a tasks file.
    public static let kind = "image"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// The archive.
    public let source: FilePath
    let sha256: String
    let runtime: String
    /// Whether it should exist.
    public let ensure: Ensure
    /// Whether kubelet must not remove it as unused.
    package var isPinned = false
    /// A name that containerd gives it besides the archive's.
    package var alias: String?
    /// The images of one lane are imported one at a time, in their order.
    public package(set) var lane: String?

    /// Declares an image.
    public init(
        _ source: FilePath,
        sha256: String,
        runtime: String,
        ensure: Ensure = .present,
        id: TaskID? = nil,
        after: [TaskID] = []
    ) {
        self.id = id ?? Self.defaultID(source.string)
        self.after = after
        self.source = source
        self.sha256 = sha256
        self.runtime = runtime
        self.ensure = ensure
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "source", "sha256", "runtime")
        let runtime = try fields.name("runtime")
        guard ["docker", "containerd"].contains(runtime) else {
            throw fields.refuse("runtime", "\"\(runtime)\" is neither docker nor containerd")
        }
        self.init(
            try fields.path("source"),
            sha256: try fields.digest("sha256"),
            runtime: runtime,
            ensure: try fields.ensure()
        )
    }

    /// The fields that identify the object for removal.
    public var naming: [String: String]? { ["source": source.string, "sha256": sha256, "runtime": runtime] }
    /// The objects it manages and uses.
    public var claims: Claims {
        let image: Claims.Claim = .name("image:\(runtime):\(sha256)")
        let unit: Claims.Claim = .name("unit:\(runtime).service")
        guard ensure == .present else { return Claims(owns: [image], uses: [unit], clears: [note]) }
        return Claims(owns: [image], uses: [.path(source), unit])
    }

    private var note: FilePath { FilePath("/var/lib/kopslite/images").appending(runtime).appending("\(sha256).json") }

    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> Found? {
        guard let text = try await node.text(behind: note),
            let note = try? JSONDecoder().decode(Note.self, from: Data(text.utf8)),
            note.runtime == runtime, !note.identifiers.isEmpty
        else { return nil }
        let present = try await node.images(in: runtime)
        let missing = note.identifiers.filter { !present.contains($0) }
        return Found(identifiers: note.identifiers, missing: missing, isPinned: note.pinned == true)
    }

    /// The names under which the archive's images have been imported.
    package func identifiers(on node: any NodeReader) async throws -> [String] {
        try await find(on: node)?.identifiers ?? []
    }

    /// Whether an import has ended; the runtime is not asked.
    package func isRecorded(on node: any NodeReader) async throws -> Bool { try await node.status(of: note) != nil }

    /// Whether the runtime no longer has an image that was imported.
    package func isLost(on node: any NodeReader) async throws -> Bool {
        try await find(on: node)?.missing.isEmpty == false
    }

    /// Plans the steps from the current state to the declared one.
    public func plan(from found: Found?) throws -> [Step] {
        guard ensure == .present else { return found.map { [.remove($0.identifiers)] } ?? [] }
        guard let found, found.isPinned || !isPinned, alias.map(found.identifiers.contains) != false else {
            return [.load(sha256, bringingBack: nil)]
        }
        return found.missing.isEmpty ? [] : [.load(sha256, bringingBack: found.missing.count)]
    }

    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .load:
            try await node.verify(source, sha256: sha256, for: "import an image into \(runtime)")
            var identifiers = try await node.importImage(source, into: runtime)
            guard !identifiers.isEmpty else {
                throw conflict(
                    "image-empty",
                    "cannot import \(source) into \(runtime): the archive contains no image",
                    hint: "use an archive written by `docker save`"
                )
            }
            if let alias, !identifiers.contains(alias) {
                try await node.tagImage(identifiers[0], as: alias, in: runtime)
                identifiers.append(alias)
            }
            for identifier in identifiers where isPinned { try await node.pinImage(identifier, in: runtime) }
            let record = Note(runtime: runtime, identifiers: identifiers.sorted(), pinned: isPinned ? true : nil)
            let data = try JSONEncoder.sorted().encode(record)
            try await node.writeOwn(String(decoding: data, as: UTF8.self) + "\n", to: note)
        case .remove(let identifiers):
            let present = try await node.images(in: runtime)
            for identifier in identifiers where present.contains(identifier) {
                try await node.removeImage(identifier, from: runtime)
            }
            try await node.remove(note)
        }
    }
}
