// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import Foundation
import Subprocess
import SystemPackage
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting

struct CatalogueTests {
    @Test func everyEntryIsReadAndHasOnlyFieldsOfKops() throws {
        let entries = Catalogue.standard.entries
        #expect(
            entries.count
                == (try FileManager.default.contentsOfDirectory(
                    atPath: inRepository("Sources/Operator/Catalogue/Entries")
                ).count)
        )
        for entry in entries {
            for path in [entry.field] + entry.defaults.keys.map({ "\(entry.field).\($0)" }) {
                let field = path.split(separator: ".").reduce(Schema.Field?(.init(kind: .object, type: "cluster"))) {
                    field,
                    name in
                    field.flatMap { Schema.kops.types[$0.type]?[String(name)] }
                }
                #expect(field != nil, "\(path)")
            }
            #expect(
                entry.allFiles.allSatisfy { $0.url.hasPrefix("https://") && $0.sha256?.isSHA256 != false },
                "\(entry.name)"
            )
            #expect(Set(entry.allFiles.map(\.path)).count == entry.allFiles.count, "\(entry.name)")
        }
    }

    @Test(arguments: [
        (
            "networking: {cilium: {bpfNATGlobalMax: 1}}",
            "spec.networking.cilium.bpfNATGlobalMax: is not supported; remove it, and give the add-on cilium values"
        ),

        ("networking: {cilium: {enableBPFMasquerade: true}}", "keeps the agent from starting beside kube-proxy"),
        ("networking: {flannel: {backend: udp}}", "backend: must be vxlan"),
        ("networking: {flannel: {}}, kubeProxy: {enabled: false}", "does not serve Services"),
        ("networking: {flannel: {}, calico: {}}", "selects two pod networks"),
        ("networking: {amazonvpc: {}}", "spec.networking.amazonvpc: is not supported on"),

        ("addonOverrides: [{name: kube-dsn}]", "did you mean kube-dns?"),
        ("addonOverrides: [{name: kube-dns, values: {a: b}}]", "values: is only for add-ons that are charts"),
        ("addonOverrides: [{name: kube-dns, patches: [{spec: {}}]}]", "patches[0]: has no patch"),
        ("networking: {calico: {}}, addonOverrides: [{name: calico, enabled: false}]", "enabled: is only for"),
        (
            "addonOverrides: [{name: metrics-server, enabled: true, version: v9.9.9}]",
            "has no release v9.9.9 of metrics-server; it has v0.8.1"
        ),
    ])
    func whatCannotWorkIsRefusedByName(fields: String, reason: String) {
        let error = #expect(throws: InvalidCluster.self) { try SampleSpecs.resolved(fields) }
        #expect(error.map { "\($0)" }?.contains(reason) == true, "\(error.map { "\($0)" } ?? "")")
    }

    @Test(arguments: [("1.34.3", "v1.34.6"), ("1.27.0", "v1.27.8"), ("1.37.0-rc.1", "v1.37.0")])
    func theReleaseFollowsKubernetes(kubernetes: String, version: String) throws {
        let cluster = try SampleSpecs.resolved("clusterAutoscaler: {enabled: true}", in: "aws", kubernetes: kubernetes)
        #expect(Catalogue.standard.addons(of: cluster) { _ in false }.map(\.version) == [version])
    }

    /// A chart with one template, as an archive.
    private func chart(_ template: String) async throws -> [UInt8] {
        let folder = NSTemporaryDirectory() + "chart-\(UUID())"
        try FileManager.default.createDirectory(atPath: "\(folder)/small/templates", withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try "apiVersion: v2\nname: small\nversion: 1.0.0\n".write(
            toFile: "\(folder)/small/Chart.yaml",
            atomically: false,
            encoding: .utf8
        )
        try "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: \(template)\n"
            .write(toFile: "\(folder)/small/templates/map.yaml", atomically: false, encoding: .utf8)
        return try await Subprocess.run(
            .name("tar"),
            arguments: ["-cz", "-C", folder, "small"],
            output: .bytes(limit: 1 << 20)
        ).standardOutput
    }

    private func rendered(_ template: String, helm: String = AddonCorpus.helm) async throws -> JSONValue? {
        let entry = """
            {name: cilium, field: networking.cilium, chart: true, namespace: kube-system, files: [small.tgz], settings: {clusterName: },
            releases: [{version: 1.0.0, kubernetes: ">=1.20.0"}], values: {a: "${settings.clusterName}", b: theirs}}
            """
        let fields =
            "networking: {cilium: {clusterName: '{{ x }}, y=z'}}, addonOverrides: [{name: cilium, values: {b: mine}}]"
        let addons = Catalogue(entries: [Array(entry.utf8)], parse: YamlDocument.manifest).addons(
            of: try SampleSpecs.resolved(fields)
        ) { _ in false }
        return try await addons[0].objects(from: [chart(template)], helm: Helm(environment: ["KOPSLITE_HELM": helm]))
            .first?["data"]
    }

    @Test(.tier(.integration), .enabled(if: AddonCorpus.hasHelm, "helm is not installed; see Tests/tools/test-helm"))
    func aChartGetsItsValuesAndMustRenderAlikeTwice() async throws {
        let data = try await rendered(
            "{a: {{ quote .Values.a }}, b: {{ .Values.b }}, k: {{ .Capabilities.KubeVersion.Version }}}"
        )
        #expect(data == ["a": "{{ x }}, y=z", "b": "mine", "k": "v1.34.0"])
        let unstable = await #expect(throws: Failure.self) { try await rendered("{a: {{ randAlpha 20 }}}") }
        #expect(unstable?.message == "the chart of cilium renders differently each time, in small/templates/map.yaml")
        let refused = await #expect(throws: Failure.self) { try await rendered(#"{{ fail "say why" }}"#) }
        #expect(refused?.code == "chart-refused" && refused?.message.contains("say why") == true)
    }

    @Test func withoutHelmItSaysWhatToInstall() async {
        let failure = await #expect(throws: Failure.self) { try await rendered("{}", helm: "/absent") }
        #expect(failure?.code == "helm-missing" && failure?.hint?.hasPrefix("install helm") == true)
    }
}
