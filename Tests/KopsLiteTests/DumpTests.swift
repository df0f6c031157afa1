// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import PKI
import StateStore
import Testing

@testable import KopsLite
@testable import Operations

@Suite struct DumpTests {
    private let name = "demo.example.com"

    /// Takes a dump, and returns its files as tar(1) extracts them.
    private func dump(_ bench: Bench, _ options: String = "") async throws -> [String: String] {
        let (files, directory) = (FileManager.default, NSTemporaryDirectory() + "dump-\(UUID())")
        try files.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? files.removeItem(atPath: directory) }
        let (line, objects) = (
            "toolbox dump --name \(name) --out \(directory)/a.tar \(options)", await bench.store.objects
        )
        try await bench.succeed(line)
        #expect(await bench.store.objects == objects)
        #expect(try files.attributesOfItem(atPath: "\(directory)/a.tar")[.posixPermissions] as? Int == 0o600)
        let tar = try Process.run(
            URL(fileURLWithPath: "/bin/tar"),
            arguments: ["-xf", "\(directory)/a.tar", "-C", directory]
        )
        tar.waitUntilExit()
        try #require(tar.terminationStatus == 0)
        let root = "\(directory)/\(name)-20231114T221320Z"
        var texts: [String: String] = [:]
        for path in try files.subpathsOfDirectory(atPath: root) {
            texts[path] = try? String(contentsOfFile: "\(root)/\(path)", encoding: .utf8)
        }
        return texts
    }

    private func cloud(logging text: String) -> TestCloud {
        let lines = MachineLogs.commands.map {
            (["nodes-1"] + MachineLogs.deadline + $0.arguments).joined(separator: " ")
        }
        let machine = CloudInventory.Machine(
            name: "nodes-1",
            instanceGroup: "nodes",
            role: .node,
            zone: "local-a",
            address: "10.64.0.10",
            state: "running"
        )
        return TestCloud(
            machines: [machine],
            outputs: Dictionary(uniqueKeysWithValues: lines.map { ($0, Array(text.utf8)) })
        )
    }

    @Test func noPlantedSecretIsInTheArchive() async throws {
        try await Bench.withOwnKeyring { bench in
            let encoded = Data("planted-in-base64".utf8).base64EncodedString()
            bench.files = [
                "login": "planted-line-1\nplanted \"line\" 2\n", "docker": #"{"auths": {"r": {"x": "planted-leaf"}}}"#,
            ]
            bench.environment["AWS_SECRET_ACCESS_KEY"] = "planted-environment"
            try await bench.succeed(
                "create secret login -f login --name \(name)",
                "create secret dockerconfig -f docker --name \(name) --for control-plane",
                "set cluster \(name) spec.fileAssets[0].name=a spec.fileAssets[0].content=planted-published"
                    + " spec.fileAssets[1].name=b spec.fileAssets[1].isBase64=true spec.fileAssets[1].content=\(encoded)",
                "update cluster \(name) --yes",
                "set cluster \(name) spec.fileAssets[0].content=planted-pending metadata.annotations.api-token=planted-note",
                "set ig nodes --name \(name) spec.additionalUserData[0].name=a spec.additionalUserData[0].type=text/x-shellscript"
                    + " spec.additionalUserData[0].content=planted-user-data"
            )
            let keyring = try await bench.repository.currentKeyring(of: name)
            let pem = try await bench.repository.secrets(of: name).keyset("kubernetes-ca").keyset.primaryPair?
                .privateKey
            let keys = keyring.readers.map(\.privateKey) + keyring.signing.map(\.privateKey)
            let opaque =
                (keys + [keyring.readers[1].derivedKey(for: "encryption at rest")]).map { $0.base64EncodedString() }
                + (try #require(pem)).split(separator: "\n").filter { $0.count > 20 && !$0.hasPrefix("-") }.map(
                    String.init
                )
                + [encoded, Data((bench.files["login"] ?? "").utf8).base64EncodedString()]
            let quoted = ["line-1", "leaf", "environment", "published", "pending", "note", "user-data", "in-base64"]
            let log = (["kubelet is up", #"planted \"line\" 2"#] + quoted.map { "planted-\($0)" } + opaque).joined(
                separator: "\nlog "
            )
            bench.cloud = cloud(logging: log)
            bench.kubeFailure = "https://admin:planted-url@api is down"
            try await bench.report(.sample("nodes-1", .converging, activity: "planted-line-1"))
            try await bench.report(.sample("nodes-2", .failed, activity: "planted-leaf"), with: nil)

            let files = try await dump(bench)
            for (path, text) in files {
                for secret in ["planted", "cGxhbnRlZ"] + opaque { #expect(!text.contains(secret), "\(path)") }
                if path.hasSuffix(".json") { #expect((try? JSONValue(parsing: Array(text.utf8))) != nil, "\(path)") }
            }
            for (path, words) in [
                "spec/cluster.json": "1.20.2", "generation/nodes/nodes.json": "/srv/kubernetes/assets/a",
                "generation/manifest.json": "test@host", "plan.txt": "~ spec/cluster.json", "cloud.json": "10.64.0.10",
                "validation.txt": "not ready", "dump.txt": "missing: the nodes", "store.txt": "\(name)/head",
                "machines/nodes-1/nodeup.json": "converging", "machines/nodes-1/journal.log": "kubelet is up",
                "unverified/machines/nodes-2/nodeup.json": "failed",
            ] {
                #expect(files[path]?.contains(words) == true, "\(path): \(files[path] ?? "missing")")
            }
        }
    }

    @Test func aBrokenClusterIsDumpedFromTheStoreAlone() async throws {
        var bench = try await Bench.withGeneration()
        bench.cloud = cloud(logging: "entered")
        let machine = String(repeating: "n", count: 63)
        try await bench.report(.sample(machine, .failed))
        await bench.store.remove(try StoreKey("\(name)/spec/cluster.json"), when: .always)
        let files = try await dump(bench, "--skip-machines")
        #expect(files["machines/\(machine)/nodeup.json"]?.contains("failed") == true)
        #expect(files["dump.txt"]?.contains("missing: the plan: the spec of \(name) is missing") == true)
        #expect(files["cloud.json"] != nil && !files.values.contains("entered"))
    }

    @Test func anUnknownClusterIsRefused() async throws {
        let bench = try await Bench.withCluster()
        #expect(await bench.run("toolbox dump other.example.com").notes.contains("there is no cluster other"))
    }

    @Test(arguments: [
        ("a -----BEGIN EC PRIVATE KEY-----\nlog: MHc\n-----END EC PRIVATE KEY----- b", "a X b"),
        ("-----BEGIN PRIVATE KEY-----\nMHc", "X"), ("client-key-data: LS0tLS1CRUdJTiBSU0E= b", "client-key-data: X b"),
        ("a eyJhbGc.eyJzdWI.c2ln b", "a X b"), ("Authorization: Bearer abcdefgh1 b", "Authorization: Bearer X b"),
        ("http://me:word@proxy:3128/", "http://X@proxy:3128/"), ("?X-Amz-Signature=ab12&b", "?X-Amz-Signature=X&b"),
        ("aws_secret_access_key = ab/c\nb", "aws_secret_access_key = X\nb"), ("é --password=ö b", "é --password=X b"),
        (#"+ "content" : "a \"b\" c","#, #"+ "content" : X,"#), (#"{\"auth\":\"a b\"}"#, #"{\"auth\":X}"#),
        ("%20eyJhbGc.eyJzdWI.c2ln", "%20X"), ("https://h/x?sig=ab12&b", "https://h/x?sig=X&b"),
        ("--token-auth-file=/a secrets: 3 sha256:0a1b", "--token-auth-file=/a secrets: 3 sha256:0a1b"), ("", ""),
    ])
    func whatLooksLikeASecretIsRedacted(text: String, expected: String) throws {
        #expect(try Redactor().redacted(text: text).replacing(Redactor.mark, with: "X") == expected)
    }
}
