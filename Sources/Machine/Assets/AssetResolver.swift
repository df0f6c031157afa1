// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
package import HTTP
package import NodeAPI

/// Finds a release's files in a file repository, and pins their digests when a generation is created.
///
/// - Shape: the layout of the official release site, `<base>/v1.20.2/bin/linux/amd64/kubelet`, each file with a
///   `.sha256` next to it. If the repository has an `assets.lock.json`, that takes precedence.
package struct AssetResolver {
    /// The URL of the repository, without a trailing slash.
    package let base: String
    /// The URLs of repositories with the same files.
    let mirrors: [String]
    let http: any HTTPClient
    /// The architecture of the images that are looked for.
    package var architecture = Architecture.current
    /// The repository's lock file; empty if it has none.
    private var locked: [LockEntry] = []
    /// Whether the server has answered with 403, as S3 also does for a file that it lacks.
    private(set) var isForbidden = false
    /// The files of a signed lock, about which their projects' sites are not asked again.
    package var known: [AssetLock.Entry] = []
    /// The paths that the repository lacked when that lock was made; it is not asked about them either.
    private var lacking: Set<String> = []

    /// Reads the repository's lock file.
    ///
    /// - Throws: ``Failure`` `lock-damaged`, `repository-unavailable`.
    package init(base: String, mirrors: [String], http: any HTTPClient) async throws {
        (self.base, self.mirrors, self.http) = (Self.bare(base), mirrors.map(Self.bare), http)
        let response = try await get(AssetLock.objectName)
        isForbidden = response.status == 403
        if response.status == 200 { locked = try lockEntries(in: response.body) }
    }

    /// Takes a signed lock for the repository's own, so that only other files are looked up.
    package init(recalling known: [AssetLock.Entry], base: String, mirrors: [String], http: any HTTPClient) {
        let root = Self.bare(base)
        self.base = root
        self.mirrors = mirrors.map(Self.bare)
        self.http = http
        self.known = known
        locked = known.filter { $0.sources.first == "\(root)/\($0.path)" }.map { LockEntry($0) }
        lacking = Set(known.map(\.path)).subtracting(locked.map(\.path))
    }

    /// A URL without its trailing slash.
    package static func bare(_ url: String) -> String { url.hasSuffix("/") ? String(url.dropLast()) : url }

    /// A file in the repository, and its name for node builders.
    package struct Request: Equatable {
        package var name: String
        package var path: String
        /// The image reference in an image archive.
        package var image: String?
        /// Where the file comes from if the repository lacks it.
        package var origin: Origin?
    }

    package enum Origin: Equatable {
        /// The releases of its own project, with a list in the format of sha256sum(1).
        case project(url: String, digests: String)
        /// A file that the spec names with its digest.
        case stated(url: String, sha256: String)
        /// The files that came with the CLI.
        case installation
    }

    /// An entry of a repository's lock file.
    package struct LockEntry: Codable {
        var name: String
        var path: String
        var sha256: String
        var size: Int64?
        var kind: String
        var image: String?
        /// The name of an ``Architecture``; `nil` means amd64.
        var architecture: String?

        /// Describes a file of a generation's lock.
        package init(_ entry: AssetLock.Entry) {
            (name, path, sha256, size, image) = (entry.plainName, entry.path, entry.sha256, entry.size, entry.image)
            architecture = entry.architecture == .amd64 ? nil : entry.architecture.rawValue
            kind = entry.image == nil ? "file" : "image"
        }
    }

    /// Finds a file by its path; `nil` if the repository lacks it.
    package func resolve(_ request: Request) async throws -> AssetLock.Entry? {
        // A recalled lock says in which layout the repository has a file.
        if let found = locked.first(where: { $0.path == request.pathInKopsMirror }) {
            return entry(request.name, found.path, sha256: found.sha256, size: found.size, image: request.image)
        }
        if let entry = try await resolve(exactly: request) { return entry }
        guard let path = request.pathInKopsMirror, base != AssetCatalogue.releaseSite, locked.isEmpty || !known.isEmpty,
            !lacking.contains(request.path)
        else { return nil }
        var other = request
        other.path = path
        return try await resolve(exactly: other)
    }

    private func resolve(exactly request: Request) async throws -> AssetLock.Entry? {
        let found = locked.first { $0.path == request.path }
        if case .stated(_, let sha256)? = request.origin, found?.sha256 != sha256 { return nil }
        if request.origin != nil || locked.contains(where: { $0.path.hasPrefix(Request.kopsReleases) }),
            lacking.contains(request.path)
        {
            return nil
        }
        var sha256 = found?.sha256
        if sha256 == nil { sha256 = try await digestInRepository(of: request.path) }
        return sha256.map { entry(request.name, request.path, sha256: $0, size: found?.size, image: request.image) }
    }

    /// The digest next to a file; `nil` if the repository says that there is none.
    private func digestInRepository(of path: String) async throws -> String? {
        let response = try await get("\(path).sha256")
        guard response.status == 200 else { return nil }
        guard let sha256 = Self.digest(of: path, in: response) else {
            throw Failure(
                .transient,
                code: "digest-damaged",
                "\(FetchError.shown(base))/\(path).sha256 contains no SHA-256",
                hint: "try again, or copy that file to the file repository again"
            )
        }
        return sha256
    }

    /// The digest that a file's project lists; `nil` if it has no such file, or if a mirror is all that can be reached.
    private func digestAtProject(of request: Request, at url: String, in list: String) async throws -> String? {
        if let entry = known.first(where: { $0.path == request.path && $0.sources == [url] }) { return entry.sha256 }
        do {
            return try await Self.digest(of: request.path, at: list, http: http)
        } catch let error as FetchError where error.isUnreachable && base != AssetCatalogue.releaseSite {
            // The refusal then names all that the mirror has to get.
            return nil
        } catch let error where error is FetchError || error is Failure {
            throw Failure(
                .transient,
                code: "site-unavailable",
                "cannot look up \(request.name) at its project's site",
                hint: "try again, or copy \(url) to \(request.path) in a file repository of your own",
                cause: error
            )
        }
    }

    /// Image archives that only a lock file lists, such as those of add-ons; missing ones are pulled from a registry.
    package func lockedImages(_ names: [String]) -> [AssetLock.Entry] {
        archives.filter { names.contains($0.name) && !$0.path.hasPrefix(AssetCatalogue.bundledImages) }.map(entry)
    }

    private var archives: [LockEntry] {
        locked.filter { $0.kind == "image" && Architecture(named: $0.architecture ?? "amd64") == architecture }
    }

    /// Whether a bundle has brought images, which are found by their paths.
    package var hasBundledImages: Bool { locked.contains { $0.path.hasPrefix(AssetCatalogue.bundledImages) } }

    /// Finds image archives by their image references.
    ///
    /// - Throws: ``Failure`` `image-not-in-repository` if there is no archive for a reference.
    package func images(carrying references: [String]) throws -> [AssetLock.Entry] {
        try references.map { reference in
            guard let found = archives.first(where: { $0.image == reference }) else {
                throw Failure(
                    .permanent,
                    code: "image-not-in-repository",
                    "\(base) has no archive of the image \(reference)",
                    hint: "use an image listed in \(base)/assets.lock.json, or have it pulled from its registry"
                )
            }
            return entry(found)
        }
    }

    private func entry(_ found: LockEntry) -> AssetLock.Entry {
        entry(found.name, found.path, sha256: found.sha256, size: found.size, image: found.image)
    }

    private func entry(_ name: String, _ path: String, sha256: String, size: Int64?, image: String?) -> AssetLock.Entry
    {
        AssetLock.Entry(
            name: name,
            sha256: sha256,
            size: size,
            path: path,
            sources: ([base] + mirrors).map { "\($0)/\(path)" },
            image: image,
            roles: []
        )
    }

    /// A file's digest from a list, or from a single line; `nil` if there is none.
    package static func digest(of path: String, at url: String, http: any HTTPClient) async throws -> String? {
        let response = try await read(url, http: http)
        // Only a file repository says so of a missing file; GitHub does when it limits requests.
        guard response.status != 403 else { throw FetchError.status(403, method: "GET", url: url) }
        // A list may lack a file, but a page without any digest comes from a proxy or a site in trouble.
        let lines = String(decoding: response.body, as: UTF8.self).lowercased().split(whereSeparator: \.isNewline)
        if response.status == 200, !lines.contains(where: { String($0.prefix(64)).isSHA256 }) {
            throw FetchError(
                .transient,
                code: "digest-damaged",
                "\(FetchError.shown(url)) contains no SHA-256",
                hint: "try again"
            )
        }
        return digest(of: path, in: response)
    }

    private static func digest(of path: String, in response: HTTPResponse) -> String? {
        guard response.status == 200 else { return nil }
        let lines = String(decoding: response.body, as: UTF8.self).split(whereSeparator: \.isNewline)
        let name = path.split(separator: "/").last ?? ""
        let line = lines.count == 1 ? lines.first : lines.first { $0.hasSuffix(name) }
        let digest = line?.prefix(while: \.isHexDigit).lowercased()
        return digest?.isSHA256 == true ? digest : nil
    }

    private static func isPlain(_ path: String) -> Bool {
        path.split(separator: "/", omittingEmptySubsequences: false).allSatisfy { part in
            part.contains { $0 != "." }
                && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-+:@~".contains($0)) }
        }
    }

    private func lockEntries(in bytes: [UInt8]) throws -> [LockEntry] {
        struct Lock: Decodable { var assets: [LockEntry] }
        do {
            // A path becomes part of a URL and of a file name.
            return try JSONDecoder().decode(Lock.self, from: Data(bytes)).assets.filter { Self.isPlain($0.path) }
        } catch {
            throw Failure(
                .permanent,
                code: "lock-damaged",
                "\(base)/\(AssetLock.objectName) is not a valid lock file",
                hint: "build the file repository again",
                cause: error
            )
        }
    }

    /// Reads a small file of the repository, and names the repository if the server cannot be reached.
    private func get(_ path: String) async throws -> HTTPResponse {
        do {
            return try await Self.read("\(base)/\(path)", http: http)
        } catch let error as FetchError {
            let advice = error.hint ?? "check the network"
            throw Failure(
                error.isTransient ? .transient : .permanent,
                code: "repository-unavailable",
                "cannot read the file repository \(FetchError.shown(base))",
                hint: "\(advice); then try again, or name a mirror in spec.assets.fileRepository or --file-repository",
                cause: error
            )
        }
    }

    /// A small file, with the status 200; with 404 or 403 if it does not exist.
    package static func read(_ url: String, http: any HTTPClient) async throws -> HTTPResponse {
        if let file = URL(string: url), file.isFileURL {
            guard let data = FileManager.default.contents(atPath: file.path) else { return HTTPResponse(status: 404) }
            return HTTPResponse(status: 200, body: [UInt8](data))
        }
        let response = try await http.send(HTTPRequest(url: url, decompresses: true))
        switch response.status {
        case 200, 404, 403: return response
        case 401, 407:
            throw Failure(
                .permanent,
                code: "repository-refused",
                "access to \(FetchError.shown(url)) is refused with HTTP status \(response.status)",
                hint:
                    "allow access to it, or name another repository in spec.assets.fileRepository or --file-repository"
            )
        default:
            throw Failure(
                .transient,
                code: "repository-unavailable",
                "\(FetchError.shown(url)) returned HTTP status \(response.status)",
                hint: "try again, or name another file repository in spec.assets.fileRepository"
            )
        }
    }
}

extension AssetResolver {
    /// Finds files in the repository, or else where they come from.
    ///
    /// - Parameters:
    ///   - requests: The files.
    ///   - isSealed: Whether other projects' sites must not be used.
    ///   - installed: Finds an agent that came with the CLI.
    /// - Returns: The files by name.
    /// - Throws: ``Failure`` `asset-unknown`, which names a missing release, or else all missing files;
    ///   `repository-unavailable` or `site-unavailable` if a site fails to say whether it has a file.
    package func resolve(
        _ requests: [Request],
        isSealed: Bool = false,
        installed: (Request) throws -> AssetLock.Entry? = { _ in nil }
    ) async throws -> [String: AssetLock.Entry] {
        var entries: [String: AssetLock.Entry] = [:]
        var missing: [Request] = []
        var absent: [Request] = []
        for request in requests where entries[request.name] == nil && !absent.contains(request) {
            if let entry = try await resolve(request) { entries[request.name] = entry } else { absent.append(request) }
        }
        try refuseMissingRelease(among: absent, of: requests)
        // kops pulls the images of Kubernetes, so its mirrors lack their archives.
        let isOfKops = entries.values.contains { $0.path.hasPrefix(Request.kopsReleases) }
        for var request in absent {
            if isOfKops, request.release != nil {
                let url = "\(AssetCatalogue.releaseSite)/\(request.path)"
                request.origin = .project(url: url, digests: url + ".sha256")
            }
            var entry: AssetLock.Entry?
            switch request.origin {
            case .project(let url, let digests) where !isSealed:
                let sha256 = try await digestAtProject(of: request, at: url, in: digests)
                entry = sha256.map { request.entry(sha256: $0, at: url) }
            case .stated(let url, let sha256) where !isSealed: entry = request.entry(sha256: sha256, at: url)
            case .installation: entry = try installed(request)
            default: break
            }
            if let entry { entries[request.name] = entry } else { missing.append(request) }
        }
        guard missing.isEmpty else {
            throw Failure(
                .permanent,
                code: "asset-unknown",
                "\(FetchError.shown(base)) lacks these files, or their .sha256: \(missing.map(\.path).sorted().joined(separator: ", "))",
                hint: Set(missing.map { $0.remedy(on: architecture) }).sorted().joined(separator: "; ")
            )
        }
        return entries
    }

    /// Names a release of Kubernetes instead of its files, if the repository has none of them.
    private func refuseMissingRelease(among absent: [Request], of requests: [Request]) throws {
        let present = Set(requests.filter { !absent.contains($0) }.compactMap(\.release))
        guard let request = absent.first(where: { $0.release.map { !present.contains($0) } ?? false }),
            let release = request.release
        else { return }
        let fault = isForbidden ? "refuses access with HTTP status 403, or lacks" : "lacks"
        let remedy = isForbidden ? "allow access to it" : "add the release to it"
        throw Failure(
            .permanent,
            code: "asset-unknown",
            "\(FetchError.shown(base)) \(fault) Kubernetes \(release) (looked for \(request.path).sha256)",
            hint: "\(remedy), or change the cluster's spec.kubernetesVersion or spec.assets.fileRepository"
        )
    }
}

extension AssetResolver.Request {
    /// The file as found outside the repository.
    package func entry(sha256: String, size: Int64? = nil, at source: String) -> AssetLock.Entry {
        AssetLock.Entry(name: name, sha256: sha256, size: size, path: path, sources: [source], image: image, roles: [])
    }

    fileprivate static let kopsReleases = "release/"

    /// Where `kops get assets --copy` puts the file, which is at the path of its official URL.
    fileprivate var pathInKopsMirror: String? {
        switch origin {
        case .project(let url, _): url.split(separator: "/").dropFirst(2).joined(separator: "/")
        case .stated, .installation: nil
        case nil: release.map { _ in Self.kopsReleases + path }
        }
    }

    /// The release of Kubernetes that the file is part of; `nil` for those of other projects.
    fileprivate var release: KubernetesVersion? { KubernetesVersion(String(path.prefix { $0 != "/" })) }

    fileprivate func remedy(on architecture: Architecture) -> String {
        switch origin {
        case .project(let url, _):
            "\(url) cannot be reached either, so copy it there"
                + (name == "etcd" ? ", or name a release that it has in spec.etcdClusters[].version" : "")
        case .stated(let url, _): "the cluster is sealed, so copy \(url) there"
        case .installation where architecture != .current:
            "install the package or the tarball kopslite-agents-\(architecture)"
                + (architecture == .arm64 ? ", or run make install ARCH=arm64 in the source" : "")
        case .installation: "install nodeup and protokube next to this program"
        case nil where name == "etcd": "choose etcd 3.5.10 or later, whose official archives will do"
        case nil:
            "add them in the layout of the official release site, or change the cluster's spec.kubernetesVersion or spec.assets.fileRepository"
        }
    }
}
