// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeOS
import Policies
import SystemPackage
import TestSupport

@testable import Nodeup

/// Pods and policies on the two machines of `Tests/servers/packets`, whose ends these are.
struct PolicyWorld {
    struct Probe: CustomStringConvertible {
        let from, to: Int
        var way = "direct"
        var transport = "tcp"
        var port = 80

        var description: String { "\(from) to \(to), \(way), \(transport) \(port)" }
    }

    static let addresses = (0..<8).map { "100.96.\($0 / 4).\(2 + $0)" } + ["10.0.0.1", "10.0.0.2", "10.0.0.9"]

    var namespaces: [JSONValue] = ["a", "b"].map { ["metadata": ["name": $0]] }
    var pods: [JSONValue] = (0..<8).map { pod($0) }
    var policies: [JSONValue] = []

    static func pod(
        _ number: Int,
        in namespace: String = "a",
        labels: JSONValue? = nil,
        ports: JSONValue = []
    ) -> JSONValue {
        [
            "metadata": [
                "name": "p\(number)", "namespace": .string(namespace), "uid": "u\(number)",
                "labels": labels ?? ["number": "\(number)"],
            ],
            "spec": ["nodeName": "m\(number / 4)", "containers": [["ports": ports]]],
            "status": ["podIP": .string(addresses[number])],
        ]
    }

    static func policy(_ spec: JSONValue, named name: String = "policy", in namespace: String = "a") -> JSONValue {
        ["metadata": ["name": .string(name), "namespace": .string(namespace)], "spec": spec]
    }

    /// What a runtime tells the plugins about a pod.
    static func record(of pod: JSONValue, number: Int) -> JSONValue {
        let arguments = ["NAMESPACE": "namespace", "NAME": "name", "UID": "uid"].map { key, field -> JSONValue in
            ["K8S_POD_\(key)", pod["metadata"]?[field] ?? ""]
        }
        let links: JSONValue = [
            ["mac": "02:01:01:01:01:01"], ["mac": "02:00:00:00:00:0\(number)", "sandbox": "/run/n"],
        ]
        return [
            "cniArgs": .array(arguments),
            "result": ["interfaces": links, "ips": [["address": "\(addresses[number])/24"]]],
        ]
    }

    /// What a machine reads of the publication.
    func published(for machine: Int) throws -> [String: JSONValue] {
        let tunnels = try (0...1).map { (try Self.address("10.0.0.\($0 + 1)"), try Self.address("100.96.\($0).0")) }
        let resolver = PolicyResolver(policies: policies, pods: pods, namespaces: namespaces, tunnels: tunnels)
        let publication = try PolicyPublication(resolver)
        let index = JSONValue.object(publication.namespaces.mapValues { .array($0.map { .string($0.rawValue) }) })
        var texts = publication.machines.filter { $0.key == PolicyConfigMaps.name(for: "m\(machine)") }
        if !policies.isEmpty {
            texts[PolicyConfigMaps.namespacesName] = String(decoding: try index.encoded(), as: UTF8.self)
        }
        return texts.mapValues { ["data": .object([PolicyConfigMaps.key: .string($0)])] }
    }

    /// The tables of both machines, on which the pods of this world run, or others.
    func tables(running others: [JSONValue]? = nil) throws -> [String] {
        try (0...1).map { machine in
            let local = try (machine * 4..<machine * 4 + 4).map { number in
                LocalPod(
                    at: try Self.address(Self.addresses[number]),
                    record: Self.record(of: (others ?? pods)[number], number: number)
                )
            }
            let known = try KnownPolicies(published: published(for: machine), for: "m\(machine)")
            return PolicyTable(known, pods: local).text ?? PolicyTable.removal
        }
    }

    /// For each round of tables, a digit for each probe: 0 lost, 1 arrived, 2 answered.
    static func send(_ probes: [Probe], under rounds: [[String]], reloads: Int = 0) async throws -> [String] {
        let job: JSONValue = [
            "probes": .array(
                probes.map { [.int($0.from), .int($0.to), .string($0.way), .string($0.transport), .int($0.port)] }
            ),
            "rounds": .array(rounds.map { .array($0.map(JSONValue.string)) }), "reloads": .int(reloads),
        ]
        let (node, path) = (LiveNode(), FilePath("/tmp/kopslite-packets-\(UInt64.random(in: 0...UInt64.max))"))
        try await node.write(try job.encoded(pretty: false), to: path, attributes: FileAttributes(mode: 0o600))
        let program = TestPaths.server("packets")
        let command = Command(program[0], [program[1], path.string], timeout: .seconds(900), outputLimit: 64 << 20)
        let output = await Result(awaiting: { try await SubprocessRunner().run(command) })
        try await node.remove(path)
        return try output.get().split(separator: "\n").map(String.init)
    }

    private static func address(_ text: String) throws -> IPv4Address {
        guard let address = IPv4Address(text) else { throw Errno.invalidArgument }
        return address
    }
}
