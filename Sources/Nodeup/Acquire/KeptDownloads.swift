// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// The digests of the downloads in force and of those that they have replaced, by name, so that a revert fetches nothing.
///
/// - Shape: JSON in the cache of assets.
struct KeptDownloads: Codable, Equatable {
    private static let path = NodeInputs.cache.appending("kept.json")

    private var present: [String: String]
    private var former: [String: String] = [:]

    /// Deletes the downloads that none of the configurations needs, and that are not the predecessor of one in force.
    static func prune(
        for config: NodeConfig,
        offered: NodeConfig,
        wayBack: NodeConfig,
        on node: any NodeWriter
    ) async throws {
        let noted: Self? = try await node.note(at: path)
        var kept = noted ?? Self(present: digests(of: wayBack))
        let earlier = exchange(&kept.present, with: digests(of: config))
        for (name, digest) in earlier where kept.present[name] != digest { kept.former[name] = digest }
        let needed = Set([kept.present, kept.former, digests(of: offered), digests(of: wayBack)].flatMap(\.values))
        for name in try await node.list(NodeInputs.cache) {
            // Stamps and unfinished downloads go with their files.
            let digest = String(name.text?.prefix { $0 != "." } ?? "")
            if digest.isSHA256, !needed.contains(digest) { try await node.remove(NodeInputs.cache.appending(name)) }
        }
        if kept != noted { try await node.write(note: kept, to: path) }
    }

    private static func digests(of config: NodeConfig) -> [String: String] {
        var digests = config.assets.mapValues(\.sha256)
        if let nodeup = config.ownNodeup { digests["nodeup"] = nodeup.sha256 }
        return digests
    }
}
