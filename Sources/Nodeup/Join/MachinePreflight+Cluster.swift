// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeOS
import SystemPackage

extension MachinePreflight {
    /// The findings that depend on the cluster to join.
    func findings(for config: NodeConfig, volumes: [AnnouncedVolume]) async throws -> [Finding] {
        var found = [try await downloads(config)]
        for volume in volumes {
            if let device = volume.device { found.append(await disk(FilePath(device))) }
            if let path = volume.directory { found.append(try await directory(FilePath(path), of: config.clusterName)) }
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

    private func disk(_ device: FilePath) async -> Finding? {
        guard let status = try? await node.blockDevice(device) else {
            return Finding(
                code: "volume-missing",
                "there is no disk \(device) for etcd",
                hint: "see ls -l /dev/disk/by-id"
            )
        }
        return status.isBlank || status.label?.hasPrefix("etcd-") == true ? nil : occupied(device)
    }

    /// The data of this cluster is welcome, as after a reset.
    private func directory(_ path: FilePath, of cluster: String) async throws -> Finding? {
        let note = try? await JSONValue(parsing: node.read(path.appending("identity.json")))
        return try await node.contents(of: path).isEmpty || note?["clusterName"]?.string == cluster
            ? nil : occupied(path)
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
