// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import Foundation
import HTTP
import KubeAPI
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Protokube

/// `protokube addons` on a real API server.
struct RealChannelTests {
    private struct Scene {
        let server: RealAPIServer
        let folder: String

        static let map =
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {of: one}}\ndata: {x: one, z: one}\n"
        static let path = "/api/v1/namespaces/default/configmaps/a"

        /// Applies a channel whose add-ons have some manifests and the same further fields; returns the output and the exit code.
        func run(
            _ manifests: [String: String],
            fields: String = "",
            channel: String = "test",
            isDiff: Bool = false
        ) async throws -> String {
            for (name, text) in manifests {
                try text.write(toFile: "\(folder)/\(name).yaml", atomically: false, encoding: .utf8)
            }
            let entries = manifests.keys.map { "{name: \($0), manifest: \($0).yaml, \(fields)}" }.joined(
                separator: ", "
            )
            try "{kind: Addons, metadata: {name: \(channel)}, spec: {addons: [\(entries)]}}"
                .write(toFile: "\(folder)/the channel", atomically: false, encoding: .utf8)
            var lines: [String] = []
            let run = ChannelRun(
                channel: "\(folder)/the channel",
                client: server.client,
                http: CurlClient(),
                output: { lines.append($0) },
                note: { lines.append($0) },
                clock: ContinuousClock()
            )
            let code = try await isDiff ? run.diff() : run.apply(waiting: .zero)
            return (lines + ["\(code)"]).joined(separator: "\n")
        }

        func data() async throws -> JSONValue? { try await server.client.get(Self.path)?["data"] }

        func write(_ data: JSONValue, as manager: String) async throws {
            try await server.client.merge(["data": data], into: "\(Self.path)?fieldManager=\(manager)")
        }
    }

    @Test(.tier(.addons)) func aChannelIsAppliedAndPruned() async throws {
        try await RealAPIServer.run(callsWebhooks: true) { server in
            let scene = Scene(server: server, folder: NSTemporaryDirectory() + "channel-\(UUID())")
            try FileManager.default.createDirectory(atPath: scene.folder, withIntermediateDirectories: true)
            defer { try? FileManager.default.removeItem(atPath: scene.folder) }
            try await handsLoseAndControllersWin(scene)
            try await onlyWhatItOwnsIsPruned(scene)
            try await aDefinitionComesFirstAndStays(scene)
            try await aRefusalDeletesNothing(scene)
            try await anObjectIsTakenOverWhole(scene)
            try await aDeadWebhookDoesNotBlockItsRemoval(scene)
        }
    }

    private func handsLoseAndControllersWin(_ scene: Scene) async throws {
        #expect(try await scene.run(["one": Scene.map], isDiff: true) == "one:\n  + ConfigMap a\n2")
        #expect(try await scene.data() == nil)
        #expect(try await scene.run(["one": Scene.map]) == "one:\n  + ConfigMap a\n0")
        #expect(try await scene.run(["one": Scene.map], isDiff: true) == "one: unchanged\n0")
        try await scene.write(["x": "by hand"], as: "kubectl-edit")
        try await scene.write(["z": "theirs", "more": "theirs"], as: "operator")
        let output = try await scene.run(["one": Scene.map])
        #expect(
            output.contains("data.z is left to operator") && output.contains(#"data.x: "by hand" -> "one""#),
            "\(output)"
        )
        #expect(try await scene.data() == ["x": "one", "z": "theirs", "more": "theirs"])
    }

    private func onlyWhatItOwnsIsPruned(_ scene: Scene) async throws {
        #expect(
            try await scene.run(["two": Scene.map], isDiff: true).hasSuffix("\n0"),
            "an object may move to another add-on"
        )
        let namesake = Scene.map.replacing("name: a", with: "name: c")
        #expect(try await scene.run(["one": namesake], channel: "other") == "one:\n  + ConfigMap c\n0")
        #expect(try await scene.run([:], channel: "other") == "one:\n  - ConfigMap default/c\n0")
        try await scene.server.client.create(
            YamlDocument.manifest(namesake, file: "")[0],
            in: "/api/v1/namespaces/default/configmaps?fieldManager=kubectl-create"
        )
        _ = try await scene.run(["one": namesake.replacing("of: one", with: "of: other")], channel: "other")
        #expect(
            try await scene.run([:], channel: "other").contains("= ConfigMap default/c"),
            "what a person has created stays"
        )
        #expect(
            try await scene.run(["one": Scene.map], fields: "kubernetesVersion: <1.20.0").contains(
                "neither applied nor deleted"
            )
        )
        #expect(try await scene.data() != nil)
        _ = try await scene.run(["one": Scene.map])
        try await scene.server.client.delete(Scene.path)
        let stranger = try YamlDocument.manifest(Scene.map, file: "")[0]
        try await scene.server.client.create(stranger, in: "/api/v1/namespaces/default/configmaps")
        #expect(try await scene.run([:]) == "one: unchanged\n0", "somebody else's object of that name stays")
        let (other, rule) = (
            Scene.map.replacing("name: a", with: "name: b"),
            "prune: {kinds: [{kind: ConfigMap, labelSelector: of=one}]}"
        )
        #expect(
            try await scene.run(["one": other], fields: rule) == "one:\n  + ConfigMap b\n  - ConfigMap default/a\n0"
        )
        #expect(try await scene.run([:]) == "one:\n  - ConfigMap default/b\n0")
    }

    private func aDefinitionComesFirstAndStays(_ scene: Scene) async throws {
        let manifest = """
            {apiVersion: example.com/v1, kind: Thing, metadata: {name: t, namespace: things}}
            ---
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: things.example.com, creationTimestamp: null}
            spec:
              {group: example.com, scope: Namespaced, names: {kind: Thing, plural: things},
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}
            ---
            {apiVersion: v1, kind: Namespace, metadata: {name: things}}
            """
        let created =
            "things:\n  + Namespace things\n  + CustomResourceDefinition things.example.com\n  + Thing things/t\n"
        #expect(try await scene.run(["things": manifest], isDiff: true) == created + "2")
        #expect(try await scene.run(["things": manifest]) == created + "0")
        let lines = try await scene.run([:]).split(separator: "\n").map {
            $0.split(separator: " ").prefix(2).joined(separator: " ")
        }
        #expect(lines == ["things:", "- Thing", "= CustomResourceDefinition", "= Namespace", "0"])
    }

    private func anObjectIsTakenOverWhole(_ scene: Scene) async throws {
        func deployment(_ strategy: String, _ pod: String) -> String {
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {\(strategy) selector: {matchLabels: {a: b}},
             template: {metadata: {labels: {a: b}}, spec: {\(pod) containers: [{name: c, image: i}]}}}}
            """
        }
        let (folder, former) = (
            "/apis/apps/v1/namespaces/default/deployments", deployment("", "hostname: h, subdomain: s,")
        )
        try await scene.server.client.create(
            YamlDocument.manifest(former, file: "")[0],
            in: "\(folder)?fieldManager=kubectl-create"
        )
        for (manifest, left) in [
            (deployment("", "hostname: h,"), ["hostname"]), (deployment("strategy: {type: Recreate},", ""), []),
        ] {
            let output = try await scene.run(["taken": manifest], channel: "taking")
            let pod = try await scene.server.client.get("\(folder)/d")?["spec"]?["template"]?["spec"]
            #expect(
                output.hasSuffix("\n0") && ["hostname", "subdomain"].filter { pod?[$0] != .none } == left,
                "\(output)"
            )
        }
        #expect(try await scene.server.client.get("\(folder)/d")?["spec"]?["strategy"] == ["type": "Recreate"])
        #expect(
            try await scene.run([:], channel: "taking").contains("= Deployment default/d"),
            "a person has created it"
        )
    }

    private func aDeadWebhookDoesNotBlockItsRemoval(_ scene: Scene) async throws {
        let map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: hooked, labels: {hooked: a}}, data: {a: old}}"
        let webhook = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: dead}
            webhooks:
            - {name: dead.example.com, admissionReviewVersions: [v1], sideEffects: None, clientConfig: {service: {namespace: default, name: gone}},
               objectSelector: {matchLabels: {hooked: a}}, rules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}
            """
        #expect(try await scene.run(["hook": "\(map)\n---\n\(webhook)"], channel: "hooks").hasSuffix("\n0"))
        let path = "/api/v1/namespaces/default/configmaps/hooked"
        // The API server takes a moment to notice a webhook.
        await #expect(throws: KubeError.self) {
            for _ in 1...2000 {
                try await scene.server.client.merge(["data": ["b": "probe"]], into: "\(path)?dryRun=All")
            }
        }
        let output = try await scene.run(["hook": map.replacing("old", with: "new")], channel: "hooks")
        #expect(output.contains("- ValidatingWebhookConfiguration dead"), "\(output)")
    }

    private func aRefusalDeletesNothing(_ scene: Scene) async throws {
        let binding = """
            apiVersion: rbac.authorization.k8s.io/v1
            kind: ClusterRoleBinding
            metadata: {name: b}
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}

            """
        _ = try await scene.run(["one": binding + "---\n" + Scene.map])
        let output = try await scene.run(["one": binding.replacing("view", with: "edit")])
        #expect(
            output.contains("error: one: ClusterRoleBinding b") && output.contains("roleRef")
                && output.hasSuffix("\n1"),
            "\(output)"
        )
        #expect(try await scene.data() != nil)
    }

    @Test(.tier(.integration)) func bothReadersOfYAMLAgree() throws {
        let odd = """
            \u{FEFF}a: [y, "y", !!str y, 0644, 0.50, 20:00, ~, 0x1F, -7, 1_000, 1.2.3, "", !!binary aGk=]\r
            on: &x {b: N}
            c: {<<: *x, d: 1}
            ---
            ---
            e: >
              f
            """
        let files = AddonCorpus.folder.map { root in
            ((try? FileManager.default.subpathsOfDirectory(atPath: root)) ?? []).map { "\(root)/\($0)" }
        }
        let texts = try (files ?? []).filter { $0.hasSuffix("ml") && !$0.contains("calico") }.map {
            try String(contentsOfFile: $0, encoding: .utf8)
        }
        for text in [odd] + texts {
            let (ours, theirs) = try (YAMLReader.documents(in: text, file: "f"), YamlDocument.manifest(text, file: "f"))
            #expect(ours == theirs)
        }
        let bomb = (1...12).reduce("a0: &a0 [x]\n") {
            $0 + "a\($1): &a\($1) [\(String(repeating: "*a\($1 - 1), ", count: 9))]\n"
        }
        for text in [bomb, "a: 1\na: 2", "a: *b", "[", String(repeating: "[", count: 5000)] {
            #expect(throws: Failure.self) { try YAMLReader.documents(in: text, file: "f") }
        }
    }
}
