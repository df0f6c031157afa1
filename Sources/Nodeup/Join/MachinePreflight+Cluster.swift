// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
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
        var found = [try await downloads(config)]
        for volume in volumes {
            if let device = volume.device { found.append(await disk(FilePath(device), for: volume)) }
            if let path = volume.directory {
                found.append(try await directory(FilePath(path), for: volume, of: config.clusterName, in: store))
            }
        }
        return found.compactMap(\.self)
    }

    private func downloads(_ config: NodeConfig) async throws -> Finding? {
        let sources = config.assets["kubelet"]?.sources ?? []
        for source in sources {
            guard source.hasPrefix("file://"), try await node.status(of: FilePath(String(source.dropFirst(7)))) == nil
            else { return nil }
        }
        return sources.finding(
            code: "repository-unreachable",
            "the file repository is a directory that this machine does not have",
            hint: "mount it here, or serve it over HTTP and change spec.assets.fileRepository"
        )
    }

    private func disk(_ device: FilePath, for volume: AnnouncedVolume) async -> Finding? {
        guard let status = try? await node.blockDevice(device) else {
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
        guard let note = try? await JSONValue(parsing: node.read(path.appending("identity.json"))),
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
