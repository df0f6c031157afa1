// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import TestSupport
import Testing

@testable import CommandTesting
@testable import KopsLite

/// The steps of kops' guides and of kubetest2-kops.
struct GuideStepsTests {
    private static let lines = """
        create cluster --name a.b --cloud aws --kubernetes-version v1.33.7 --ssh-public-key k --set cluster.spec.nodePortAccess=0.0.0.0/0
        create cluster a.b --discovery-store s3://keys --cloud-labels a=b,c=d --admin-access 192.0.2.1/32 --control-plane-count 1
        create cluster a.b --control-plane-volume-size 48 --node-count 4 --node-volume-size 48 --target terraform --out t --yes
        create cluster --zones a,b --control-plane-zones a,b --topology private --bastion --kubernetes-feature-gates +A,-B a.b
        create --filename f --name a.b
        create ig master-b --subnet b --role Master
        create keypair all
        create keypair kubernetes-ca --primary --cert c --key k --name a.b
        create secret encryptionconfig -f f --force
        create secret ciliumpassword -f f --force
        create secret --name a.b dockerconfig -f f
        create secret --name a.b sshpublickey admin -i k
        delete cluster --name a.b --yes --interval=60s --wait=60m
        delete secret secret s
        delete sshpublickey --name a.b sshpublickey
        distrust keypair all
        edit instancegroup --name a.b nodes --set spec.minSize=1
        export kubecfg --admin=24h
        get assets -o json
        get cluster a.b -ojson --full
        get instancegroups --name a.b -ojson
        get keypairs --distrusted
        get secrets s --type secret -oplaintext
        promote keypair all
        reconcile cluster a.b --yes
        replace --force -f f
        rolling-update cluster --cloudonly --force --instance-group-roles master --master-interval=1s --node-interval=1s --yes
        toolbox dump --name a.b --dir d --private-key k --ssh-user u --max-nodes 3 --node-dump-timeout 1m0s
        toolbox template --template t --output o --values v --name a.b
        update cluster --yes --admin --name a.b --target terraform --out t
        update cluster a.b --yes --user u --internal --target terraform
        update cluster a.b --yes --lifecycle-overrides IAMRole=ExistsAndWarnIfChanges,IAMRolePolicy=ExistsAndWarnIfChanges
        update cluster a.b --yes --phase cluster
        update cluster --prune --yes --instance-group-roles=control-plane,apiserver
        upgrade cluster a.b --yes
        validate cluster --name a.b --count 10 --wait 15m0s --interval 10s
        """

    @Test func eachLineIsUnderstood() {
        for line in Self.lines.split(separator: "\n") {
            #expect(throws: Never.self, "\(line)") {
                let words: [String] = line.split(separator: " ").map(String.init)
                _ = try Root.parseAsRoot(Invocation(words, in: .kops).arguments)
            }
        }
    }

    @Test func anEncryptionConfigGetsAWarningAndIsNotStored() async throws {
        var bench = try await Bench.withCluster().asKops
        bench.environment["KOPS_CLUSTER_NAME"] = "demo.example.com"
        bench.files["f"] = "kind: EncryptionConfiguration\n"
        for line in ["create secret encryptionconfig -f f", "delete secret encryptionconfig"] {
            let result = await bench.run(line)
            #expect(result.code == 0 && result.notes.hasPrefix("warning: "), "\(result.text)")
            #expect(try await !bench.output(of: "get secrets").contains("encryptionconfig"))
        }
    }

    @Test func aSecretIsPrintedAsItWasGiven() async throws {
        try await Bench.atHome { bench, _ in
            bench.files["f"] = "a\r\nb"
            try await bench.output(of: "create secret s -f f --for node")
            let printed = try await bench.output(of: "get secrets s -o plaintext")
            #expect(printed == "a\r\nb\n")
            let token = await bench.run("get secrets kube -o plaintext")
            #expect(token.code == 1 && token.notes.contains("export kubeconfig"))
        }
    }

    @Test(arguments: [
        ("a: 1\nb: 2\na: 3\n", "{b: 2, a: 3}"), ("a:\n  x: 1\n  x: 2\nb: 2\na: {y: 1}\n", "{b: 2, a: {y: 1}}"),
        ("l:\n- é: 1\n  b: 2\n  é: 3\n", "{l: [{b: 2, é: 3}]}"), ("{é: 0, a: 1, a: 2, 'a': 3}", "{é: 0, a: 3}"),
        ("\u{FEFF}a: 1\r\na: 2\r\n", "{a: 2}"),
        ("m:\n  t: |\n    x\n  a: 1\n  a: 2\n", #"{m: {t: "x\n", a: 2}}"#),
    ])
    func theLastOfARepeatedKeyCounts(text: String, expected: String) throws {
        let unique = try RepeatedKey.keepingLast(in: text, file: "f")
        let found = try YamlDocument.all(in: unique.text, file: "f").map(\.value)
        #expect(try found == YamlDocument.all(in: expected, file: "f").map(\.value))
        #expect(!unique.warnings.isEmpty)
        #expect(unique.text.utf8.count(where: { $0 == 10 }) == text.utf8.count(where: { $0 == 10 }))
    }

    @Test func onlyKopsReadsARepeatedKeyAndNeverASecondObject() async throws {
        var bench = try await Bench.withCluster()
        let group = try await bench.output(of: "get ig nodes --name demo.example.com -o yaml")
        bench.files["f"] = group.replacing("  role: Node\n", with: "  role: Node\n  role: Node\n")
        bench.files["two"] = group + group
        let lenient = await bench.asKops.run("replace -f f")
        #expect(lenient.code == 0 && lenient.notes.contains("spec.role: is given twice"), "\(lenient.text)")
        #expect(await bench.run("replace -f f").code == 1)
        await bench.asKops.refuse("replace -f two", saying: "put a line with ---")
    }

    @Test(arguments: [
        ("192.168.1.200-192.168.1.220", false), ("192.168.2.200-192.168.2.220", true), ("192.168.1.0/24", true),
        ("192.168.1.1-192.168.1.254", true), ("192.168.1.200-192.168.2.1", true), ("192.168.1.2-192.168.1.254", true),
    ])
    func aRangeForBalancersIsAPartOfTheNetwork(range: String, isWarnedOf: Bool) async {
        let result = await Bench().run(
            "create cluster demo.example.com --zones local-a --kubernetes-version 1.33.7 --network-cidr 192.168.1.0/24",
            "--set spec.metalLB.addresses=\(range)"
        )
        #expect(result.code == 0 && result.notes.contains("spec.metalLB.addresses") == isWarnedOf, "\(result.text)")
    }

    @Test func aChartsPasswordIsInNoDifference() async throws {
        let bench = try await Bench.withCluster()
        let chart = #"{"chart":"./app","values":{"auth":{"password":"hunter2"},"replicas":77}}"#
        for field in ["spec.addons=[\(chart)]", "spec.addons=[\(chart.replacing("hunter2", with: "hunter3"))]"] {
            let result = await bench.run("set cluster demo.example.com \(field)")
            #expect(result.code == 0 && result.text.contains("(hidden)"), "\(result.text)")
            #expect(!result.text.contains("hunter"), "\(result.text)")
        }
    }

    @Test(.tier(.integration)) func aGroupThatMayNotBeDrainedIsLeftOut() async throws {
        let world = try await FleetWorld(workers: 2, rollingUpdate: "drainAndTerminate: false")
        let result = await world.run("rolling-update cluster demo.example.com --instance-group nodes --force --yes")
        #expect(result.code == 0 && result.output.contains("No rolling-update required."), "\(result.text)")
        #expect(result.notes.contains("nodes needs an update"))
    }
}
