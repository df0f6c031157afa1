// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Foundation
import HTTP
import StateStore
import Testing
import Turns

@testable import ClusterState
@testable import CommandTesting

/// The fake of a cloud.
struct Ground: Sendable {
    let name: String
    /// Those of `create cluster`.
    var options = ""
    var canBeCopied = true
    /// Runs its argument with a cloud that has no cluster.
    let open: @Sendable (@escaping Outside.Use) async throws -> Void

    var create: String { "create cluster \(options)" }
    var isInMemory: Bool { options.contains("--file-repository") || name == Self.fleet.name }

    static let local = Ground(
        name: "local",
        options: "--zones local-a --kubernetes-version 1.28.1 --file-repository \(RepositoryHTTP.url)"
    ) { try await $0(inMemory(with: [])) }

    static let metal = Ground(
        name: "metal",
        options: "--cloud metal --network-cidr 10.0.0.0/24 --file-repository \(RepositoryHTTP.url)"
    ) { try await $0(inMemory(with: [])) }

    /// It begins with a running cluster.
    static let fleet = Ground(name: "fleet", canBeCopied: false) { use in
        let world = try await FleetWorld(workers: 2)
        let fleet = world.fleet
        var outside = Outside(cloud: fleet, kube: fleet.api, fleet: world)
        outside.facts = {
            for _ in 0...Fleet.bootTicks { try await fleet.tick() }
            let machines = await fleet.machines.map { name, machine in
                "machine \(name) \(machine.found.state), boot \(1_000_000 + machine.boot)"
            }
            let nodes = await fleet.nodes.map { name, node in
                let marks = (Array(node.labels.keys) + node.annotations.keys).filter { $0 != TurnCall.annotation }
                return "node \(name) \(node.isCordoned ? "cordoned" : "open") \(marks.sorted())"
            }
            return machines + nodes
        }
        try await use(outside)
    }

    static let aws = Ground(name: "aws", options: "--zones us-east-1a --dns-zone example.com") { use in
        try await MotoFork.run { endpoint in
            _ = try await AWSBench(endpoint: endpoint).createHostedZone("example.com")
            try await use(moto(at: endpoint))
        }
    }

    static let gce = Ground(name: "gce", options: GCEBench.place) { use in
        try await GCEBench.run { bench in
            let outside = served(by: bench.world, controlledBy: { try await bench.fake($0, [:]) }) {
                // A repeated write adds a version to the secret, of which only the current one counts.
                try await bench.objects().filter { !$0.key.contains("/versions/") }
            }
            try await use(outside)
        }
    }

    static let digitalOcean = Ground(.digitalOcean, adding: "--dns-zone example.com")
    static let openStack = Ground(.openStack, adding: "--dns-zone example.com")
    static let vSphere = Ground(.vSphere, canBeCopied: false)

    private static func inMemory(with machines: [CloudInventory.Machine]) -> Outside {
        let cloud = TestCloud(machines: machines, isReal: true)
        var outside = Outside(cloud: cloud)
        outside.facts = { await cloud.machines.map { "machine \($0.name) \($0.state)" } }
        outside.save = {
            let saved = await cloud.machines
            return { try await $0(inMemory(with: saved)) }
        }
        return outside
    }

    private static func moto(at endpoint: String) -> Outside {
        let bench = AWSBench(endpoint: endpoint)
        var outside = Outside(storeURL: bench.store.url, variables: bench.environment)
        outside.identify = { (AWSWire.action(of: $0), AWSWire.isWrite(AWSWire.action(of: $0))) }
        outside.facts = {
            let details = try await CurlClient().send(HTTPRequest(url: "\(endpoint)/details"))
            try #require(details.status == 200)
            let machines = try await bench.left().filter { $0.hasPrefix("i-") || $0.hasPrefix("vol-") }
            return machines + String(decoding: details.body, as: UTF8.self).split(separator: "\n").map(String.init)
        }
        outside.save = { { use in try await MotoFork.run(of: endpoint) { try await use(moto(at: $0)) } } }
        return outside
    }

    private static func served(
        by world: CloudWorld,
        controlledBy control: @escaping @Sendable (String) async throws -> Void,
        objects: @escaping @Sendable () async throws -> [String: JSONValue]
    ) -> Outside {
        var outside = Outside(storeURL: world.store.url, variables: world.variables, identify: world.wire.identify)
        outside.facts = {
            try await objects().flatMap { path, object in
                let name = object["name"]?.string.flatMap { path.hasSuffix($0) ? nil : "(\($0))" } ?? ""
                return Contents.lines(of: object, at: "\(path)\(name) ")
            }
        }
        outside.save = { [outside] in
            try await control("settle")
            try await control("save")
            return { use in
                try await control("restore")
                try await use(outside)
            }
        }
        return outside
    }
}

extension Ground {
    fileprivate init(_ judge: TicketJudge, adding more: String = "", canBeCopied: Bool = true) {
        self.init(name: judge.testDescription, options: "\(judge.options) \(more)", canBeCopied: canBeCopied) { use in
            try await TicketBench.run(judge) { bench in
                try await use(
                    Self.served(by: bench.world, controlledBy: { try await bench.fake($0, [:]) }, objects: bench.all)
                )
            }
        }
    }
}
