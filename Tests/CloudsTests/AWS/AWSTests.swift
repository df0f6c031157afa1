// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import Platform
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// Clusters on AWS, against moto.
struct AWSTests {
    private static let create = "create cluster --zones us-east-1c"
    private static let unchanged = "No changes need to be applied\n"
    /// A network, its gateway and DHCP options, two volumes, templates, groups, roles and profiles, the secret, three
    /// machines, the two disks that moto gives each, and the queue with its four rules.
    private static let resourceCount = 28

    @Test("a cluster is created, changed and deleted with exact plans and few calls", .tier(.aws)) func life()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed(Self.create)
            try await bench.succeed("set cluster spec.cloudLabels.team=a")
            try await refusals(bench)
            try await templates(bench)
            var plans = try await bench.succeed("update cluster")
            try await bench.succeed("update cluster --yes")
            #expect(try await bench.left().count == Self.resourceCount)
            #expect(try await bench.counted("update cluster", atMost: 44) == Self.unchanged)
            for (object, old, new) in Self.changes {
                try #require(await bench.edit(object, old, new).code == 0)
                plans += "\n# \(new)\n" + (try await bench.succeed("update cluster"))
                try await bench.succeed("update cluster --yes")
                #expect(try await bench.succeed("update cluster") == Self.unchanged, "\(new)")
            }
            let stable = plans.replacing(/\d+ bytes, SHA-256 \w+|\(known after apply\)/, with: "…").replacing(
                /key \w{16}/,
                with: "key …"
            )
            .replacing(/reader-key=\w+/, with: "reader-key=…")
            try expectGolden(stable, "aws-plans.txt")

            try await bench.succeed("create keypair node-reader --force")
            try await bench.succeed("create ig more --edit=false")
            #expect(try await bench.succeed("update cluster --yes").contains("modify secret keys.demo.example.com"))
            #expect(try await bench.succeed("get instances").matches(of: /running/).count == 5)
            try await bench.succeed("delete instancegroup more --yes")
            #expect(try await bench.left().count == Self.resourceCount)
            await bench.run("update cluster --target terraform").expectRefusal("managed by the target direct")
            try #require(await bench.edit("cluster", "172.20.0.0/16", "172.20.0.0/17").code == 0)
            await bench.run("update cluster --yes").expectRefusal("spec.networkCIDR")
            let elsewhere = await bench.run("delete cluster --external --region eu-west-1 --yes").exited(1)
            #expect(elsewhere.notes.contains("is not in eu-west-1"), "\(elsewhere.text)")
            try await bench.counted("delete cluster --yes", atMost: 101)
            #expect(try await bench.left() == [])

            // Counted last, since the templates above had already published a generation and created the secret.
            try await bench.succeed(Self.create)
            try await bench.counted("update cluster --yes", atMost: 120)
            #expect(try await bench.counted("update cluster", atMost: 44) == Self.unchanged)
        }
    }

    private static let changes = [
        (
            "ig nodes", "role: Node",
            "role: Node\n  machineType: m5.large\n  rootVolumeSize: 50"
        ),
        ("ig nodes", "maxSize: 2", "maxSize: 5"), ("cluster", "team: a", "owner: b"),
        ("cluster", "- 0.0.0.0/0", "- 192.0.2.0/24\n  sshAccess: [192.0.2.7/32]"),
        ("cluster", "      name: c\n", "      name: c\n      volumeSize: 30\n"),
    ]

    /// What only AWS can judge is refused by the plan, before anything is created.
    private func refusals(_ bench: AWSBench) async throws {
        let large =
            "additionalUserData: [{name: a.sh, type: text/x-shellscript, content: \(String(repeating: "x", count: 9000))}]"
        let original = try await bench.succeed("get ig nodes -o yaml")
        for field in ["machineType: t3.enormous", "machineType: t4g.medium", "image: ami-0123456789abcdef0", large] {
            let image = "image: 136693071363/debian-13-amd64-*"
            let new = field.hasPrefix("image") ? field : "\(image)\n  \(field)"
            try #require(await bench.edit("ig nodes", image, new).code == 0)
            let refused = await bench.run("update cluster --yes").exited(1)
            #expect(
                refused.notes.contains("InstanceGroup nodes: spec.\(field.prefix { $0 != ":" }): "),
                "\(refused.text)"
            )
            // user-data-too-large
            for words in ["bytes, but AWS allows 16384", "move files to spec.fileAssets, or set spec.compressUserData"]
            {
                #expect(refused.notes.contains(words) == (field == large), "\(refused.text)")
            }
            try await bench.succeed("replace --force -f original.yaml", input: original)
        }
        #expect(try await bench.left() == [])
    }

    private func templates(_ bench: AWSBench) async throws {
        let out = NSTemporaryDirectory() + "templates-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: out) }
        for target in ["terraform", "cloudformation"] {
            try await bench.succeed("update cluster --target \(target) --out \(out) --yes")
            #expect(try await bench.succeed("update cluster --target \(target) --out \(out)") == Self.unchanged)
        }
        #expect(try await bench.left() == ["keys.demo.example.com"])
        let text = try String(contentsOfFile: "\(out)/kubernetes.tf", encoding: .utf8)
        try expectGolden(text.replacing(/reader-key=\w+/, with: "reader-key=…"), "kubernetes.tf")
        try await AWSBench.lint(templateIn: out)

        try "# mine".write(toFile: "\(out)/kubernetes.tf", atomically: true, encoding: .utf8)
        let refused = await bench.run("update cluster --target terraform --out \(out) --yes").exited(1)
        #expect(refused.notes.contains("was not written for this cluster"))
    }

    @Test(
        "throttling, lost responses and late listings double nothing, and a worker's proof is good for nothing else",
        .tier(.aws)
    )
    func faults() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed(Self.create)
            bench.wire.inject(
                AWSWire.Faults(throttles: true, losesResponses: true, lag: 3, denied: "CreateLaunchTemplate")
            )
            let denied = await bench.run("update cluster --yes").exited(1)
            #expect(denied.notes.contains(#""Action": "ec2:CreateLaunchTemplate""#), "\(denied.text)")
            bench.wire.inject(AWSWire.Faults(losesResponses: true, lag: 3))
            try await bench.succeed("update cluster --yes")
            bench.wire.inject(AWSWire.Faults())
            #expect(try await bench.succeed("update cluster") == Self.unchanged)
            #expect(try await bench.left().count == Self.resourceCount)

            try await proofs(bench)

            for key in try await bench.store.list(ClusterLayout(clusterName: "demo.example.com").root()) {
                try await bench.store.remove(key, when: .always)
            }
            // A cluster that has never been updated does not own what has its name.
            try await bench.succeed(Self.create)
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left().count == Self.resourceCount)
            bench.wire.inject(AWSWire.Faults(throttles: true, losesResponses: true, lag: 3))
            try await bench.succeed("delete cluster --external --region us-east-1 --yes")
            #expect(try await bench.left() == [])
        }
    }

    private func proofs(_ bench: AWSBench) async throws {
        func client(_ variables: [String: String] = [:]) -> AWSClient {
            let environment = bench.environment.merging(variables) { $1 }
            return AWSClient(region: "us-east-1", context: StoreContext(http: CurlClient(), environment: environment))
        }
        func checkSignatures(_ isOn: Bool) async throws {
            let (url, body) = ("\(bench.endpoint)/moto-api/reset-auth", Array((isOn ? "0" : "inf").utf8))
            _ = try await CurlClient().send(
                HTTPRequest(method: "POST", url: url, headers: [("Content-Type", "text/plain")], body: body)
            )
        }
        let workers = try await client().instances(of: "demo.example.com").filter { $0.role == .node }
        try #require(workers.count == 2)
        func proof(as role: String) async throws -> [String: String] {
            let session: JSONValue = [
                "RoleArn": "arn:aws:iam::\(workers[0].account):role/\(role)", "RoleSessionName": .string(workers[0].id),
            ]
            let keys = try await client().call(.sts, "AssumeRole", session).part("Credentials")
            return try await client([
                "AWS_ACCESS_KEY_ID": keys["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": keys["SecretAccessKey"],
                "AWS_SESSION_TOKEN": keys["SessionToken"],
            ]).proof(of: "key")
        }
        func isGood(_ proof: [String: String], of subject: String = "key", by worker: Int = 0) async throws -> Bool {
            try await client().verify(proof, of: subject, by: CloudInstance(workers[worker]), in: "demo.example.com")
        }
        let (own, foreign) = try await (proof(as: "nodes.demo.example.com"), proof(as: "masters.demo.example.com"))
        try await checkSignatures(true)
        #expect(try await isGood(own))
        #expect(try await !isGood(own, of: "another key"))
        #expect(try await !isGood(own, by: 1))
        #expect(try await !isGood(foreign))
        #expect(try await !isGood(own.merging(["Token": "a\r\nHost: elsewhere"]) { $1 }))
        try await checkSignatures(false)
    }

    @Test("what has no effect on AWS is refused by name", .tier(.integration)) func unsupported() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        var text = ""
        for options in [
            "--cloud aws", "--zones us-east-1c,us-west-2a",
            "--zones us-east-1c --network-cidr 10.0.0.0/8", "--zones us-east-1c --admin-access 2001:db8::1/32",
            "--zones us-east-1c --image debian/", "--cloud aws --zones cn-north-1a", "--node-size t3.large",
        ] {
            text += "$ kopslite create cluster \(options)\n" + (await bench.run("create cluster \(options)").text)
        }
        try await bench.succeed(Self.create)
        for (object, old, new) in [
            ("ig nodes", "role: Node", "role: Node\n  spotDurationInMinutes: 60"),
            ("ig nodes", "role: Node", "role: Node\n  cloudLabels: {Name: a}"),
        ] {
            text += "# \(new)\n" + (try await bench.edit(object, old, new).text)
        }
        try expectGolden(text, "aws-refusals.txt")
    }
}
