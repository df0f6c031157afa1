// SPDX-License-Identifier: Apache-2.0
import Assets
package import Catalogue
package import ClusterAPI
import Core
import Foundation
import HTTP
import Processes

/// Fetches the pinned helm, and keeps it in the user's cache.
struct HelmDownload: Sendable {
    let archive: AssetLock.Entry
    let world: any World

    /// Without a cluster, the only mirror is that of `KOPSLITE_RELEASES`.
    init(for cluster: ResolvedCluster?, on architecture: Architecture = .current, in world: any World) {
        let own = cluster.map { AssetInventory(cluster: $0, world: world).repository() }
        let stated = own.map { [$0.base] + $0.mirrors } ?? [world.environment["KOPSLITE_RELEASES"] ?? ""]
        archive = HelmRelease.pinned.archive(
            for: architecture,
            in: stated.map(AssetResolver.bare).filter { !$0.isEmpty && $0 != AssetCatalogue.releaseSite },
            isSealed: cluster?.cluster.spec.assets?.sealed == true
        )
        self.world = world
    }

    fileprivate init(of archive: AssetLock.Entry, in world: any World) {
        self.archive = archive
        self.world = world
    }

    /// The path of the program.
    ///
    /// - Throws: ``Failure`` `helm-missing`, or `helm-digest` if a source has another file and none has the right one.
    func program(since need: String) async throws -> String {
        let folder = "\(world.userCache)/helm/\(archive.sha256)"
        let program = "\(folder)/helm"
        if FileManager.default.isExecutableFile(atPath: program) { return program }
        let bytes = try await Activity.watching("helm is being fetched") {
            try await contents(since: "\(need), and helm is not installed")
        }
        do {
            try await unpack(bytes, to: program, in: folder)
        } catch let error where !(error is CancellationError) {
            let cause = CommandFailure.reason(of: error)
            throw Failure(
                .permanent,
                code: "helm-missing",
                "\(need), but helm is not installed, and cannot be unpacked into \(folder): \(cause)",
                hint: "name a writable folder in KOPSLITE_CACHE, or \(Helm.installation)"
            )
        }
        return program
    }

    /// The archive, from the first source that has it with the pinned digest.
    fileprivate func contents(since need: String) async throws -> [UInt8] {
        var outages: [String] = []
        var forgeries: [String] = []
        for source in archive.sources {
            do {
                let bytes = try await read(source)
                if bytes.sha256 == archive.sha256 { return bytes }
                forgeries.append("\(FetchError.shown(source)) has the SHA-256 \(bytes.sha256)")
            } catch {
                try Task.checkCancellation()
                outages.append("\(FetchError.shown(source)): \(error)")
            }
        }
        guard forgeries.isEmpty else {
            throw Failure(
                .permanent,
                code: "helm-digest",
                "\(need), but \(forgeries.joined(separator: ", and ")) instead of \(archive.sha256), so it is not used",
                hint: "copy that file from helm's own site again, or \(Helm.installation)"
            )
        }
        throw Failure(
            .permanent,
            code: "helm-missing",
            "\(need), but it cannot be fetched (\(outages.joined(separator: ", ")))",
            hint: "try again, or \(Helm.installation)"
        )
    }

    private func read(_ source: String) async throws -> [UInt8] {
        guard source.hasPrefix("file://") else {
            let request = HTTPRequest(url: source, bodyLimit: 128 << 20, timeouts: Timeouts(total: .seconds(900)))
            let response = try await world.downloads.send(request)
            guard response.status == 200 else { throw CommandFailure("status \(response.status)") }
            return response.body
        }
        let path = String(source.dropFirst("file://".count))
        guard let data = FileManager.default.contents(atPath: PercentEncoding.decode(path) ?? path) else {
            throw CommandFailure("there is no such file, or it is not readable")
        }
        return [UInt8](data)
    }

    /// The program gets its name only when it is whole, so another command may do the same meanwhile.
    private func unpack(_ bytes: [UInt8], to program: String, in folder: String) async throws {
        let files = FileManager.default
        let scratch = "\(folder)/\(UUID())"
        try files.createDirectory(
            atPath: scratch,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        defer { try? files.removeItem(atPath: scratch) }
        try PrivateFile("\(scratch)/archive").write(bytes, isNew: true)
        let member = "linux-\(Architecture.current)/helm"
        let options = [
            "--extract", "--gzip", "--no-same-owner", "--directory", scratch, "--file", "\(scratch)/archive",
        ]
        let result = try await SubprocessRunner().result(of: Command("tar", options + [member]))
        guard result.code == 0 else { throw CommandFailure("tar has failed: \(result.lastErrors)") }
        guard rename("\(scratch)/\(member)", program) == 0 else {
            throw CommandFailure(String(cString: strerror(errno)))
        }
    }
}

extension Helm {
    /// The operator's own helm, or else the pinned one, which is fetched when it is first run.
    package init(for cluster: ResolvedCluster?, in world: any World) {
        let download = HelmDownload(for: cluster, in: world)
        self.init(environment: world.environment) { try await download.program(since: $0) }
    }
}

extension AssetLock.Entry {
    /// helm for this computer and for the cluster's architectures; none for a cluster without charts.
    package static func ofHelm(for cluster: ResolvedCluster, in world: any World) -> [Self] {
        guard AddonResolver.firstChart(of: cluster, in: world) != nil else { return [] }
        return Architecture.allCases.filter { $0 == .current || cluster.architectures.contains($0) }.map {
            HelmDownload(for: cluster, on: $0, in: world).archive
        }
    }

    package var isOfHelm: Bool { plainName == "helm" }

    /// The contents of an entry that ``isOfHelm``.
    package func helmArchive(in world: any World) async throws -> [UInt8] {
        try await HelmDownload(of: self, in: world).contents(since: "the cluster's charts need helm")
    }
}
