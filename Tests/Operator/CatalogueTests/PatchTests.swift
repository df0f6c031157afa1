// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import NodeTesting
import Testing

@testable import Catalogue
@testable import ClusterState

struct PatchTests {
    private static func yaml(_ text: String) -> JSONValue {
        (try? YamlDocument.manifest("value: \(text)", file: "test"))?.first?["value"] ?? .null
    }

    @Test func aStrategyThatTheOperatorHasChosenIsMarked() throws {
        let objects = [("DaemonSet", "cilium"), ("Deployment", "cilium-operator")].map {
            Self.yaml("{apiVersion: apps/v1, kind: \($0), metadata: {name: \($1)}, spec: {}}")
        }
        func paced(values: String = "{}", patch: String = "{minReadySeconds: 1}") throws -> [Bool] {
            var override = AddonOverride()
            (override.name, override.values) = ("cilium", Self.yaml(values))
            override.patches = [Self.yaml("{target: {kind: DaemonSet}, patch: {spec: \(patch)}}")]
            return try override.customising(objects, parse: YamlDocument.manifest).map(Addon.isPaced)
        }
        let strategy = "{updateStrategy: {rollingUpdate: {maxUnavailable: 3}}}"
        #expect(try paced() == [true, true])
        #expect(try paced(patch: strategy) == [false, true])
        #expect(try paced(values: strategy) == [false, true])
        #expect(try paced(values: "{operator: \(strategy)}") == [true, false])
    }

    private func patched(_ patch: String) throws -> JSONValue? {
        let pod = Self.yaml(
            """
            {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {hostPID: true, containers: [\
            {name: one, image: x, args: [a], ports: [{containerPort: 53}, {containerPort: 53, protocol: UDP}]}, {name: two, image: z}]}}
            """
        )
        return try Patch(Self.yaml(patch), at: "the patch", parse: YamlDocument.manifest).applied(to: [pod]).first?[
            "spec"
        ]
    }

    @Test(arguments: [
        ("{spec: {hostPID: null, containers: [{name: one, $patch: delete}]}}", "{containers: [{name: two, image: z}]}"),
        ("{spec: {$patch: replace, a: b}}", "{a: b}"),
        ("{spec: {containers: [{$patch: replace}, {name: c}]}}", "{hostPID: true, containers: [{name: c}]}"),
        (
            "{spec: {containers: [{name: '*', args: [b], ports: null}, {name: three, image: w}]}}",
            "{hostPID: true, containers: [{name: one, image: x, args: [b]}, {name: two, image: z, args: [b]}, {name: three, image: w}]}"
        ),
        (
            "[{op: test, path: /spec/hostPID, value: true}, {op: move, from: /spec/containers/0/args, path: /spec/a~1b},"
                + " {op: add, path: /spec/a~1b/-, value: c}, {op: add, path: /spec/a~1b/0, value: d}, {op: remove, path: /spec/containers}]",
            "{hostPID: true, a/b: [d, a, c]}"
        ),
        (#""- {op: replace, path: /spec, value: {a: b}}""#, "{a: b}"),
    ])
    func aPatchChangesWhatItNames(patch: String, expected: String) throws {
        #expect(try patched("{target: {kind: Pod, name: a}, patch: \(patch)}") == Self.yaml(expected))
    }

    @Test func portsWithOneNumberAreToldApart() throws {
        let spec = try patched(
            "{patch: {kind: Pod, spec: {containers: [{name: one, ports: [{containerPort: 53, protocol: UDP, name: u}]}]}}}"
        )
        #expect(
            spec?["containers"]?[0]?["ports"]
                == Self.yaml("[{containerPort: 53}, {containerPort: 53, protocol: UDP, name: u}]")
        )
    }

    @Test(arguments: [
        ("{target: {kind: Pod, name: b}, patch: {}}", "has no target: the add-on has no Pod b; name one of a"),
        (
            "{target: {kind: Pod}, patch: {spec: {containers: [{name: won, args: []}]}}}",
            "containers has no won, only one, two"
        ),
        ("{target: {kind: Pod}, patch: [{op: replace, path: /spec/containers/2, value: 1}]}", "there is no 2"),
        ("{target: {kind: Pod}, patch: [{op: add, path: /spec/containers/-1, value: 1}]}", "no place for -1"),
        ("{target: {kind: Pod}, patch: [{op: add, path: /spec/a}]}", "with a value"),
        ("{target: {kind: Pod}, patch: {metadata: null}}", "metadata.name is missing"),
        ("{target: {kind: Pod, labels: a}, patch: {}}", "unknown field labels"), ("{patch: {}}", "names no kind"),
    ])
    func aPatchWithoutATargetFails(patch: String, reason: String) {
        let failure = #expect(throws: Failure.self) { try patched(patch) }
        #expect(failure.map(CommandFailure.lines)?.first?.contains(reason) == true, "\(failure?.chain ?? "")")
    }

    @Test(arguments: Seeded.seeds(20)) func anyTextStaysText(seed: UInt64) {
        var generator = Seeded(seed)
        let pieces = ["${a}", "}", "\n- ", ": ", "$if", "\"", "{{ .x }}", "true", "#"]
        let text = (0..<6).map { _ in pieces.randomElement(using: &generator) ?? "" }.joined()
        let interpolator = Interpolator(parameters: ["a": .string(text), "map": .object(["$if": .string(text)])])
        let filled = interpolator.filled(["whole": "${a}", "part": ["<${a}>"], "map": "${map}", "gone": ["x": "${b}"]])
        #expect(
            filled == ["whole": .string(text), "part": [.string("<\(text)>")], "map": ["$if": .string(text)]],
            "\(generator)"
        )
    }
}
