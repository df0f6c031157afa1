// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
package import NodeProtocols
import SystemPackage

/// What protokube's records say about the manifests that nodeup has declared, by their file names.
package struct StaticPodRecords: Sendable {
    /// The code of a static pod that has failed, and has no manifest to go back to.
    package static let failureCode = "static-pod-failed"
    /// The annotation with the names and digests of the files that a pod reads when it starts.
    package static let startedWith = "kopslite.io/started-with"

    private let node: any NodeReader

    package init(node: any NodeReader) { self.node = node }

    package func declaredNames() async throws -> [String] {
        try await node.list(NodePaths.deferredManifests).compactMap(\.text).filter {
            $0.hasSuffix(".json") && !$0.hasPrefix(".")
        }
    }

    /// Whether the declared manifest has ended its trial well.
    package func hasPassed(_ name: String) async throws -> Bool {
        guard let declared = try await json(name, in: NodePaths.deferredManifests),
            let record = try await json(name, in: NodePaths.workingManifests),
            // A return to the working manifest is not over while kubelet still has another one.
            try await Self.start(of: json(name, in: NodePaths.manifests)) == Self.start(of: declared)
        else { return false }
        return try record["manifest"] == declared || record["tolerated"]?.string == declared.encoded().sha256
    }

    package func hasFailed(_ name: String) async throws -> Bool {
        guard let declared = try await json(name, in: NodePaths.deferredManifests) else { return false }
        return try await json(name, in: NodePaths.failedManifests)?["digest"]?.string == declared.encoded().sha256
    }

    /// Whether the way back has failed too.
    package func haveBothFailed(_ name: String) async throws -> Bool {
        try await json(name, in: NodePaths.failedManifests)?["formerError"]?.string != nil
    }

    private static func start(of manifest: JSONValue?) -> [JSONValue] {
        let container = manifest?["spec"]?["containers"]?.array?.first
        let files = manifest?["metadata"]?["annotations"]?[startedWith]
        return [container?["image"] ?? .null, container?["command"] ?? .null, files ?? .null]
    }

    /// protokube reports a record that is damaged.
    private func json(_ name: String, in directory: FilePath) async throws -> JSONValue? {
        guard let bytes = try await node.readIfPresent(directory.appending(name)) else { return .none }
        return try? JSONValue(parsing: bytes)
    }
}
