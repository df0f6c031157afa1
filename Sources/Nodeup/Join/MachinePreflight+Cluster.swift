// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage

extension MachinePreflight {
    /// The findings that depend on the cluster to join.
    func findings(
        for config: NodeConfig,
        volumes: [AnnouncedVolume],
        in store: any StateStore
    ) async throws -> [Finding] {
        var found = [try await downloads(config, http: CurlClient())]
        found.append(await ranges(config.network))
        for volume in volumes {
            if let device = volume.device { found.append(try await disk(FilePath(device), for: volume)) }
            if let path = volume.directory {
                found.append(try await directory(FilePath(path), for: volume, of: config.clusterName, in: store))
            }
        }
        return found.compactMap(\.self)
    }

    /// Only a warning, since the cluster's ranges can no longer be changed.
    func ranges(_ network: NetworkConfig) async -> Finding? {
        await check("its addresses and routes", .warning) {
            let used = try await UsedNetworks {
                try await runner.run(Command("ip", ["-json", "-4"] + $0, outputLimit: 256 << 20))
            }
            return used.overlaps(with: network).finding(
                .warning,
                code: "range-overlap",
                "this machine uses addresses of the cluster",
                hint: "move that network or remove that route, or else some pods, Services or hosts cannot be reached"
            )
        }
    }

    /// The first file that the machine lacks and cannot get; asking for the others would only take as long again.
    func downloads(_ config: NodeConfig, http: any HTTPClient) async throws -> Finding? {
        for name in config.assets.keys.sorted() {
            guard let asset = config.assets[name], !asset.isInStore, !asset.sources.isEmpty,
                try await node.status(of: NodeInputs.cache.appending(asset.sha256)) == nil,
                try await !reaches(asset.sources, http)
            else { continue }
            return Finding(
                code: "repository-unreachable",
                "this machine cannot get \(name) from \(FetchError.shown(asset.sources[0]))",
                hint:
                    "let this machine reach that server, or mount that directory; or change spec.assets.fileRepository"
            )
        }
        return nil
    }

    private func reaches(_ sources: [String], _ http: any HTTPClient) async throws -> Bool {
        for source in sources {
            if source.hasPrefix("file://") {
                if try await node.status(of: FilePath(String(source.dropFirst(7)))) != nil { return true }
            } else if let response = try? await http.send(HTTPRequest(method: "HEAD", url: source)) {
                // Some servers know only GET.
                if response.status < 400 || response.status == 405 || response.status == 501 { return true }
            }
        }
        return false
    }

    private func disk(_ device: FilePath, for volume: AnnouncedVolume) async throws -> Finding? {
        guard let status = try await node.blockDevice(device) else {
            return Finding(
                code: "volume-missing",
                "there is no disk \(device) for etcd",
                hint: "see ls -l /dev/disk/by-id"
            )
        }
        return status.isBlank || status.label.map { volume.name.hasSuffix("." + $0) } == true ? nil : occupied(device)
    }

    /// The data of this very member is welcome, as after a reset.
    private func directory(
        _ path: FilePath,
        for volume: AnnouncedVolume,
        of cluster: String,
        in store: any StateStore
    ) async throws -> Finding? {
        if try await node.contents(of: path).isEmpty { return nil }
        guard let bytes = try await node.readIfPresent(path.appending("identity.json"), onlyRegular: true),
            let note = try? JSONValue(parsing: bytes),
            let etcd = note["etcdCluster"]?.string, note["clusterName"]?.string == cluster,
            "\(note["member"]?.string ?? "").etcd-\(etcd)" == volume.name
        else { return occupied(path) }
        let record = try await store.read(ClusterLayout(clusterName: cluster).etcdIdentity(etcd))
        if (try? JSONValue(parsing: record?.bytes ?? []))?["id"] == note["id"] { return nil }
        return Finding(
            code: "volume-unknown",
            "the state store has no record of the etcd data in \(path), so etcd would not start",
            hint: "if it is that of an earlier cluster with this name, move it away"
        )
    }

    private func occupied(_ path: FilePath) -> Finding {
        Finding(
            .fatal,
            code: "volume-occupied",
            "\(path) is meant for etcd, but holds something else",
            hint: "choose another with --etcd-volume, or erase it yourself"
        )
    }
}
