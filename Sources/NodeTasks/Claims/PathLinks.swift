// SPDX-License-Identifier: Apache-2.0
import Core
import NodeProtocols
import SystemPackage

/// Resolves symbolic links in claimed paths, such as `/var/run` to `/run`, so that two spellings count as one path.
struct PathLinks: Sendable {
    /// The real directory for each directory reached through a link.
    private var directories: [ByteString: FilePath] = [:]
    /// The real path for each mount point that is itself a link.
    private var mountPoints: [ByteString: FilePath] = [:]

    /// Whether no path leads through a link.
    var isEmpty: Bool { directories.isEmpty && mountPoints.isEmpty }

    /// Resolves the directory of each path, and throws if a link cannot be read, since the order may depend on it.
    init(in claims: [Claims], on node: any NodeReader) async throws {
        var seen: Set<ByteString> = []
        for path in claims.lazy.flatMap(\.allPaths) {
            let directory = path.parent
            let name = ByteString(directory)
            guard seen.insert(name).inserted else { continue }
            try Task.checkCancellation()
            if let real = try await Self.resolve(directory, on: node), real != directory { directories[name] = real }
        }
        for path in claims.lazy.flatMap({ $0.carries + $0.vacates }) {
            if let real = try await Self.resolve(path, on: node), real != path { mountPoints[ByteString(path)] = real }
        }
    }

    /// A path that nobody can use is left to its own task, so that it holds up no other.
    private static func resolve(_ path: FilePath, on node: any NodeReader) async throws -> FilePath? {
        do {
            return try await node.resolveIfPossible(path)
        } catch let failure as Failure where ["permission-denied", "filesystem-gone"].contains(failure.code) {
            return nil
        }
    }

    /// The path without links in its directory; `nil` if there are none.
    func real(_ path: FilePath) -> FilePath? {
        guard let directory = directories[ByteString(path.parent)], let name = path.lastComponent
        else {
            return nil
        }
        return directory.appending(name)
    }

    /// The claims with each path in both spellings.
    func both(_ claims: Claims) -> Claims {
        guard !isEmpty else { return claims }
        return Claims(
            owns: claims.owns + claims.owns.compactMap(real),
            carries: claims.carries + claims.carries.compactMap(realMountPoint),
            uses: claims.uses + claims.uses.compactMap(real),
            reactsTo: claims.reactsTo + claims.reactsTo.compactMap(real),
            clears: claims.clears + claims.clears.compactMap(real),
            vacates: claims.vacates + claims.vacates.compactMap(realMountPoint),
            aliases: claims.aliases
        )
    }

    private func realMountPoint(_ path: FilePath) -> FilePath? { mountPoints[ByteString(path)] ?? real(path) }

    private func real(_ claim: Claims.Claim) -> Claims.Claim? {
        switch claim {
        case .path(let path): real(path).map { .path($0) }
        case .part(let path, let name): real(path).map { .part(of: $0, name) }
        case .name: nil
        }
    }
}

extension Claims {
    fileprivate var allPaths: [FilePath] { ownedPaths + carries + usedPaths + reactsTo + clears + vacates }
}
