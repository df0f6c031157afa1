// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import Foundation
import KubeAPI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// The charts of `spec.addons`, rendered by the real helm.
@Suite(.tier(.integration), .enabled(if: AddonCorpus.hasHelm, "helm is missing: run Tests/tools/test-helm"))
struct ChartAddonTests {
    /// A folder with the chart `app`, and with a helm whose registries and repositories have that chart.
    private final class Site {
        let path = NSTemporaryDirectory() + "charts-\(UUID())"

        init(_ template: String) throws {
            try write("apiVersion: v2\nname: app\nversion: 1.0.0\n", to: "app/Chart.yaml")
            try write("text: plain\nlimits: {cpu: 1}\n", to: "app/values.yaml")
            try write(template, to: "app/templates/all.yaml")
            let script = """
                #!/bin/bash
                [ "$1" != repo ] || exit 1
                [ "$1" = pull ] || exec \(AddonCorpus.helm) "$@"
                [[ $2 != oci:* || $* = *--plain-http* ]] || { echo 'server gave HTTP response to HTTPS client' >&2; exit 1; }
                tar --sort=name --mtime=@0 -C \(path) -cz app > "${!#}/app.tgz"

                """
            try write(script, to: "helm")
            try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: "\(path)/helm")
        }

        deinit { try? FileManager.default.removeItem(atPath: path) }

        func write(_ text: String, to name: String) throws {
            let file = URL(fileURLWithPath: "\(path)/\(name)")
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try Data(text.utf8).write(to: file)
        }

        func removeChart() throws { try FileManager.default.removeItem(atPath: "\(path)/app") }

        /// In the fields, `FOLDER` stands for the chart's folder.
        func resolve(
            _ fields: String,
            after earlier: ResolvedAddons? = nil,
            accepting: Bool = false
        ) async throws -> ResolvedAddons {
            var bench = Bench()
            bench.environment["KOPSLITE_HELM"] = "\(path)/helm"
            let cluster = try SampleSpecs.resolved(fields.replacing("FOLDER", with: "\(path)/app"))
            return try await AddonResolver(
                cluster: cluster,
                earlier: earlier?.published,
                world: bench,
                acceptsNewDigests: accepting
            ).resolve()
        }

        /// What the operator reads; empty if nothing is refused.
        func refusal(_ fields: String, after earlier: ResolvedAddons? = nil) async -> String {
            do {
                _ = try await resolve(fields, after: earlier)
                return ""
            } catch {
                return CommandFailure.lines(of: error).joined(separator: "\n")
            }
        }
    }

    private static let folder = "addons: [{chart: FOLDER}]"

    @Test func aSecretThatOnlyASkippedHookMakesIsNamed() async throws {
        let site = try Site(
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: app}
            spec:
              containers: [{name: app, image: app, envFrom: [{secretRef: {name: made}}, {secretRef: {name: own}}]}]
              volumes: [{name: extra, secret: {secretName: extra, optional: true}}]
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: own}}
            """
        )
        let warnings = try await site.resolve("addons: [{chart: FOLDER, skipHooks: true}]").warnings
        #expect(warnings.count == 1 && warnings[0].contains("need the Secret default/made"), "\(warnings)")
    }

    private static func map(_ value: String = "{{ quote .Values.text }}") -> String {
        "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\ndata:\n  value: \(value)\n"
    }

    private static func remote(_ more: String = "") -> String {
        "addons: [{chart: app, repository: 'https://example.com/charts', version: 1.0.0\(more)}]"
    }

    private func objects(in addons: ResolvedAddons) throws -> [JSONValue] {
        try addons.published.addons().flatMap(\.objects)
    }

    private func names(in addons: ResolvedAddons) throws -> [String] {
        try addons.published.addons().flatMap(\.references).map(\.description).sorted()
    }

    private func value(in addons: ResolvedAddons) throws -> String? {
        try objects(in: addons).last?["data"]?["value"]?.string
    }

    @Test func aFolderIsPlannedPublishedRevertedAndRemoved() async throws {
        let kept =
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: b, annotations: {helm.sh/resource-policy: keep}}}"
        let site = try Site(Self.map() + "---\n\(kept)\n")
        var bench = try await Bench.withCluster(
            "--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)"
        )
        bench.environment["KOPSLITE_HELM"] = AddonCorpus.helm
        let plan = "update cluster demo.example.com"
        try await bench.succeed("set cluster demo.example.com spec.addons[0].chart=\(site.path)/app")
        #expect(try await bench.succeed(plan).contains("+ ConfigMap default/app"))
        try await bench.succeed("\(plan) --yes")
        try site.write("text: new\n", to: "app/values.yaml")
        #expect(try await bench.succeed(plan).contains(#"data.value: "plain" -> "new""#))
        try await bench.succeed("\(plan) --yes")
        try site.removeChart()
        try await bench.succeed("revert 1 --name demo.example.com --yes")
        let generation = try await bench.repository.generations(of: "demo.example.com").current()
        let published = try await PublishedAddons(of: generation)
        #expect(try published.addons().first?.objects.first?["data"]?["value"]?.string == "plain")
        #expect(published.index.addons["custom.app"]?.version == "1.0.0")
        let removal = try await bench.succeed("unset cluster demo.example.com spec.addons", plan)
        #expect(removal.contains("- ConfigMap default/app\n"), "\(removal)")
        #expect(removal.contains("- ConfigMap default/b (stays in the cluster)"), "\(removal)")
    }

    @Test func objectsLandWhereHelmPutsThem() async throws {
        let site = try Site(
            """
            # Nothing.
            ---
            {apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Service, metadata: {name: a, namespace: null}}]}
            ---
            {apiVersion: v1, kind: List, items: null}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: b, namespace: kube-system}}
            ---
            {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: c, namespace: web}}
            ---
            {apiVersion: example.com/v1, kind: Wide, metadata: {name: d}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: "t{{ randAlpha 9 }}", annotations: {helm.sh/hook: test}}}

            """
        )
        try site.write(
            "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: wides.example.com}\n"
                + "spec: {group: example.com, scope: Cluster, names: {kind: Wide}}\n",
            to: "app/crds/wide.yaml"
        )
        try site.write("apiVersion: v2\nname: sub\nversion: 1.0.0\n", to: "app/charts/sub/Chart.yaml")
        try site.write(Self.map("a"), to: "app/charts/sub/templates/map.yaml")
        let found = try names(in: await site.resolve("addons: [{chart: FOLDER, namespace: web}]"))
        let expected = [
            "ClusterRole c", "ConfigMap web/app", "CustomResourceDefinition wides.example.com", "Namespace web",
            "Service kube-system/b", "Service web/a", "Wide d",
        ]
        #expect(found == expected)
    }

    @Test func aChartSeesItsValuesAndTheCluster() async throws {
        let has = #".Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget""#
        let text = "{{ .Values.text }} {{ .Values.count }} {{ len .Values.limits }}"
        let site = try Site(Self.map("\(text) {{ .Capabilities.KubeVersion.Version }} {{ \(has) }}"))
        let addons = try await site.resolve(
            "addons: [{chart: FOLDER, values: {text: a, count: 3, limits: {cpu: null}}}], "
                + "addonOverrides: [{name: app, values: {text: b}}]"
        )
        #expect(try value(in: addons) == "b 3 0 v1.34.3 true")
    }

    @Test func twoReleasesShareANamespaceThatOneOfThemLabels() async throws {
        let site = try Site(Self.map())
        let both = "addons: [{chart: FOLDER, name: a, namespace: web}, {chart: FOLDER, name: b, namespace: web}]"
        let patch = "{target: {kind: Namespace}, patch: {metadata: {labels: {team: web}}}}"
        for (fields, count) in [(both, 2), ("\(both), addonOverrides: [{name: b, patches: [\(patch)]}]", 1)] {
            let addons = try await site.resolve(fields)
            try AddonSet.refuseConflicts(among: addons.published.addons())
            let expected = ["ConfigMap web/a", "ConfigMap web/b"] + Array(repeating: "Namespace web", count: count)
            #expect(try names(in: addons) == expected)
        }
    }

    @Test func anArchiveIsLockedByItsDigest() async throws {
        let site = try Site(Self.map())
        let first = try await site.resolve(Self.remote())
        try site.write("text: replaced\n", to: "app/values.yaml")
        #expect(try await site.resolve(Self.remote(), after: first).published == first.published)
        let refusal = await site.refusal(Self.remote(", values: {a: b}"), after: first)
        #expect(refusal.contains("--accept-new-digests"), "\(refusal)")
        let accepted = try await site.resolve(Self.remote(), after: first, accepting: true)
        #expect(try value(in: accepted) == "replaced")
    }

    @Test func aMissingChartStopsOnlyItsOwnChange() async throws {
        let site = try Site(Self.map())
        let local = try await site.resolve(Self.folder)
        let remote = try await site.resolve(Self.remote())
        try site.removeChart()
        let kept = try await site.resolve(Self.folder, after: local)
        #expect(kept.published == local.published)
        #expect(kept.warnings.contains { $0.contains("stays as it is") })
        let changed = await site.refusal("addons: [{chart: FOLDER, values: {a: b}}]", after: local)
        #expect(changed.contains("cannot read the chart of app"), "\(changed)")
        let unread = await site.refusal(Self.remote(", values: {a: b}"), after: remote)
        #expect(unread.contains("cannot read the chart of app"), "\(unread)")
    }

    @Test func plainHTTPIsForLoopbackAndForTheClustersOwnMirrors() async throws {
        let site = try Site(Self.map())
        let other = "addons: [{chart: 'oci://registry.example.com:5000/app:1.0.0'}]"
        let mirror = "containerd: {registryMirrors: {docker.io: ['http://registry.example.com:5000']}}"
        #expect(await site.refusal("addons: [{chart: 'oci://127.0.0.1:5000/app', version: 1.0.0}]") == "")
        #expect(await site.refusal(other).contains("has no TLS"))
        #expect(await site.refusal("\(other), \(mirror)") == "")
    }

    @Test func whatNoAddonCanDoIsRefusedByName() async throws {
        let hook = "{apiVersion: batch/v1, kind: Job, metadata: {name: j, annotations: {helm.sh/hook: pre-install}}}"
        let secret = "{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {a: hunter2}}"
        let site = try Site("\(Self.map("a{{ randAlpha 20 }}"))---\n\(hook)\n---\n\(secret)\n")
        let refusal = await site.refusal(Self.folder)
        for words in ["Job default/j; if", "Secret default/s; give", "differently each time: ConfigMap default/app;"] {
            #expect(refusal.contains(words), "\(refusal)")
        }
        #expect(!refusal.contains("hunter2"))
        let patches = [
            "{target: {kind: Secret}, patch: [{op: remove, path: /stringData}]}",
            "{target: {kind: ConfigMap}, patch: {data: {value: fixed}}}",
        ].joined(separator: ", ")
        let mended = try await site.resolve(
            "addons: [{chart: FOLDER, skipHooks: true}], addonOverrides: [{name: app, patches: [\(patches)]}]"
        )
        #expect(try names(in: mended) == ["ConfigMap default/app", "Secret default/s"])
    }

    @Test func helmsReasonIsShownWithoutAPassword() async throws {
        let site = try Site(#"{{ fail (print "too short: " .Values.password) }}"#)
        let refusal = await site.refusal("addons: [{chart: FOLDER, values: {password: hunter2}}]")
        #expect(refusal.contains("too short") && !refusal.contains("hunter2"), "\(refusal)")
        #expect(await site.refusal("addons: [{chart: FOLDER, version: 2.0.0}]").contains("has the version 1.0.0"))
    }
}
