// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import NodeBuilders
@testable import NodeTasks
@testable import Update

/// What a company's registry, authority and hardening do to a cluster.
@Suite(.tier(.integration)) struct ClosedSiteTests {
    private static let update = "update cluster demo.example.com"
    private static let create = "--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)"

    private static func published(by bench: Bench, for group: String = "nodes") async throws -> NodeConfig {
        try #require(try await CurrentConfiguration(of: "demo.example.com", in: bench.repository)?.nodes[group])
    }

    @Test func aClusterThatHasPulledItsComponentsKeepsDoingSoUntilTheArchivesCome() async throws {
        var bench = try await Bench.withCluster(Self.create + " --set spec.assets.containerRegistry=r.example")
        bench.fileRepository.lacking = [".tar.sha256"]
        try await bench.succeed(Self.update + " --yes", "set cluster demo.example.com spec.containerRuntime=containerd")
        let plan = await bench.run(Self.update, "--yes").exited(0)
        #expect(plan.notes.contains("to get them signed") && plan.notes.contains("kube-proxy.tar"), "\(plan.text)")
        #expect(try await Self.published(by: bench).images?["kube-proxy"]?.hasPrefix("r.example/") == true)

        bench.fileRepository.lacking = []
        #expect(await !bench.run(Self.update, "--yes").exited(0).notes.contains("signed"))
        let objects = try await bench.repository.generations(of: "demo.example.com").current().objects()
        #expect(objects["addons/kube-proxy.json"]?.contains("Never".utf8) == true)

        // Whoever runs the repository cannot end that again.
        bench.fileRepository.lacking = [".tar.sha256"]
        await bench.refuse(Self.update, "--yes", saying: "kube-proxy.tar")
    }

    @Test(arguments: [true, false]) func onlyANewSealedClusterStopsAtItsMirrors(isNew: Bool) async throws {
        let bench = try await Bench.withCluster(Self.create + " --container-runtime containerd")
        if !isNew { try await bench.succeed(Self.update + " --yes") }
        try await bench.succeed(
            #"set cluster demo.example.com spec.assets.sealed=true spec.containerd={"registryMirrors":{"*":["https://m"]}}"#
        )
        #expect(await bench.run(Self.update, "--yes").exited(0).notes.contains("registryFallback") == !isNew)
        try await bench.succeed(Self.update + " --yes")
        #expect(try await Self.published(by: bench).endsAtMirrors == (isNew ? true : nil))
    }

    @Test func aMirrorGetsItsOwnLogin() throws {
        var node = try SampleNode(
            .node,
            of: SampleSpecs.resolved("containerd: {registryMirrors: {docker.io: ['https://m:5000']}}")
        )
        node.inputs.secrets["dockerconfig"] = Array(#"{"auths": {"https://m:5000/v2/": {"auth": "YTpi"}}}"#.utf8)
        node.inputs.config.endsAtMirrors = true
        let settings = node.inputs.registryLogin?.containerdSettings(sandbox: nil, hasMirrors: true)
        #expect(settings == [ContainerdSpec.cri + ["registry", "configs", "m:5000", "auth", "auth"]: "YTpi"])
        #expect(
            try node.texts()["file:/etc/containerd/certs.d/docker.io/hosts.toml"]?.hasPrefix(
                #"server = "https://m:5000""#
            ) == true
        )
    }

    private static func trusting(_ text: String) async throws -> Bench {
        var bench = try await Bench.withCluster(create)
        bench.cloud = TestCloud(isReal: true)
        let quoted = String(decoding: try JSONValue.string(text).encoded(), as: UTF8.self)
        try await bench.edit("cluster", "\nspec:\n", "\nspec:\n  additionalTrustBundle: \(quoted)\n")
        return bench
    }

    @Test func authoritiesComeBeforeTheFirstDownloadAndEveryPackage() async throws {
        let bench = try await Self.trusting("Subject: it's ours\n" + SampleSpecs.authority.replacing("\n", with: " \n"))
        try await bench.succeed(Self.update + " --yes")
        let bundle = try #require(try await Self.published(by: bench).trustBundle)
        #expect(bundle.filter { !$0.isNewline } == SampleSpecs.authority.filter { !$0.isNewline })
        let script = await bench.cloud.userData
        #expect(
            try #require(script.firstRange(of: bundle)).upperBound
                < #require(script.firstRange(of: "download()")).lowerBound
        )

        var node = try SampleNode(.node, of: SampleSpecs.resolved(""))
        node.inputs.config.trustBundle = bundle
        for name in ["package:containerd", "package:iptables", "service:containerd.service"] {
            #expect(try node.needs(of: name).contains("service:nodeup-trust.service"))
        }
    }

    @Test func aPlanNamesACertificateThatHasEndedOrCannotBeRead() async throws {
        let ended = SampleSpecs.authority(madeAt: Date(timeIntervalSince1970: 1_000_000_000))
        let plan = await (try Self.trusting(SampleSpecs.authority + ended)).run(Self.update).exited(0)
        #expect(plan.notes.contains("certificate 2 of 2, Corp Root, has ended on 2011"), "\(plan.notes)")
        let cut = ended.split(separator: "\n").enumerated().filter { $0.offset != 2 }.map(\.element).joined(
            separator: "\n"
        )
        let garbled = ended.split(separator: "\n").enumerated().map {
            $0 == 2 ? String(repeating: "A", count: 64) : String($1)
        }
        let faults = [
            cut: "certificate 1 of 1 cannot be read", garbled.joined(separator: "\n"): "cannot be read",
            "/etc/ca.pem": "no certificate",
        ]
        #expect(throws: (any Error).self) {
            try SampleSpecs.resolved("additionalTrustBundle: '-----BEGIN PRIVATE KEY-----'")
        }
        for (text, words) in faults { try await Self.trusting(text).refuse(Self.update, "--yes", saying: words) }
    }

    @Test func aFileForPodSecurityKeepsTheLimitOnEvents() throws {
        let file =
            "fileAssets: [{name: a, path: /srv/a, content: '{kind: AdmissionConfiguration, plugins: [{name: PodSecurity, path: b}]}'}]"
        let node = try SampleNode(
            .controlPlane,
            of: SampleSpecs.resolved("\(file), kubeAPIServer: {admissionControlConfigFile: /srv/a}")
        )
        #expect(
            try node.document("/srv/a.kopslite.json")["plugins"]?.array?.map { $0["name"] } == [
                "PodSecurity", "EventRateLimit",
            ]
        )
        let pod = try #require(node.texts().first { $0.key.hasSuffix("/kube-apiserver.json") }?.value)
        #expect(
            pod.contains("plugins=NodeRestriction,EventRateLimit") && pod.contains("config-file=/srv/a.kopslite.json")
        )
    }

    @Test(arguments: [
        ("", "sub", "https://i#"), (", oidcUsernameClaim: email", "email", ""),
        (", oidcUsernamePrefix: '-'", "sub", ""), (", extraArgs: {oidc-signing-algs: ES256}", "sub", "https://i#"),
        (", oidcUsernameClaim: email, oidcUsernamePrefix: 'x:'", "email", "x:"),
    ])
    func usersKeepTheirNamesAndAnonymousRequestsStayOut(fields: String, claim: String, prefix: String) throws {
        let spec =
            "kubeAPIServer: {oidcIssuerURL: 'https://i', oidcClientID: c, oidcGroupsClaim: g, oidcRequiredClaim: [a=b=c]\(fields)}"
        let node = try SampleNode(.controlPlane, of: SampleSpecs.resolved(spec))
        let document = try node.document("kopslite-oidc.json")
        let expected: JSONValue = [
            "issuer": ["url": "https://i", "audiences": ["c"]],
            "claimValidationRules": [["claim": "a", "requiredValue": "b=c"]],
            "claimMappings": [
                "username": ["claim": .string(claim), "prefix": .string(prefix)],
                "groups": ["claim": "g", "prefix": ""],
            ],
        ]
        #expect(document["jwt"] == [expected] && document["anonymous"]?["conditions"]?.array?.count == 3)
        let older = try SampleNode(.controlPlane, of: SampleSpecs.resolved(spec, kubernetes: "1.31.4"))
        #expect(older.inputs.config.flags["kube-apiserver"]?["oidc-client-id"] == "c")
    }

    @Test(arguments: [
        ("admissionControlConfigFile: /a", "turns EventRateLimit off"),
        ("authenticationConfigFile: /a", "admits anonymous"),
        ("oidcIssuerURL: 'https://i', oidcClientID: c, oidcCAFile: /a", "admits anonymous"),
        ("oidcIssuerURL: 'https://i', oidcClientID: c, extraArgs: {oidc-signing-algs: ES256}", "no longer narrows"),
        ("auditPolicyFile: /srv/a", "replaces the default"),
    ])
    func aDefaultThatHasToYieldIsNamed(fields: String, words: String) throws {
        let cluster = try SampleSpecs.resolved(
            "fileAssets: [{name: a, path: /srv/a, content: x}], kubeAPIServer: {\(fields)}"
        )
        #expect(
            try cluster.groups.flatMap { try APIServerHardening(of: $0, in: cluster).warnings }.joined().contains(words)
        )
    }
}
