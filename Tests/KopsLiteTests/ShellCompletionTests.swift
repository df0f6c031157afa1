// SPDX-License-Identifier: Apache-2.0
import TestSupport
import Testing

@testable import CommandTesting

@Suite(.tier(.integration)) struct ShellCompletionTests {
    @Test(arguments: [
        ("rolling", ["rolling-update"]), ("get clu", ["clusters"]), ("update cluster d", ["demo.example.com"]),
        ("upgrade d", ["demo.example.com"]), ("reconcile --ye", ["--yes"]), ("sta", ["status"]), ("enr", ["enroll"]),
        ("edit ig --name demo.example.com no", ["nodes"]), ("--name demo.example.com edit ig no", ["nodes"]),
        ("rolling-update cluster --instance-group c", ["control-plane-local-a"]), ("delete instance no", ["nodes-1"]),
        ("create cluster --cloud me", ["metal"]), ("create cluster --cloud=a", ["--cloud=aws"]),
        ("get clusters -o y", ["yaml"]), ("init --with", ["--with-addons"]), ("completion f", ["fish"]),
        ("explain spec.kubelet.maxPo", ["spec.kubelet.maxPods"]), ("explain ig.spec.minS", ["ig.spec.minSize"]),
        ("set cluster demo.example.com spec.etcdC", ["spec.etcdClusters[0]."]),
        ("set ig nodes spec.minS", ["spec.minSize="]),
        ("set cluster spec.traefik.enabled=t", ["spec.traefik.enabled=true"]), ("help ed", ["edit"]),
        ("unset cluster spec.trae", ["spec.traefik", "spec.traefik."]),
        // The shell then completes files.
        ("replace -f clu", []), ("update cluster --keyring d", []), ("update cluster --state s3://other d", []),
    ])
    func theLastWordIsCompleted(line: String, expected: [String]) async throws {
        let result = try await Bench.withCluster().run("helpers complete --", line)
        let words = result.output.split(separator: "\n").map { String($0.prefix { $0 != "\t" }) }
        #expect(words == expected && result.notes.isEmpty && result.code == 0, "\(result.text)")
    }

    @Test(arguments: ["bash", "fish", "zsh"])
    func theParsersOptionGivesTheSameScript(shell: String) async throws {
        let script = try await Bench().succeed("completion \(shell)")
        #expect(script.contains("helpers complete --"))
        #expect(try await Bench().succeed("--generate-completion-script \(shell)") == script)
    }
}
