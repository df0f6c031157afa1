// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import Subprocess
import SystemPackage
import Testing

@testable import Protokube

/// A real API server on loopback, without controllers or nodes.
struct RealAPIServer: Sendable {
    let client: KubeClient

    static func run(callsWebhooks: Bool = false, _ body: @Sendable (RealAPIServer) async throws -> Void) async throws {
        _ = try await Subprocess.run(
            .path(FilePath(inRepository("Tests/servers/kube-api"))),
            arguments: callsWebhooks ? ["--webhooks"] : [],
            input: .inputWriter,
            output: .sequence,
            error: .discarded
        ) { server in
            let result: Result<Void, any Error>
            do {
                let line = try #require(
                    await server.standardOutput.strings().first { _ in true },
                    "run make assets first"
                )
                let path = FilePath(line.filter { !$0.isNewline })
                let reader = KubeconfigReader(path: path, http: CurlClient(), parse: YAMLReader.documents)
                result = .success(try await body(RealAPIServer(client: reader.client(context: nil))))
            } catch {
                result = .failure(error)
            }
            try await server.standardInputWriter.finish()
            try result.get()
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
