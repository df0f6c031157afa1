// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import SystemPackage
import TestSupport
import Testing

@testable import Protokube

/// A real API server on loopback, without controllers or nodes.
struct RealAPIServer: Sendable {
    let client: KubeClient

    static func run(callsWebhooks: Bool = false, _ body: @Sendable (RealAPIServer) async throws -> Void) async throws {
        try await ServerProcess.run(TestPaths.server("kube-api") + (callsWebhooks ? ["--webhooks"] : [])) { server in
            let path = FilePath(server.announcement)
            let reader = KubeconfigReader(path: path, http: CurlClient(), parse: YAMLReader.documents)
            try await body(RealAPIServer(client: reader.client(context: nil)))
        }
    }

    /// The resource version of each of some objects that exists.
    func versions(of objects: [ObjectReference]) async throws -> [String: String] {
        var versions: [String: String] = [:]
        for object in objects {
            versions["\(object)"] = try await client.find(object)?["metadata"]?["resourceVersion"]?.string
        }
        return versions
    }
}
