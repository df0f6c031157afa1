// SPDX-License-Identifier: Apache-2.0
import Assets
package import ClusterAPI
package import ClusterState
import Core
package import EtcdRecords
import Foundation
import HTTP
import NodeBuilders
import Processes
package import SystemPackage

/// A directory for a copy of a cluster's data, which only this user can open.
package struct PrivateDirectory {
    package static func with<Value>(_ body: (FilePath) async throws -> Value) async throws -> Value {
        let url = FileManager.default.temporaryDirectory.appending(path: "kopslite-\(UUID())")
        try FileManager.default.createDirectory(
            at: url,
            withIntermediateDirectories: false,
            attributes: [.posixPermissions: 0o700]
        )
        defer { try? FileManager.default.removeItem(at: url) }
        return try await body(FilePath(url.path))
    }
}

extension EtcdTools {
    /// The programs of a cluster's etcd on this host: those in a directory of the operator's, or else the ones that its control planes get.
    package init(
        for cluster: Cluster,
        in stated: String?,
        downloadingTo directory: FilePath,
        _ world: any World
    ) async throws {
        let release = cluster.spec.etcdClusters.first { $0.name == "main" }?.version ?? ""
        let folder: FilePath
        if let stated {
            folder = FilePath(FileManager.default.currentDirectoryPath).pushing(FilePath(stated))
        } else {
            do { folder = try await Self.download(release, of: cluster, to: directory, world) } catch {
                throw CommandFailure(
                    "etcd \(release) cannot be downloaded to this host (\(CommandFailure.reason(of: error)))",
                    remedy: "a directory with its programs can be passed as --etcd-binaries"
                )
            }
        }
        for program in ["etcd", "etcdctl", "etcdutl"]
        where !FileManager.default.isExecutableFile(atPath: folder.appending(program).string) {
            throw CommandFailure(
                "there is no \(folder.appending(program))",
                remedy: "pass a directory with the programs of etcd \(release) as --etcd-binaries"
            )
        }
        if stated != nil { try await Self.require(release, of: folder.appending("etcd")) }
        self.init(
            release: release,
            etcd: folder.appending("etcd"),
            etcdctl: folder.appending("etcdctl"),
            etcdutl: folder.appending("etcdutl")
        )
    }

    /// Another minor release has other flags, and its complaints would be blamed on the snapshot.
    private static func require(_ release: String, of program: FilePath) async throws {
        let words = try await SubprocessRunner().result(of: Command(program.string, ["--version"])).text.split(
            whereSeparator: \.isWhitespace
        )
        let found = words.lazy.compactMap { EtcdVersion(reported: String($0)) }.first
        guard found?.minor != EtcdVersion(release)?.minor else { return }
        throw CommandFailure(
            "\(program) \(found.map { "is etcd \($0)" } ?? "does not say its release"), but the cluster runs \(release)",
            remedy: "pass programs of that minor release as --etcd-binaries, or leave the option out"
        )
    }

    private static func download(
        _ release: String,
        of cluster: Cluster,
        to directory: FilePath,
        _ world: any World
    ) async throws -> FilePath {
        let (assets, kubernetes) = (
            cluster.spec.assets, try KubernetesRelease(cluster.spec.kubernetesVersion.description)
        )
        let requests = AssetCatalogue(release: kubernetes, controlPlane: kubernetes, etcdVersion: release).requests(
            for: .controlPlane
        )
        let base = assets?.fileRepository ?? world.environment["KOPSLITE_RELEASES"] ?? AssetCatalogue.releaseSite
        let entries = try await AssetResolver(base: base, mirrors: assets?.mirrors ?? [], http: world.downloads)
            .resolve(requests.filter { $0.name == "etcd" }, isSealed: assets?.sealed == true)
        let files = entries.values.map {
            RemoteFile(name: $0.name, sha256: $0.sha256, sources: $0.sources, size: $0.size)
        }
        for archive in try await AssetFetcher(cache: directory.appending("downloads"), http: world.http, rounds: 2)
            .fetch(files).values
        {
            try await SubprocessRunner().run(
                Command(
                    "tar",
                    [
                        "--extract", "--no-same-owner", "--strip-components=1", "--file=\(archive)",
                        "--directory=\(directory)",
                    ]
                ),
                failing: "archive-unreadable",
                .permanent
            )
        }
        return directory
    }
}
