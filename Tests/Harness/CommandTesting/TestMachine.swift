// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import NodeBuilders
import PKI
import StateStore
import Testing

@testable import ClusterState
@testable import KopsLite

/// A control-plane machine of demo.example.com that applies generations and never goes back to an older one.
struct TestMachine {
    static let name = "control-plane-local-a-1"
    private let boot: [TrustedKey]
    private(set) var followed: FollowedGeneration?
    private let key: ReaderKey

    /// Launches the machine.
    init(in bench: Bench) async throws {
        let keyring = try await bench.repository.keyringPlace(of: Self.cluster).existing()
        boot = keyring.trust
        key = try keyring.key(of: .controlPlane)
    }

    private static let cluster = "demo.example.com"
    private static let layout = ClusterLayout(clusterName: cluster)

    /// Applies the current generation and the keysets that it names, and reports both.
    ///
    /// - Throws: ``GenerationError`` if the machine refuses the generation.
    mutating func follow(_ bench: Bench) async throws {
        let reader = GenerationReader(
            store: bench.store,
            layout: Self.layout,
            trust: HeadTrust(followed?.trust ?? boot)
        )
        let generation = try await reader.current(after: followed)
        _ = try await generation.objects()
        let digests = try await SecretStore(store: bench.store, layout: Self.layout).digests(for: .controlPlane)
        #expect(try await generation.controlPlaneNode()?.secretDigests == digests, "the machine refuses the secrets")
        followed = generation.followed
        var status = AgentStatus.sample(Self.name, .converged)
        status.generation = generation.number
        status.keysetRevisions = try await keysets(bench).compactMapValues(\.revision)
        try await bench.report(status)
        try await APIEndpoints(store: bench.store, layout: Self.layout).publish(
            key.signing(
                EndpointRecord(address: "10.64.0.2", port: 443, updated: Date(timeIntervalSince1970: 1_700_000_000)),
                of: Self.name
            ),
            of: Self.name
        )
    }

    private func keysets(_ bench: Bench) async throws -> [String: Keyset] {
        let secrets = SecretStore(store: bench.store, layout: Self.layout)
        var keysets: [String: Keyset] = [:]
        for name in KeysetName.controlPlane {
            let found = try #require(await secrets.read(name, of: .controlPlane, with: key))
            keysets[name] = try JSONDecoder().decode(Keyset.self, from: Data(found.bytes))
        }
        return keysets
    }

    /// A cloud with the machine, whose files can be read there as they are now.
    func cloud(_ bench: Bench) async throws -> TestCloud {
        let running = CloudInventory.Machine(
            name: Self.name,
            instanceGroup: "control-plane-local-a",
            role: .controlPlane,
            zone: "local-a",
            address: "10.64.0.2",
            state: "running"
        )
        return TestCloud(
            machines: [running],
            outputs: ["\(Self.name) cat \(NodeInputs.path)": try await inputs(bench)]
        )
    }

    /// The file in which its nodeup keeps the keysets with their private keys.
    private func inputs(_ bench: Bench) async throws -> [UInt8] {
        let generation = try await bench.repository.generations(of: Self.cluster).current()
        let inputs = NodeInputs(
            boot: BootConfig(
                store: bench.store.url,
                clusterName: Self.cluster,
                instanceGroup: "control-plane-local-a",
                instance: Self.name,
                address: "10.64.0.2"
            ),
            followed: generation.followed,
            config: try #require(await generation.controlPlaneNode()),
            keysets: try await keysets(bench),
            apiAddresses: [],
            facts: NodeFacts(cgroupVersion: 2, isContainer: true, conntrackWritable: false)
        )
        return try [UInt8](JSONEncoder().encode(inputs))
    }
}

extension Bench {
    /// A cluster with a control-plane machine that has applied the second generation, and on which commands can be run.
    static func withMachine() async throws -> (Bench, TestMachine) {
        var bench = try await withGeneration()
        try await bench.edit("instancegroups nodes", "  maxSize: 1\n  minSize: 1", "  maxSize: 3\n  minSize: 3")
        try await bench.obey("update cluster demo.example.com --yes")
        var machine = try await TestMachine(in: bench)
        try await machine.follow(bench)
        bench.cloud = try await machine.cloud(bench)
        try await MachineAddresses(store: bench.authenticated, layout: ClusterLayout(clusterName: "demo.example.com"))
            .change { $0[TestMachine.name] = "10.64.0.2" }
        return (bench, machine)
    }
}
