// SPDX-License-Identifier: Apache-2.0
import Core
import NodeProtocols
import SystemPackage

/// Chooses the binary of the declared release that a unit runs, if there is one.
///
/// The installed binary may change at any time, such as by a package upgrade; the unit's copy is the last one that was
/// accepted.
extension EtcdService {
    /// A binary as it was found.
    struct Program {
        var path: FilePath
        var digest: String
    }

    /// Throws if the installed etcd is not the declared release, even while etcd runs from an earlier copy.
    ///
    /// - Throws: ``Failure`` `etcd-binary-missing`, `etcd-version-differs` (waiting), `etcd-version-unknown`
    ///   (transient).
    public func checkInstalled() async throws {
        guard let digest = try await digest(of: program) else { throw unit.missing(program) }
        try await unit.requireRelease(of: program, digest: digest, programs)
    }

    /// Throws if no binary of the declared release can be started.
    ///
    /// - Throws: ``Failure`` as ``checkInstalled()``.
    public func checkStart() async throws { _ = try await requireStartable() }

    func requireStartable() async throws -> Program {
        if let found = try await startable() { return found }
        try await checkInstalled()
        // The installed binary was corrected in the meantime.
        return Program(path: program, digest: try await node.sha256(of: program))
    }

    /// The first binary of the declared release: the installed one, or the unit's earlier copy.
    func startable() async throws -> Program? {
        for path in [program, unit.binary] {
            guard let digest = try await digest(of: path) else { continue }
            let release: String
            // A broken installation must not keep the copy from starting; ``checkInstalled()`` reports it.
            do { release = try await programs.release(of: path, digest: digest) } catch { continue }
            if release == unit.version { return Program(path: path, digest: digest) }
        }
        return nil
    }

    func digest(of path: FilePath) async throws -> String? {
        guard try await node.status(of: path) != nil else { return nil }
        return try await node.sha256(of: path)
    }
}
