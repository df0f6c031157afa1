// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeProtocols
import PKI
import SystemPackage

/// What tells an object from another one of the same name that somebody has put in its place.
struct Trace: Sendable, Equatable {
    /// The SHA-256 of whatever identifies it, as 64 hex digits.
    let digest: String
    /// What there is now, as a clause for people; without contents, which may be secret.
    let clause: String

    init(digest: String, _ clause: String) {
        self.digest = digest
        self.clause = clause
    }

    init(of identity: String, _ clause: String) { self.init(digest: identity.utf8.sha256, clause) }

    init(linkAt path: FilePath, to target: ByteString) {
        self.init(of: "link to \(target.escaped)", "\(path) is now a link to \(target)")
    }
}

/// A task whose object can be told from another one of the same name.
protocol TraceableTask: DeclaredTask {
    /// Reads what the object is now, using no other fields than those in ``DeclaredTask/naming``; `nil` if there is none.
    func trace(on node: any NodeReader) async throws -> Trace?
}

extension NodeReader {
    /// What is at a path, without following a link.
    func trace(of path: FilePath) async throws -> Trace? {
        guard let status = try await status(of: path) else { return nil }
        if status.kind == .regular {
            return Trace(digest: try await sha256(of: path), "\(path) is now a file with other contents")
        }
        guard let target = try await target(of: path) else {
            return Trace(of: status.kind.rawValue, "\(path) is now \(status.kind.noun)")
        }
        return Trace(linkAt: path, to: target)
    }

    /// What is mounted on a path.
    fileprivate func trace(ofMountOn path: FilePath) async throws -> Trace? {
        guard let mount = try await mounts(on: path, lookingInside: false).last else { return nil }
        return Trace(of: "\(mount.source) \(mount.root)", "\(mount.source) is now mounted on \(path)")
    }
}

extension FileTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(of: path) }
}

extension DirectoryTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(of: path) }
}

extension SymlinkTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(of: path) }
}

extension ArchiveTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(of: path) }
}

extension ServiceTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(of: path) }
}

extension SysctlTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(of: SysctlFiles.path(of: key)) }
}

extension MountTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(ofMountOn: path) }
}

extension BindMountTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? { try await node.trace(ofMountOn: path) }
}

extension CertificateTask: TraceableTask {
    /// The names in it, since `nodeup renew` replaces everything else.
    func trace(on node: any NodeReader) async throws -> Trace? {
        guard try await node.status(of: certificate)?.kind == .regular,
            let pem = try await node.text(behind: certificate),
            let facts = try? CertificateInspector.inspect(pem: pem)
        else { return try await node.trace(of: certificate) }
        let names = "CN=\(facts.commonName) signed by \(facts.issuer)"
        return Trace(of: names, "\(certificate) is now a certificate for \(names)")
    }
}

extension HostsBlockTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? {
        guard let block = try await find(on: node)?.block else { return nil }
        return Trace(of: block.map(\.escaped).joined(separator: "\n"), "the block has other entries now")
    }
}

extension UserTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? {
        try await node.user(named: name)?.uid.map { Trace(of: "\($0)", "the user has the uid \($0) now") }
    }
}

extension GroupTask: TraceableTask {
    func trace(on node: any NodeReader) async throws -> Trace? {
        try await node.group(named: name).map { Trace(of: "\($0.gid)", "the group has the gid \($0.gid) now") }
    }
}
