// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import PKI
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Toolbox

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

    @Test("a withheld ARN does not take its region out of a dump") func region() throws {
        var redactor = try Redactor(clouds: .supported)
        redactor.learn(withheld: "arn:aws:kms:us-east-1:123456789012:key/a1b2c3d4")
        #expect(redactor.redacted(text: "us-east-1c key/a1b2c3d4") == "us-east-1c [redacted]")
    }

    @Test(.tier(.integration)) func noPlantedSecretIsInTheArchive() async throws {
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
        try await bench.store.remove(try StoreKey("\(name)/spec/cluster.json"), when: .always)
        let files = try await dump(bench, "--skip-machines")
        #expect(files["machines/\(machine)/nodeup.json"]?.contains("failed") == true)
        #expect(files["dump.txt"]?.contains("missing: the plan: the spec of \(name) is missing") == true)
        #expect(files["cloud.json"] != nil && !files.values.contains("entered"))
    }

    @Test func credentialsInSpecsAreNowhereInTheArchive() async throws {
        try await Bench.withOwnKeyring { bench in
            func declare(_ script: String) async throws {
                let encoded = Data(script.utf8).base64EncodedString()
                try await bench.succeed(
                    "set cluster \(name) spec.fileAssets[0].name=a spec.fileAssets[0].isBase64=true"
                        + " spec.fileAssets[0].content=\(encoded)"
                )
            }
            let update = "update cluster \(name) --yes"
            try await declare("curl -u 'me:planted-old' https://example.com/")
            try await bench.succeed(update)
            try await declare("AccountKey=\"planted-key\"\nget 'x?code=planted-code1'")
            try await bench.succeed(
                "set cluster \(name) spec.assets.mirrors=https://me:p@planted/word@mirror.example.com/files",
                update,
                "set cluster \(name) metadata.annotations.db=me:planted-note@db spec.kubelet.maxPods=44"
                    + " spec.sysctlParameters=kernel.core_pattern=|planted-pipe"
            )
            let quoted = ["me:planted-old", "planted-key", "planted-code1", "p@planted/word", "|planted-pipe"]
            bench.cloud = cloud(logging: quoted.map { "+ use \($0)\n" }.joined())
            let files = try await dump(bench)
            for (path, text) in files { #expect(!text.contains("planted"), "\(path): \(text)") }
            for (path, words) in [
                ("plan.txt", "+ spec.kubelet.maxPods: 44"), ("plan.txt", #"+ metadata.annotations.db: "[redacted]""#),
                ("generation/assets.lock.json", "https://[redacted]@mirror.example.com/[redacted]/kubelet"),
                ("generation/nodes/nodes.json", #""anonymous-auth" : "false""#),
            ] {
                #expect(files[path]?.contains(words) == true, "\(path): \(files[path] ?? "missing")")
            }
        }
    }

    @Test func thePathOnAWebServerIsNowhereInTheArchive() async throws {
        try await Bench.withOwnKeyring { bench in
            try await bench.succeed(
                "set cluster \(name) spec.assets.mirrors=https://mirror.example.com/planted/kubernetes/",
                "update cluster \(name) --yes",
                "set cluster \(name) spec.channel=https://gist.example.com/planted0123456789/raw"
            )
            bench.cloud = cloud(
                logging: "https://mirror.example.com/planted/kubernetes/kubelet\nGET /planted0123456789 /etc/kubernetes"
            )
            let files = try await dump(bench)
            for (path, text) in files { #expect(!text.contains("planted"), "\(path): \(text)") }
            let log = "https://[redacted]/kubelet\nGET /[redacted] /etc/kubernetes"
            #expect(files["machines/nodes-1/journal.log"] == log)
            #expect(files["spec/cluster.json"]?.contains("https://mirror.example.com/[redacted]") == true)
        }
    }

    @Test func onlyTheRepositoryOfAPlainClusterIsWithheld() async throws {
        let bench = try await Bench.withGeneration()
        for (path, bytes) in try await bench.repository.generations(of: name).current().objects() {
            var allowlist = ValueAllowlist(of: path)
            _ = allowlist.shown(try JSONValue(parsing: bytes))
            #expect(allowlist.withheld.allSatisfy { $0 == "10.0.0.1/files" }, "\(path)")
        }
    }

    @Test func noFieldShowsALoginOrAQuery() {
        func paths(of type: String) -> [[String]] {
            (Schema.kops.types[type] ?? [:]).flatMap { name, field in
                [[name], [name, "key"]] + paths(of: field.type).map { [name] + $0 }
            }
        }
        let texts = [
            "https://me:a@planted/b@host", "me:planted@host", "http://me:planted?@host", "h/?a=b@c&d=planted",
            "https://host/repository@planted/files",
        ]
        for (object, type) in [("spec/cluster.json", "cluster"), ("spec/instancegroups/a.json", "instanceGroup")] {
            var allowlist = ValueAllowlist(of: object)
            for path in paths(of: type) + [["unknown"]] {
                let shown = allowlist.shown(.array(texts.map(JSONValue.string)), at: ["spec"] + path)
                #expect(shown.array?.contains { $0.string?.contains("planted") == true } == false, "\(path)")
            }
        }
    }

    @Test func forgedObjectsNeitherCensorNorForgeLines() async throws {
        try await Bench.withOwnKeyring { bench in
            bench.cloud = cloud(logging: "\u{1B}[1mevidence\u{1B}[0m\r\n")
            let forged = #"{"token": "evidence", "\u202E\u009B": "\u001B[2J"}"#
            for path in ["discovery/a.json", "spec/a.json", "discovery/b\nready\u{202E}", "etcd/c"] {
                let bytes = Array((path.hasSuffix(".json") ? forged : "\u{1B}[2J\u{202E}").utf8)
                try await bench.store.write(bytes, to: StoreKey("\(name)/\(path)"), when: .always)
            }
            let files = try await dump(bench)
            #expect(files["machines/nodes-1/journal.log"] == "evidence\n")
            #expect(files["store.txt"]?.contains("\nready") == false)
            for (path, text) in files {
                #expect(!text.unicodeScalars.contains { "\u{1B}\u{9B}\u{202E}".unicodeScalars.contains($0) }, "\(path)")
            }
        }
    }

    @Test func aSymbolicLinkCostsOnlyItself() async throws {
        let (bench, directory) = (try await Bench.withGeneration(), NSTemporaryDirectory() + "store-\(UUID())")
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let store = FileStore(directory: FilePath(directory))
        for (key, object) in await bench.store.objects {
            try await store.write(object.bytes, to: key, when: .always)
        }
        for path in ["spec/instancegroups/nodes.json", "generations/1/objects/nodes/nodes.json"] {
            try FileManager.default.removeItem(atPath: "\(directory)/\(name)/\(path)")
            try FileManager.default.createSymbolicLink(atPath: "\(directory)/\(name)/\(path)", withDestinationPath: "/")
        }
        let dump = ClusterDump(of: name, in: ClusterRepository(store: store), world: bench)
        let (archive, omissions) = try await dump.take(skipsMachines: true)
        for path in ["Z/spec/cluster.json", "Z/generation/assets.lock.json", "Z/generation/spec/cluster.json"] {
            #expect(Data(archive).range(of: Data(path.utf8)) != nil, "\(path)")
        }
        #expect(omissions.contains { $0.hasPrefix("nodes/nodes.json") && $0.contains("symbolic link") })
    }

    @Test func anUnknownClusterIsRefused() async throws {
        let bench = try await Bench.withCluster()
        await bench.refuse("toolbox dump other.example.com", saying: "there is no cluster other")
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
        ("--anonymous-auth=false basic-auth=a:b", "--anonymous-auth=false basic-auth=X"),
    ])
    func whatLooksLikeASecretIsRedacted(text: String, expected: String) throws {
        #expect(try Redactor(clouds: .supported).redacted(text: text).replacing(Redactor.mark, with: "X") == expected)
    }
}
