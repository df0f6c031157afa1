// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeProtocols
import SystemPackage

/// Declared mode and ownership; accounts are given by name or number, since an earlier task may create them.
public struct Attributes: Sendable, Equatable {
    /// Permission bits; `nil` keeps the present ones, or the default for something new.
    public var mode: UInt16?
    /// A user's name or number; `nil` keeps the present owner, or root for something new.
    public var owner: String?
    /// A group's name or number; `nil` keeps the present group, or root for something new.
    public var group: String?

    /// Creates attributes.
    public init(mode: UInt16? = nil, owner: String? = nil, group: String? = nil) {
        self.mode = mode
        self.owner = owner
        self.group = group
    }

    /// The fields of the changes that ``FoundAttributes`` gives; all others concern contents.
    static let fields: Set = ["mode", "owner", "group"]

    /// The accounts, so that the tasks that create them come first.
    var uses: [Claims.Claim] {
        (owner.map { [.name("user:\($0)")] } ?? []) + (group.map { [.name("group:\($0)")] } ?? [])
    }

    /// The changes shown for something new.
    func changes(defaultMode: UInt16) -> [Change] {
        [Change("mode", to: .text((mode ?? defaultMode).octal))]
            + (owner.map { [Change("owner", to: .text($0))] } ?? [])
            + (group.map { [Change("group", to: .text($0))] } ?? [])
    }

    /// Resolves names to numbers.
    ///
    /// - Throws: ``Failure`` `user-unknown` or `group-unknown`.
    func resolved(for path: FilePath, on node: any NodeReader) async throws -> FileAttributes {
        var result = FileAttributes(mode: mode)
        if let owner {
            guard let uid = try await Self.uid(owner, on: node) else { throw Self.unknown("user", owner, path) }
            result.uid = uid
        }
        if let group {
            guard let gid = try await Self.gid(group, on: node) else { throw Self.unknown("group", group, path) }
            result.gid = gid
        }
        return result
    }

    /// A name takes precedence over a number, as in chown(1): some sites name their accounts with digits.
    static func uid(_ name: String, on node: any NodeReader) async throws -> UInt32? {
        try await node.user(named: name)?.uid ?? UInt32(name)
    }

    static func gid(_ name: String, on node: any NodeReader) async throws -> UInt32? {
        try await node.group(named: name)?.gid ?? UInt32(name)
    }

    private static func unknown(_ kind: String, _ name: String, _ path: FilePath) -> Failure {
        Failure(
            .permanent,
            code: "\(kind)-unknown",
            "cannot set the \(kind) of \(path) to \(name): no such \(kind)",
            hint: "declare a \(kind) task named \(name), or use a number"
        )
    }
}

/// The mode and ownership found, with the present numbers of the declared names.
public struct FoundAttributes: Sendable, Equatable {
    var mode: UInt16
    var uid: UInt32
    var gid: UInt32
    var wantedUID: UInt32?
    var wantedGID: UInt32?

    init(_ status: FileStatus, wanted: Attributes, on node: any NodeReader) async throws {
        mode = status.mode
        uid = status.uid
        gid = status.gid
        if let owner = wanted.owner { wantedUID = try await Attributes.uid(owner, on: node) }
        if let group = wanted.group { wantedGID = try await Attributes.gid(group, on: node) }
    }

    /// Throws if a set-ID bit that an ordinary user may have set would pass to another account without being declared.
    func refuseNewPrivileges(by wanted: Attributes, for path: FilePath) throws {
        let changesUser = mode & 0o4000 != 0 && wanted.owner != nil && wantedUID != uid
        let changesGroup = mode & 0o2000 != 0 && wanted.group != nil && wantedGID != gid
        guard wanted.mode == nil, uid != 0, changesUser || changesGroup else { return }
        throw Failure(
            .permanent,
            code: "set-id-file",
            "cannot change the ownership of \(path): with mode \(mode.octal) it would run with other privileges",
            hint: "declare its mode, with or without the set-user-ID and set-group-ID bits"
        )
    }

    /// The differences from what is declared; a name without an account counts as one.
    func changes(to wanted: Attributes) -> [Change] {
        var changes: [Change] = []
        if let new = wanted.mode, new != mode {
            changes.append(Change("mode", from: .text(mode.octal), to: .text(new.octal)))
        }
        if let owner = wanted.owner, wantedUID != uid {
            changes.append(Change("owner", from: .text("\(uid)"), to: .text(owner)))
        }
        if let group = wanted.group, wantedGID != gid {
            changes.append(Change("group", from: .text("\(gid)"), to: .text(group)))
        }
        return changes
    }
}

/// Sets mode and ownership of an existing object.
public struct AttributesStep: Sendable, Equatable {
    var attributes: Attributes
    var changes: [Change]

    /// `nil` if nothing differs.
    init?(from found: FoundAttributes, to wanted: Attributes) {
        changes = found.changes(to: wanted)
        attributes = wanted
        if changes.isEmpty { return nil }
    }

    var change: Change { changes.first ?? Change("mode") }

    func apply(to path: FilePath, on node: any NodeWriter) async throws {
        try await node.setAttributes(attributes.resolved(for: path, on: node), of: path)
    }
}

extension UInt16 {
    /// Four octal digits, such as `0644`.
    var octal: String {
        let digits = String(self, radix: 8)
        return String(repeating: "0", count: Swift.max(0, 4 - digits.count)) + digits
    }
}

extension NodeWriter {
    /// Creates the parent directory if it does not exist.
    func makeParent(of path: FilePath) async throws {
        let parent = path.parent
        if try await status(of: parent) == nil { try await makeDirectory(parent, attributes: FileAttributes()) }
    }

    /// Writes a file of this program's, without declared mode and owner; an existing one keeps its own, and a link is
    /// replaced, since what it leads to is somebody else's.
    func writeOwn(_ text: String, to path: FilePath) async throws { try await writeOwn([UInt8](text.utf8), to: path) }

    func writeOwn(_ bytes: [UInt8], to path: FilePath) async throws {
        try await makeParent(of: path)
        let isThere = try await status(of: path)?.kind == .regular
        let attributes = isThere ? FileAttributes() : FileAttributes(mode: 0o644, uid: 0, gid: 0)
        try await write(bytes, to: path, attributes: attributes)
    }
}

extension NodeReader {
    /// Throws if a file does not have the declared digest.
    func verify(_ source: FilePath, sha256 wanted: String, for purpose: String) async throws {
        guard let digest = try await sourceSHA256(of: source) else {
            throw Failure(
                .permanent,
                code: "source-missing",
                "cannot \(purpose) from \(source): no such file",
                hint: "put the file there, or correct the path in source"
            )
        }
        guard digest == wanted else {
            throw Failure(
                .permanent,
                code: "digest-mismatch",
                "cannot \(purpose) from \(source): its SHA-256 is \(digest), not \(wanted)",
                hint: "fetch the file again, or correct the digest"
            )
        }
    }
}

extension DeclaredTask {
    /// The conflict with an object of another type, which is neither replaced nor removed.
    ///
    /// `wanted` is what the task is about, with its article.
    func typeConflict(_ code: String, at path: FilePath, _ kind: FileStatus.Kind, not wanted: String) -> Failure {
        guard ensure == .absent else { return conflict(code, "\(path) is \(kind.noun), but \(wanted) is declared") }
        return conflict(
            code,
            "\(path) is \(kind.noun), not \(wanted), so it was not removed",
            hint: "remove it by hand if it is not needed, or correct the path"
        )
    }
}

/// A conflict that only a person can resolve.
func conflict(
    _ code: String,
    _ message: String,
    hint: String = "move it out of the way, or declare another path"
) -> Failure {
    Failure(.permanent, code: code, message, hint: hint)
}

extension Attributes {
    /// The permissions and ownership of the file that a link leads to; `nil` if there is none, or everybody may read it.
    init?(ofPrivateFileBehind link: FilePath, on node: any NodeReader) async throws {
        guard let file = try await node.status(of: node.destination(of: link)), file.kind == .regular,
            !ContentSummary.isPublic(file.mode)
        else { return nil }
        self.init(mode: file.mode & 0o770, owner: "\(file.uid)", group: "\(file.gid)")
    }

    /// Takes what is not declared from other attributes, unless a mode is declared.
    func completed(by other: Attributes?) -> Attributes {
        guard let other, mode == nil else { return self }
        return Attributes(mode: other.mode, owner: owner ?? other.owner, group: group ?? other.group)
    }

    init(_ fields: Fields) throws {
        self.init(
            mode: try fields.mode("mode"),
            owner: try fields.accountName("owner"),
            group: try fields.accountName("group")
        )
    }
}
