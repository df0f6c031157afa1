// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core

extension AssetResolver {
    /// Finds files in the repository, or else where they come from.
    ///
    /// - Parameters:
    ///   - requests: The files.
    ///   - isSealed: Whether other projects' sites must not be used.
    ///   - installed: Finds an agent that came with the CLI.
    /// - Returns: The files by name.
    /// - Throws: ``Failure`` `asset-unknown`, which names all that are missing.
    package func resolve(
        _ requests: [Request],
        isSealed: Bool = false,
        installed: (Request) throws -> AssetLock.Entry? = { _ in nil }
    ) async throws -> [String: AssetLock.Entry] {
        var entries: [String: AssetLock.Entry] = [:]
        var missing: [Request] = []
        for request in requests where entries[request.name] == nil && !missing.contains(request) {
            var entry = try await resolve(request)
            switch request.origin {
            case .project(let url, let digests) where entry == nil && !isSealed:
                let sha256 = try? await Self.digest(of: request.path, at: digests, http: http)
                entry = sha256.map { request.entry(sha256: $0, at: url) }
            case .installation where entry == nil: entry = try installed(request)
            default: break
            }
            if let entry { entries[request.name] = entry } else { missing.append(request) }
        }
        guard missing.isEmpty else {
            throw Failure(
                .permanent,
                code: "asset-unknown",
                "\(base) lacks these files, or their .sha256: \(missing.map(\.path).sorted().joined(separator: ", "))",
                hint: Set(missing.map(\.remedy)).sorted().joined(separator: "; ")
            )
        }
        return entries
    }
}

extension AssetResolver.Request {
    /// The file as found outside the repository.
    package func entry(sha256: String, size: Int64? = nil, at source: String) -> AssetLock.Entry {
        AssetLock.Entry(name: name, sha256: sha256, size: size, path: path, sources: [source], roles: [])
    }

    fileprivate var remedy: String {
        switch origin {
        case .project(let url, _): "copy \(url) there, which could not be used directly"
        case .installation: "install nodeup and protokube next to this program"
        case nil where name == "etcd": "choose etcd 3.5.10 or later, whose official archives will do"
        case nil:
            "check --kubernetes-version and --file-repository, which must have the layout of the official release site"
        }
    }
}
