// SPDX-License-Identifier: Apache-2.0
public import Convergence
import Core
import NodeAPI
public import NodeProtocols
public import SystemPackage

/// A regular file with declared contents.
///
/// - Shape: `file` {`path`, `contents` or `source` and `sha256`, `mode` (`0644` for a new one), `owner`, `group`,
///   `secret`, `ensure`}.
/// - An existing file keeps everything that is not declared, including its access control list and extended attributes.
/// - A symbolic link at the path is replaced, by a private file if it led to one; a directory is a conflict.
public struct FileTask: DeclaredTask {
    /// The source of the contents.
    public enum Content: Sendable, Equatable, CustomStringConvertible {
        case bytes([UInt8])
        /// A file on the machine, with its SHA-256.
        case file(FilePath, sha256: String)

        /// The size or path, never the contents.
        public var description: String {
            switch self {
            case .bytes(let bytes): "<\(bytes.count) bytes>"
            case .file(let path, _): path.string
            }
        }
    }

    /// The current state.
    public struct Found: Sendable, Equatable {
        var kind: FileStatus.Kind
        /// `nil` unless it is a regular file.
        var content: ContentSummary?
        var attributes: FoundAttributes
        /// The attributes of the private file that a link leads to.
        var inherited: Attributes?
    }

    /// Effects on a file.
    public enum Step: PlannedStep {
        case write(Content, Attributes, [Change])
        case setAttributes(AttributesStep)
        case remove

        /// The first line in a plan.
        public var change: Change { changes.first ?? Change("content") }
        /// All lines in a plan.
        public var changes: [Change] {
            switch self {
            case .write(_, _, let changes): changes
            case .setAttributes(let step): step.changes
            case .remove: [Change("file", from: .text("present"))]
            }
        }
    }

    /// The name of this kind in a tasks file.
    public static let kind = "file"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// Its path.
    public let path: FilePath
    let content: Content
    let attributes: Attributes
    let isSecret: Bool
    /// Whether it should exist.
    public let ensure: Ensure
    /// The declared digest, as 64 hex digits.
    public let sha256: String

    /// Declares a file.
    public init(
        _ path: FilePath,
        content: Content,
        attributes: Attributes = Attributes(),
        secret: Bool = false,
        ensure: Ensure = .present,
        id: TaskID? = nil,
        after: [TaskID] = []
    ) {
        self.id = id ?? Self.defaultID(path.string)
        self.after = after
        self.path = path
        self.content = content
        self.attributes = attributes
        self.isSecret = secret
        self.ensure = ensure
        switch content {
        case .bytes(let bytes): sha256 = bytes.sha256
        case .file(_, let digest): sha256 = digest
        }
    }

    /// Declares a file with a text.
    public init(
        _ path: FilePath,
        contents: String,
        mode: UInt16? = nil,
        owner: String? = nil,
        group: String? = nil,
        secret: Bool = false,
        id: TaskID? = nil,
        after: [TaskID] = []
    ) {
        self.init(
            path,
            content: .bytes([UInt8](contents.utf8)),
            attributes: Attributes(mode: mode, owner: owner, group: group),
            secret: secret,
            id: id,
            after: after
        )
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(
            decoder,
            "path",
            "contents",
            "source",
            "sha256",
            "mode",
            "owner",
            "group",
            "secret"
        )
        let ensure = try fields.ensure()
        self.init(
            try fields.path("path"),
            content: try Self.content(fields, ensure),
            attributes: try Attributes(fields),
            secret: try fields.optional("secret") ?? false,
            ensure: ensure
        )
        guard path != "/" else { throw fields.refuse("path", "must not be the root directory") }
    }

    private static func content(_ fields: Fields, _ ensure: Ensure) throws -> Content {
        switch (fields.has("contents"), fields.has("source")) {
        case (true, true): throw fields.refuse("source", "cannot be combined with contents")
        case (true, false):
            guard !fields.has("sha256") else { throw fields.refuse("sha256", "is only valid with source") }
            return .bytes([UInt8](try fields.value("contents", String.self).utf8))
        case (false, true): return .file(try fields.path("source"), sha256: try fields.digest("sha256"))
        case (false, false):
            guard ensure == .absent else { throw fields.refuse("contents", "missing, and so is source") }
            return .bytes([])
        }
    }

    /// The fields that identify the object for removal.
    public var naming: [String: String]? { ["path": path.string] }
    /// The objects it manages and uses.
    public var claims: Claims {
        guard ensure == .present else { return Claims(clears: [path]) }
        var uses = attributes.uses
        if case .file(let source, _) = content { uses.append(.path(source)) }
        return Claims(owns: [.path(path)], uses: uses)
    }

    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> Found? {
        guard let status = try await node.status(of: path) else { return nil }
        return Found(
            kind: status.kind,
            content: try await content(status, on: node),
            attributes: try await FoundAttributes(status, wanted: attributes, on: node),
            inherited: status.kind == .symlink ? try await Attributes(ofPrivateFileBehind: path, on: node) : nil
        )
    }

    /// The contents, unless the file is to be removed anyway.
    private func content(_ status: FileStatus, on node: any NodeReader) async throws -> ContentSummary? {
        guard status.kind == .regular, ensure == .present else { return nil }
        return try await node.content(of: path, status, wanted: sha256, mayShow: mayShow(status.mode))
    }

    /// The declared text; `nil` if it comes from another file.
    var text: String? {
        guard case .bytes(let bytes) = content else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// `nil` if it is to be absent, or comes from another file.
    package var declaredBytes: [UInt8]? {
        guard ensure == .present, case .bytes(let bytes) = content else { return nil }
        return bytes
    }

    private static let defaultMode: UInt16 = 0o644

    /// Whether a plan may show the declared contents, which requires that everybody may read them.
    ///
    /// An existing file keeps its mode unless another one is declared.
    private func mayShow(_ present: UInt16?) -> Bool {
        guard case .bytes = content, !isSecret else { return false }
        return ContentSummary.isPublic(attributes.mode ?? present ?? Self.defaultMode)
    }

    /// Plans the steps from the current state to the declared one.
    public func plan(from found: Found?) throws -> [Step] {
        if let found, found.kind != .regular, found.kind != .symlink {
            throw typeConflict("not-a-file", at: path, found.kind, not: "a regular file")
        }
        guard ensure == .present else { return found == nil ? [] : [.remove] }
        guard let found, let digest = found.content?.sha256 else {
            let attributes = attributes.completed(by: found?.inherited)
            let changes = attributes.changes(defaultMode: Self.defaultMode)
            return [.write(content, attributes, [contentChange(from: found)] + changes)]
        }
        try found.attributes.refuseNewPrivileges(by: attributes, for: path)
        let others = found.attributes.changes(to: attributes)
        if digest != sha256 {
            return [.write(content, attributes, [contentChange(from: found)] + others)]
        }
        return AttributesStep(from: found.attributes, to: attributes).map { [.setAttributes($0)] } ?? []
    }

    private func contentChange(from found: Found?) -> Change {
        let link: Change.Shown? = found?.content == nil ? found.map { .text($0.kind.rawValue) } : nil
        guard !isSecret else {
            return Change("content", from: link ?? (found == nil ? nil : .secret), to: .secret)
        }
        switch content {
        case .bytes(let bytes):
            let new = ContentSummary(bytes, mayShow: link == nil && mayShow(found?.attributes.mode))
            if let link { return Change("content", from: link, to: new.shown) }
            return Change("content", of: path, from: found?.content, to: new)
        case .file(let source, let sha256):
            let new = Change.Shown.text("sha256:\(sha256.prefix(12)) from \(source)")
            return Change("content", from: link ?? found?.content?.shown, to: new)
        }
    }

    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .write(let content, let attributes, _):
            let attributes = try await attributes.resolved(for: path, on: node)
            try await node.makeParent(of: path)
            switch content {
            case .bytes(let bytes): try await node.write(bytes, to: path, attributes: attributes)
            case .file(let source, let sha256):
                try await node.verify(source, sha256: sha256, for: "install \(path)")
                try await node.install(source, sha256: sha256, to: path, attributes: attributes)
            }
        case .setAttributes(let step): try await step.apply(to: path, on: node)
        case .remove: try await node.remove(path)
        }
    }
}
