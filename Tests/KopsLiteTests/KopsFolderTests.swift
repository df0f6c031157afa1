// SPDX-License-Identifier: Apache-2.0
import StateStore
import Testing

@testable import CommandTesting

/// A user of kops tries kopslite, and still has `KOPS_STATE_STORE` exported.
@Suite("a cluster's folder that kops uses")
struct KopsFolderTests {
    private func addKops(to bench: Bench) async throws {
        for path in ["config", "pki/private/kubernetes-ca/keyset.yaml"] {
            _ = try await bench.store.write(Array("kops".utf8), to: StoreKey("demo.example.com/\(path)"), when: .absent)
        }
    }

    @Test(
        "nothing is written into it or deleted from it",
        arguments: [
            "create cluster demo.example.com", "create -f demo.yaml", "replace --force -f demo.yaml",
            "update cluster demo.example.com --yes", "delete cluster demo.example.com --yes",
            "delete cluster demo.example.com --without-keyring --yes",
            "delete cluster demo.example.com --external --yes", "delete -f demo.yaml --yes",
        ]
    )
    func untouched(line: String) async throws {
        var bench = Bench()
        bench.files["demo.yaml"] = await bench.run("create cluster demo.example.com --dry-run -o yaml").exited(0).output
        try await addKops(to: bench)
        await bench.refuse(line, saying: "kops keeps the cluster demo.example.com")
    }

    @Test("a cluster of another name is created and deleted beside it")
    func beside() async throws {
        let bench = Bench()
        try await addKops(to: bench)
        #expect(await bench.run("create cluster other.example.com").code == 0)
        #expect(await bench.run("delete cluster other.example.com --yes").code == 0)
        #expect(await bench.store.keys.count == 2)
    }

    @Test("a cluster that is in it already can be changed, but not deleted")
    func shared() async throws {
        var bench = try await Bench.withCluster()
        try await addKops(to: bench)
        bench.files["demo.yaml"] = await bench.run("get all demo.example.com -o yaml").exited(0).output
        #expect(await bench.run("replace --force -f demo.yaml").code == 0)
        await bench.refuse(
            "delete cluster demo.example.com --without-keyring --yes",
            saying: "kops keeps the cluster demo.example.com"
        )
    }

    @Test("a group that still names kops' cluster is pointed out")
    func forgottenLabel() async throws {
        var bench = Bench()
        let file = await bench.run("create cluster demo.example.com --dry-run -o yaml").exited(0).output
        bench.files["demo.yaml"] = file.replacing("cluster: demo.", with: "cluster: old.", maxReplacements: 1)
        let result = await bench.run("create -f demo.yaml")
        #expect(result.code == 1 && result.notes.contains("correct the label kops.k8s.io/cluster"), "\(result.text)")
    }
}
