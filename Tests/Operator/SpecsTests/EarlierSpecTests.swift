// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Specs that an earlier release has accepted, and scripts that edit them.
@Suite(.tier(.integration))
struct EarlierSpecTests {
    private let name = "demo.example.com"

    /// A published cluster whose stored spec has further fields.
    private func bench(with fields: JSONValue) async throws -> Bench {
        var bench = try await Bench.withGeneration()
        bench.environment["KOPS_CLUSTER_NAME"] = name
        var document = try await bench.repository.existing(name).document
        for (field, value) in fields.object ?? [:] { document["spec"]?[field] = value }
        try await bench.authenticated.write(
            document.encoded(),
            to: ClusterLayout(clusterName: name).cluster(),
            when: .always
        )
        return bench
    }

    @Test(
        arguments: [
            ["controlPlaneKubelet": ["maxPods": 50]], ["kubelet": ["enforceNodeAllocatable": ["pods"]]],
            ["kubeProxy": ["masqueradeAll": true, "proxyMode": ""]], ["kubeDNS": ["provider": "KubeDNS"]],
            ["kubeAPIServer": ["serviceNodePortRange": "30000+2767"]], ["packages": ["jq=1.6-2.1"]],
            ["iam": ["legacy": false, "allowContainerRegistry": true]],
        ] as [JSONValue]
    )
    func itIsPublishedAgain(fields: JSONValue) async throws {
        #expect(try await bench(with: fields).succeed("update cluster --yes").contains("publish generation 2"))
    }

    @Test func daysReachTheProgramAsHours() async throws {
        let bench = try await bench(with: ["kubeAPIServer": ["eventTTL": "1d12h"]])
        try await bench.succeed("update cluster --yes")
        let config = try await bench.repository.generations(of: "demo.example.com").current().controlPlaneNode()
        #expect(config?.flags["kube-apiserver"]?["event-ttl"].flatMap(GoText.seconds) == 129_600.0)
        #expect(config?.flags["kube-apiserver"]?["event-ttl"]?.contains("d") == false)
    }

    @Test(
        arguments: [
            ["iam": ["legacy": true]], ["sshAccess": ["192.0.2.0/24", "198.51.100.0/24"]],
            ["kubeAPIServer": ["eventTTL": "1w"]],
            ["kubeProxy": ["conntrackMin": 1], "kubelet": ["maxPods": -1]],
        ] as [JSONValue]
    )
    func aRefusedFieldStopsOnlyAnUpdate(fields: JSONValue) async throws {
        let bench = try await bench(with: fields)
        let lines = [
            "get all -o yaml", "get clusters", "get instances", "get keypairs",
            "export kubeconfig --admin --kubeconfig /dev/null", "delete cluster",
        ]
        for line in lines { try await bench.succeed(line) }
        #expect(await bench.run("validate cluster").exited(2).output.contains("INSTANCE GROUPS"))
        let remedy = try #require(
            await bench.run("update cluster --yes").exited(1).notes.firstMatch(of: /kopslite (unset .*)/)
        )
        try await bench.succeed(remedy.1.replacing("'", with: "").description)
        try await bench.succeed("update cluster --yes")
    }

    @Test func refusedFieldsAreRemovedFromOneObjectAfterTheOther() async throws {
        let bench = try await bench(with: ["iam": ["legacy": true]])
        var group = try #require(await bench.repository.groups(of: name).last).document
        group["spec"]?["kubelet"] = ["maxPods": -1]
        try await bench.authenticated.write(
            group.encoded(),
            to: ClusterLayout(clusterName: name).instanceGroup("nodes"),
            when: .always
        )
        let remedies = await bench.run("update cluster").exited(1).notes.matches(of: /kopslite (unset .*)/)
        #expect(remedies.count == 2)
        for remedy in remedies { try await bench.succeed(String(remedy.1)) }
        try await bench.succeed("update cluster --yes")
    }

    @Test func theSecondOfTwoScriptsIsRefused() async throws {
        var bench = try await bench(with: [:])
        let seen = try await bench.succeed("get ig nodes -o json")
        bench.files = [
            "first": seen.replacing(#""maxSize" : 1"#, with: #""maxSize" : 7"#),
            "second": seen.replacing(#""maxSize" : 1"#, with: #""maxSize" : 3"#),
        ]
        for _ in 1...2 { try await bench.succeed("replace -f first") }
        await bench.refuse("replace -f second", saying: "has been changed since the file was made")
        bench.files["copy"] = seen.replacing(#""name" : "nodes""#, with: #""name" : "more""#)
        try await bench.succeed("replace -f copy")
        let kept = try await bench.succeed("get ig nodes -o yaml")
        #expect(kept.contains("maxSize: 7") && !kept.contains("resourceVersion"))
    }

    @Test(arguments: [
        "keyring.json", "head", "applied/instancegroups/nodes.json", "etcd/main/identity.json",
        "private/control-plane/kubernetes-ca",
    ])
    func aNewerFormatIsNeitherDamagedNorRewritten(object: String) async throws {
        var bench = try await bench(with: [:])
        bench.files["group"] = try await bench.succeed("get ig nodes -o yaml")
        let keys = try await bench.store.list(ClusterLayout(clusterName: name).root())
        let key = try keys.first { $0.description.contains(object) } ?? StoreKey("\(name)/\(object)")
        let found = try await bench.store.read(key).map { ObjectAuthenticator.removingCode(from: $0.bytes) }
        var document = try found.map { try JSONValue(parsing: $0) } ?? [:]
        document["format"] = 2
        try await bench.authenticated.write(document.encoded(), to: key, when: .always)
        let before = try await bench.store.read(key)?.bytes
        var said = ""
        for line in ["replace -f group", "etcd status", "update cluster --yes"] {
            let result = await bench.run(line)
            if result.text.contains("written by a newer kopslite") { result.exited(1) }
            said += result.text
        }
        #expect(said.contains("written by a newer kopslite") && !said.contains(/damaged|lost/), "\(said)")
        #expect(try await bench.store.read(key)?.bytes == before)
    }

    @Test func aKeyringKeepsWhatItDoesNotKnow() throws {
        var document = try JSONValue(parsing: Keyring(cluster: name, notAfter: .distantFuture).encoded())
        document["later"] = ["a": 1]
        var key = try #require(document["signing"]?.array?.first)
        key["later"] = true
        document["signing"] = [key]
        var keyring = try Keyring(decoding: document.encoded(), for: name)
        (keyring.revision, document["revision"]) = (5, 5)
        #expect(try JSONValue(parsing: keyring.encoded()) == document)
    }
}
