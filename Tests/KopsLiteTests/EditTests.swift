// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Specs

@Suite struct EditTests {
    private let edit = "edit ig nodes --name demo.example.com"

    /// Runs a test on a cluster, with a temporary directory of its own.
    private func withEditor(_ editor: String, _ body: (inout Bench, String) async throws -> Void) async throws {
        let directory = NSTemporaryDirectory() + "editor-\(UUID())"
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var bench = try await Bench.withCluster()
        bench.environment["TMPDIR"] = directory
        bench.environment["EDITOR"] = editor
        try await body(&bench, directory)
    }

    @Test(arguments: [
        ("sed -i 's/maxSize: 1/maxSize: 4/'", "Replaced instancegroup/nodes\n  ~ spec.maxSize: 1 -> 4\n"),
        ("true", "Edit cancelled"), ("truncate -s 0", "Edit cancelled"), ("echo '# a remark' >>", "Edit cancelled"),
    ])
    func aFinishedEditLeavesNoFile(editor: String, output: String) async throws {
        try await withEditor(editor) { bench, directory in
            let result = await bench.run(edit)
            #expect(result.code == 0 && result.output.hasPrefix(output), "\(result.text)")
            let left = try FileManager.default.contentsOfDirectory(atPath: directory)
            #expect(left.isEmpty)
        }
    }

    @Test(
        arguments: [
            ("s/maxSize: 1/maxSize: many/", "must be a whole number", "many"),
            ("s/minSize: 1/minSize: 7/", "greater than maxSize", "minSize: 7"),
            ("s/maxSize: 1/maxSize: a: b/", "not valid YAML", "a: b"),
            ("s/name: nodes/name: other/", "cannot be changed", "other"),
            ("s/maxSize: 1/maxSize: 2/;$q1", "failed, so nothing was changed", "maxSize: 2"),
        ],
        [false, true]
    )
    func aRejectedTextIsKept(change: (script: String, reason: String, mark: String), isTerminal: Bool) async throws {
        try await withEditor("sed -i '\(change.script)'") { bench, _ in
            bench.isTerminal = isTerminal
            let writes = await bench.store.count
            let result = await bench.run(edit)
            #expect(result.code == 1 && result.notes.contains(change.reason), "\(result.text)")
            #expect(await bench.store.count == writes)
            let path = String(try #require(result.notes.firstMatch(of: /stored to "(.*)"/)).1)
            let lines = try String(contentsOfFile: path, encoding: .utf8).components(separatedBy: "\n")
            let line = try #require(lines.lastIndex { $0.contains(change.mark) }) + 1
            if let number = result.notes.firstMatch(of: /yaml:(\d+):/) { #expect(Int(number.1) == line) }
        }
    }

    @Test func aRejectedTextIsOpenedAgainWithItsReasons() async throws {
        try await withEditor(
            "sed -i '/^# error: line .*maxSize/h; s/Size: 1$/Size: many/; t; G; s/many\\n#.*/3/; s/\\n.*//'"
        ) {
            bench,
            _ in
            bench.isTerminal = true
            let result = await bench.run(edit).exited(0)
            #expect(result.output.contains("~ spec.maxSize: 1 -> 3"), "\(result.text)")
        }
    }

    @Test func whatChangesWhileTheEditorIsOpenIsMerged() async throws {
        let bench = try await Bench.withCluster()
        let original = APIObject.instanceGroup(try await bench.repository.groups(of: "demo.example.com")[1])
        try await bench.succeed("set ig nodes spec.maxSize=5 --name demo.example.com")
        func plan(_ assignment: String) async throws -> Replacement {
            let changed = try FieldEdit.apply([FieldEdit(setting: assignment)], to: original)
            return try await Replacement(changing: original, to: changed, by: bench.author, in: bench.repository)
        }
        #expect(await refusalCode { _ = try await plan("spec.maxSize=3") }?.contains("theirs is 5") == true)
        let replacement = try await plan("spec.minSize=0")
        #expect(replacement.merged.groups.map { [$0.spec.minSize, $0.spec.maxSize] } == [[0, 5]])
        try await bench.succeed("set ig nodes spec.maxSize=6 --name demo.example.com")
        #expect(await refusalCode { try await replacement.apply() }?.contains("changed by someone else") == true)
    }

    @Test func aNewGroupGoesThroughTheEditor() async throws {
        try await withEditor("sed -i 's/maxSize: 2/maxSize: 6/'") { bench, _ in
            bench.isTerminal = true
            try await bench.succeed(
                "create ig a --name demo.example.com",
                "create ig b --name demo.example.com --edit=false"
            )
            let groups = try await bench.repository.groups(of: "demo.example.com")
            #expect(groups.prefix(2).map(\.spec.maxSize) == [6, 2])
        }
    }

    @Test func fields() async throws {
        var bench = try await Bench.withCluster()
        bench.environment["KOPS_CLUSTER_NAME"] = "demo.example.com"
        var text = ""
        for line in [
            "set cluster demo.example.com spec.kubelet.maxPods=50 spec.kubelet.anonymousAuth=true",
            "set cluster cluster.spec.etcdClusters[*].version=3.5.26", "set cluster spec.kubelet.featureGates=A=true",
            "unset cluster demo.example.com spec.kubelet.featureGates.A spec.kubelet.maxPods",
            "edit cluster --set spec.packages=htop,jq --set metadata.annotations.a.b/c=1",
            "set cluster spec.packages=jq,vim", "unset cluster spec.packages[0]",
            "edit cluster --set spec.packages=zsh --unset spec.packages", "unset cluster spec.kubeDNS.replicas",
            #"set ig nodes spec.nodeLabels["example.com/tier"]=1 spec.minSize=3 spec.maxSize=3"#,
            "edit ig nodes --set spec.fileAssets[0].name=motd --set spec.fileAssets[0].content=a=b",
            "create ig more --subnet local-a --set spec.maxSize=4 --dry-run -oyaml", "create ig more",
        ] {
            text += "$ \(line)\n" + (try await bench.succeed(line)).replacing(/\nTo deploy.*\n/, with: "")
        }
        let writes = await bench.store.count
        for line in [
            "set cluster spec.kubelet.maxPod=5", "unset cluster spec.kublet", "set cluster spec.kubelet.maxPods=many",
            "set cluster spec.kubelet", "set cluster kubelet.maxPods=5", "set cluster metadata.name=a.b",
            "set cluster spec..a=1", "set cluster =1", "set cluster spec.subnets.zone=a",
            "set cluster spec.subnets[5].zone=a",
            "unset cluster spec.subnets[-1]", "set cluster spec.kubelet[0]=a", "set cluster spec.channel.a=b",
            "set cluster spec.cloudLabels=a", "unset cluster spec.channel=a", "set ig node spec.maxSize=1",
            "set ig nodes spec.minSize=9", "unset ig nodes spec.role", "unset ig nodes metadata.labels",
            "create ig more", "create ig Bad_", "create ig b --role Bastion", "create ig b --subnet local-z",
            "create ig b --role Master --set spec.maxSize=2", "delete",
        ] {
            let result = await bench.run(line)
            #expect(result.code == 1, "\(line)")
            text += "$ \(line)\n" + result.notes
        }
        #expect(await bench.store.count == writes)
        try expectGolden(text, "fields.txt")
    }

    @Test func createClusterTakesFieldsToo() async throws {
        let bench = try await Bench.withCluster("--set spec.kubelet.maxPods=50 --unset spec.encryptionConfig")
        let shown = try await bench.succeed("get cluster -oyaml")
        #expect(shown.contains("maxPods: 50") && !shown.contains("encryptionConfig"))
        #expect(await bench.run("create cluster two.example.com --set spec.cloudProvider=mars").code == 1)
    }
}
