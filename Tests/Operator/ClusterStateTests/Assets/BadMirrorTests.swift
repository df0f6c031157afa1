// SPDX-License-Identifier: Apache-2.0
import Assets
import ClusterAPI
import Core
import HTTP
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite("a mirror that does not serve") struct BadMirrorTests {
    /// Answers everything with one status; without one, it cannot be reached.
    private struct Server: HTTPClient {
        let status: Int?

        func send(_ request: HTTPRequest) throws -> HTTPResponse {
            guard let status else { throw FetchError(.transient, code: "connection-refused", "connection refused") }
            return HTTPResponse(status: status)
        }
    }

    @Test("a missing release is named in one line, and not its files") func missingRelease() async throws {
        var bench = Bench()
        bench.environment["KOPSLITE_RELEASES"] = RepositoryHTTP.url
        bench.fileRepository.lacking = ["/files/"]
        let result = await bench.run("create cluster demo.example.com --yes")
        let line = "error: \(RepositoryHTTP.url) lacks Kubernetes \(KubernetesVersion.standard) "
        #expect(result.code == 1 && result.notes.contains(line), "\(result.text)")
        #expect(
            result.notes.split(separator: "linux").count == 2 && result.notes.contains("spec.assets.fileRepository")
        )
        #expect(bench.fileRepository.requests.all.allSatisfy { $0.hasPrefix(RepositoryHTTP.url) })
    }

    @Test(arguments: [(0, "connection refused"), (401, "status 401"), (403, "status 403"), (503, "status 503")])
    func theSourceAndTheCauseAreNamed(status: Int, cause: String) async throws {
        let cluster = try await Bench.withCluster().repository.resolved("demo.example.com")
        let requests = try AssetInventory(cluster: cluster, world: Bench()).requests(for: .amd64)
        let server = Server(status: status == 0 ? nil : status)
        do {
            let resolver = try await AssetResolver(base: "https://me:secret@example.com/k", mirrors: [], http: server)
            _ = try await resolver.resolve(requests)
            Issue.record("nothing was refused")
        } catch let failure as Failure {
            #expect(failure.chain.contains("https://example.com/k") && failure.chain.contains(cause))
            #expect(!failure.chain.contains("secret") && failure.hint != nil)
        }
    }
}
