// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import ObjectStores
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Files as people have them.
struct PeoplesFileTests {
    private static func file(cluster: String = "", group: String = "") -> String {
        """
        apiVersion: kops.k8s.io/v1alpha2
        kind: Cluster
        metadata: {name: a.example.com}
        spec: {cloudProvider: local, kubernetesVersion: 1.34.3, subnets: [{name: a, zone: local-a}], \(cluster)}
        ---
        apiVersion: kops.k8s.io/v1alpha2
        kind: InstanceGroup
        metadata: {name: cp, labels: {kops.k8s.io/cluster: a.example.com}}
        spec: {role: Master, \(group)}
        ---
        apiVersion: kops.k8s.io/v1alpha2
        kind: InstanceGroup
        metadata: {name: nodes, labels: {kops.k8s.io/cluster: a.example.com}}
        spec: {role: Node}

        """
    }

    private func create(_ text: String, _ options: String = "") async -> Bench.Result {
        await Bench(files: ["f": text]).run("create -f f \(options)")
    }

    @Test(arguments: [
        "certManager: {enabled: false}", "cloudControllerManager: {}",
        "cloudConfig: {awsEBSCSIDriver: {enabled: false}}",
        "kubeDNS: {nodeLocalDNS: {enabled: false, memoryRequest: 5Mi}}", "hooks: []",
        "nodeTerminationHandler: {enabled: false}",
    ])
    func whatIsTheCaseAnywayIsAccepted(field: String) async {
        let result = await create(Self.file(cluster: field))
        #expect(result.code == 0 && result.notes.isEmpty, "\(result.text)")
    }

    @Test func anotherBucketGetsAWarningThatNamesBoth() async {
        let result = await create(Self.file(cluster: "configBase: s3://old/a.example.com"))
        #expect(
            result.code == 0 && result.notes.contains("s3://old/") && result.notes.contains(Bench().store.url),
            "\(result.text)"
        )
    }

    @Test func unknownFieldsPassOnlyOnRequest() async throws {
        let bench = Bench(files: ["f": Self.file(cluster: "colour: red", group: "size: 3")])
        #expect(await bench.run("create -f f").code == 1)
        let result = await bench.run("create -f f --validate=warn")
        #expect(
            result.code == 0 && result.notes.contains("f:4: spec.colour") && result.notes.contains("f:9: spec.size"),
            "\(result.text)"
        )
        #expect(try await !bench.succeed("get all a.example.com -o yaml").contains("colour"))
    }

    @Test func aStrayKeyAtTheTopPassesOnRequestToo() async {
        let result = await create("channel: stable\n" + Self.file(), "--validate=warn")
        #expect(result.code == 0 && result.notes.contains("f:1: channel"), "\(result.text)")
    }

    @Test(arguments: [
        ("gossipConfig: {protocol: mesh}", "spec.gossipConfig: has no effect"),
        ("metricsServer: {insecure: true}", "has no effect without enabled: true"),
        ("docker: {logDriver: local}", "spec.docker: has no effect"),
        ("kubelet: {cloudProvider: external}", "spec.kubelet.cloudProvider: has no effect"),
        ("kubelet: {extraConfig: {maxPod: 9}}", "did you mean maxPods?"),
        ("kubeAPIServer: {tokenAuthFile: /srv/a}", "nothing declares the file /srv/a"),
    ])
    func aHarmlessFieldGetsAWarning(field: String, words: String) async {
        let result = await create(Self.file(cluster: field))
        #expect(
            result.code == 0 && result.notes.hasPrefix("warning: f:4: ") && result.notes.contains(words),
            "\(result.text)"
        )
    }

    @Test func allProblemsComeInOneRound() async {
        let text = Self.file(
            cluster: "networking: {weave: {}}, colour: red, kubelet: {maxPods: -1}",
            group: "minSize: x, taints: [a]"
        )
        let lines = await create(text).exited(1).notes.split(separator: "\n")
        let fields = ["networking.weave", "colour", "kubelet.maxPods", "minSize", "taints[0]"]
        #expect(
            lines.count == fields.count
                && fields.allSatisfy { field in lines.contains { $0.contains("spec.\(field):") } },
            "\(lines)"
        )
    }

    @Test(arguments: [
        #"fileAssets: [{name: "a\nb", content: "x\n"}]"#, #"cloudLabels: {"a\eb": c}"#, #"channel: "a\rb""#,
    ])
    func aControlCharacterIsRefused(field: String) async {
        let result = await create(Self.file(cluster: field))
        #expect(result.code == 1 && !result.notes.contains("\u{1B}") && !result.notes.contains("\r"), "\(result.text)")
    }

    private static let bomb = (1...10).reduce("a0: &a0 [x, x]\n") {
        $0 + "a\($1): &a\($1) [\(String(repeating: "*a\($1 - 1), ", count: 9))]\n"
    }

    @Test(
        arguments: [
            (bomb + "? *a10\n: x", "50000 values"), ("a: &a [x]\n*a : y", "f:2: a key must be text"),
            (String(repeating: "[", count: 200), "100 levels"), (String(repeating: "[", count: 5000), "100 levels"),
            (String(repeating: "---\na: b\n", count: 10_001), "10000 documents"),
            (String(repeating: "---\na: b\n", count: 200), "first 100 of"),
            ("a:\n\u{A0} b: c", "f:2: has a non-breaking space"),
            ("a: b\nkind:\u{A0}Cluster", "f:2: has a non-breaking space"),
            ("a:\n\tb: c", "f:2: is not valid YAML: the line is indented with a tab"),
            ("kind: a\n\nkind: b", "f:3: kind: is given twice; put a line with ---"),
        ].enumerated().map { Refusal(number: $0, text: $1.0, words: $1.1) }
    )
    func aRefusalNamesTheLimitOrTheCause(refusal: Refusal) async {
        await create(refusal.text).expectRefusal(refusal.words)
    }

    struct Refusal: CustomTestStringConvertible {
        let number: Int
        let text, words: String
        var testDescription: String { "\(number): \(words)" }
    }

    @Test func anAddOnMeansWhatItMeansToKubectl() throws {
        let read = try YamlDocument.manifest("a: y\nb: !!str y\nc: !!binary aGk=\non: N", file: "f")
        #expect(read == [["a": true, "b": "y", "c": "hi", "true": false]])
    }

    @Test func aKeyWithAByteOrderMarkIsAKey() {
        let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"
        #expect(SSHCredential(publicKey: "\u{FEFF}\(key)\r\n", cluster: "a").line == key)
    }

    @Test(arguments: [
        "[admin]\naws_access_key_id = X\naws_secret_access_key = Y\n[default]\nAWS_ACCESS_KEY_ID: AKIAIOSFODNN7EXAMPLE\r\naws_secret_access_key=s\n# Y",
        "\u{FEFF}Access key ID,Secret access key\r\nAKIAIOSFODNN7EXAMPLE,s\r\n",
        "User name,Password,Access key ID,Secret access key,Console login link\nr2,Y,AKIAIOSFODNN7EXAMPLE,s,https://a",
    ])
    func aMachineGetsOneKey(file: String) throws {
        let handed = try CredentialExtract.file(for: "s3://state", from: Array(file.utf8), named: "f")
        #expect(
            String(decoding: handed, as: UTF8.self)
                == "[default]\naws_access_key_id = AKIAIOSFODNN7EXAMPLE\naws_secret_access_key = s\n"
        )
    }

    @Test(
        arguments: [
            "", "[r2]\naws_access_key_id = a\naws_secret_access_key = s", "[default]\nrole_arn = a",
            "[https://other]\ntoken = t",
        ],
        ["s3://state", "https://state"]
    )
    func aFileWithoutTheMachinesKeyIsRefused(file: String, store: String) {
        #expect(throws: Failure.self) { try CredentialExtract.file(for: store, from: Array(file.utf8), named: "f") }
    }
}
