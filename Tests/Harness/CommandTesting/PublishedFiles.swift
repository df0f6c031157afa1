// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore

@testable import ClusterState

extension ClusterRepository {
    /// A group's configuration in the current generation of demo.example.com.
    func publishedConfig(of group: String) async throws -> NodeConfig {
        try await NodeConfig("nodes/\(group).json", in: generations(of: "demo.example.com").current())
    }

    /// The architectures in the sources of a group's files, as the machines of each of its architectures see them.
    func downloadedArchitectures(of group: String) async throws -> [Set<String>] {
        let config = try await publishedConfig(of: group)
        return config.publishedArchitectures.map { architecture in
            let sources = config.narrowed(to: architecture).assets.values.flatMap(\.sources).joined()
            return Set(["amd64", "arm64"].filter { sources.contains($0) })
        }
    }
}
