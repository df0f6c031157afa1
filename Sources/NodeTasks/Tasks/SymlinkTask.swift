// SPDX-License-Identifier: Apache-2.0
public import Convergence
public import NodeProtocols
public import SystemPackage

/// A symbolic link.
///
/// - Shape: `symlink` {`path`, `target`, `ensure`}. The target may be relative. Anything other than a link at the path
///   is a conflict, since it may be needed.
public struct SymlinkTask: DeclaredTask {
    /// The current state.
    public struct Found: Sendable, Equatable {
        var kind: FileStatus.Kind
        var target: ByteString?
    }

    /// Effects on a link.
    public enum Step: PlannedStep {
        case link(from: ByteString?, to: String)
        case remove(ByteString?)

        /// The first line in a plan.
        public var change: Change {
            switch self {
            case .link(let from, let to): Change("target", from: from, to: ByteString(to))
            case .remove(let from): Change("target", from: from ?? "unknown", to: nil)
            }
        }
    }

    /// The name of this kind in a tasks file.
    public static let kind = "symlink"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// Its path.
    public let path: FilePath
    let target: String
    /// Whether it should exist.
    public let ensure: Ensure
    /// Whether it takes the place of a regular file.
    var replacesFile = false

    /// Declares a link.
    public init(
        _ path: FilePath,
        target: String,
        ensure: Ensure = .present,
        id: TaskID? = nil,
        after: [TaskID] = []
    ) {
        self.id = id ?? Self.defaultID(path.string)
        self.after = after
        self.path = path
        self.target = target
        self.ensure = ensure
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "path", "target")
        let ensure = try fields.ensure()
        let target = ensure == .present ? try fields.word("target") : try fields.optionalWord("target") ?? ""
        self.init(try fields.path("path"), target: target, ensure: ensure)
        guard path != "/" else { throw fields.refuse("path", "must not be the root directory") }
    }

    /// The fields that identify the object for removal.
    public var naming: [String: String]? { ["path": path.string] }
    /// The objects it manages and uses.
    public var claims: Claims {
        ensure == .present ? Claims(owns: [.path(path)]) : Claims(clears: [path])
    }

    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> Found? {
        guard let status = try await node.status(of: path) else { return nil }
        return Found(kind: status.kind, target: try await node.target(of: path))
    }

    /// Plans the steps from the current state to the declared one.
    public func plan(from found: Found?) throws -> [Step] {
        if let found, found.kind != .symlink, found.kind != .regular || !replacesFile {
            throw typeConflict("not-a-symlink", at: path, found.kind, not: "a symbolic link")
        }
        guard ensure == .present else { return found.map { [.remove($0.target)] } ?? [] }
        return found?.target == ByteString(target) ? [] : [.link(from: found?.target, to: target)]
    }

    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .link(_, let target):
            try await node.makeParent(of: path)
            try await node.link(path, to: target)
        case .remove: try await node.remove(path)
        }
    }
}
