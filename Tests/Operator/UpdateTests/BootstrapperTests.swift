// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite struct BootstrapperTests {
    private static let create =
        "create cluster demo.example.com --zones local-a --node-count 1 --kubernetes-version 1.23.17 --file-repository"
        + " \(RepositoryHTTP.url)"

    @Test("kubeadm is locked, and cannot be left while there are machines") func change() async throws {
        var bench = Bench()
        bench.cloud = TestCloud(isReal: true)
        try await bench.succeed(Self.create + " --bootstrapper kubeadm", "update cluster demo.example.com --yes")
        let assets = await bench.run("get assets demo.example.com").exited(0)
        #expect(assets.text.contains("kubeadm"), "\(assets.text)")

        try await bench.succeed("set cluster demo.example.com spec.bootstrapper=nodeup")
        let refused = await bench.run("update cluster demo.example.com --yes")
        #expect(refused.code != 0)
        #expect(refused.notes.contains("spec.bootstrapper of demo.example.com cannot be changed from kubeadm"))
    }

    @Test("what kubeadm cannot pass on is refused by name", arguments: ["nodeup", "kubeadm"])
    func flags(bootstrapper: String) async throws {
        let bench = Bench()
        try await bench.succeed(Self.create + " --bootstrapper \(bootstrapper)")
        for (kind, field, value) in [
            ("cluster demo.example.com", "spec.kubelet.resolvConf", "/etc/it's"),
            ("ig nodes --name demo.example.com", "spec.kubelet.resolvConf", "/etc/it's"),
            ("cluster demo.example.com", "spec.kubeAPIServer.oidcRequiredClaim", "a=b,c=d"),
        ] {
            let result = await bench.run("set \(kind) \(field)=\(value)").exited(bootstrapper == "kubeadm" ? 1 : 0)
            let isRefused = result.notes.contains(field) && result.notes.contains("use bootstrapper nodeup")
            #expect(isRefused == (bootstrapper == "kubeadm"), "\(result.text)")
        }
    }
}
