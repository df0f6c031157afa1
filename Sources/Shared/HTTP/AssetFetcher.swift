// SPDX-License-Identifier: Apache-2.0
import Core
public import SystemPackage

/// Downloads files into a cache directory, where they are named after their digests.
///
/// Up to four downloads run in parallel. They resume after an interruption, try several sources, and read from a second
/// source if the first is slow. Every file is verified against its digest.
public struct AssetFetcher: Sendable {
    /// Receives the events of each file; called from any task.
    public typealias Observer = @Sendable (RemoteFile, AssetEvent) -> Void

    private static let width = 4
    let cache: AssetCache
    private let http: any HTTPClient
    private let clock: any Clock<Duration>
    private let rounds: Int
    private let hedge: HedgePolicy
    private let timeouts: Timeouts
    private let allowed: AllowedAssets?

    /// Creates a fetcher.
    ///
    /// - Parameters:
    ///   - cache: The directory, which is created by the first download.
    ///   - http: The HTTP client.
    ///   - clock: The clock for delays and for measuring speed.
    ///   - rounds: How often every source is tried, at least 1; rounds with progress do not count.
    ///   - hedge: When a second source is used because the first is slow.
    ///   - timeouts: The limits for each download.
    ///   - allowed: The lock of a sealed cluster; only these files and sources are requested, and redirects are not
    ///     followed.
    public init(
        cache: FilePath,
        http: any HTTPClient,
        clock: any Clock<Duration> = ContinuousClock(),
        rounds: Int = 5,
        hedge: HedgePolicy = HedgePolicy(),
        timeouts: Timeouts = Timeouts(connect: .seconds(10), total: .seconds(3600), stall: .seconds(30)),
        allowed: AllowedAssets? = nil
    ) {
        self.cache = AssetCache(directory: cache)
        self.http = http
        self.clock = clock
        self.rounds = max(1, rounds)
        self.hedge = hedge
        self.timeouts = timeouts
        self.allowed = allowed
    }

    /// Downloads all files into the cache.
    ///
    /// The first failure cancels the other downloads, which can be resumed later.
    ///
    /// - Returns: The paths by digest.
    /// - Throws: ``FetchError``: permanent `asset-digest-mismatch` or `asset-size-mismatch` if every source has
    ///   different content, `asset-not-found` if no source has the file, `asset-not-locked` before any connection if
    ///   the lock does not allow a source, `disk-full`; transient `asset-unreachable` after the last retry.
    @discardableResult
    public func fetch(
        _ files: [RemoteFile],
        observer: @escaping Observer = { _, _ in }
    ) async throws -> [String: FilePath] {
        try check(files)
        var waiting = Self.merged(files)[...]
        return try await withThrowingTaskGroup(of: RemoteFile.self) { group in
            var paths: [String: FilePath] = [:]
            func start() {
                guard let file = waiting.popFirst() else { return }
                group.addTask {
                    try await fetchOne(file, observer)
                    return file
                }
            }
            for _ in 0..<Self.width { start() }
            while let done = try await group.next() {
                paths[done.sha256] = cache.path(of: done.sha256)
                start()
            }
            return paths
        }
    }

    private func fetchOne(_ file: RemoteFile, _ observer: @escaping Observer) async throws {
        if try await cache.has(file.sha256, remember: true) { return observer(file, .cached) }
        try LocalFile.makeDirectory(cache.directory)
        try cache.discard(file.sha256)
        var download = AssetDownload(
            file,
            cache: cache,
            clock: clock,
            rounds: rounds,
            hedge: hedge,
            observer: observer
        ) { url in
            SourceReader(
                file: file,
                url: url,
                http: http,
                timeouts: timeouts,
                followsRedirects: allowed == nil,
                observer: observer
            )
        }
        try await download.run()
        observer(file, .fetched)
    }

    private func check(_ files: [RemoteFile]) throws(FetchError) {
        for file in files {
            try Self.check(file)
            try allowed?.check(file)
        }
    }

    private static func check(_ file: RemoteFile) throws(FetchError) {
        if let size = file.size, size < 0 {
            throw FetchError(
                .permanent,
                code: "asset-size-invalid",
                "\(file.name): \(size) is not a valid size",
                hint: "correct the size"
            )
        }
        guard file.sha256.isSHA256 else {
            throw FetchError(
                .permanent,
                code: "asset-digest-invalid",
                "\(file.name): \"\(file.sha256)\" is not a SHA-256 with 64 hex digits",
                hint: "correct the digest"
            )
        }
    }

    /// Merges files with the same digest, including their sources.
    private static func merged(_ files: [RemoteFile]) -> [RemoteFile] {
        var merged: [RemoteFile] = []
        for file in files {
            if let index = merged.firstIndex(where: { $0.sha256 == file.sha256 }) {
                merged[index].sources += file.sources.filter { !merged[index].sources.contains($0) }
                merged[index].size = merged[index].size ?? file.size
            } else {
                merged.append(file)
            }
        }
        return merged
    }
}
