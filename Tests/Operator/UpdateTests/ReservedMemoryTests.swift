// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Which clusters' workers reserve memory without being asked.
struct ReservedMemoryTests {
    private let name = "demo.example.com"

    @Test(arguments: [("kopslite", "kops"), ("kops", "kopslite")])
    func theFirstGenerationDecides(first: String, later: String) async throws {
        let bench = try await Bench.withCluster("--zones local-a --file-repository \(RepositoryHTTP.url)")
        for conventions in [first, later] {
            let edit = "set cluster \(name) metadata.annotations.\(Cluster.conventionsAnnotation)=\(conventions)"
            try await bench.succeed(edit, "update cluster \(name) --yes")
            let nodes = try #require(try await CurrentConfiguration(of: name, in: bench.repository)).nodes
            #expect(nodes["nodes"]?.reservesMemory == (first == "kopslite" ? true : nil))
        }
    }
}
