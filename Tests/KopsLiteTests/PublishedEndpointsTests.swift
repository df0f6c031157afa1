// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import Testing

@testable import Operations

/// The CLI goes only to addresses that control planes have published.
@Suite struct PublishedEndpointsTests {
    private let name = "demo.example.com"
    private let layout = ClusterLayout(clusterName: "demo.example.com")

    private func authentic(in bench: Bench) async throws -> [String] {
        try await PublishedEndpoints(of: name, in: bench.repository).authentic().keys.sorted()
    }

    @Test(arguments: ["head", "generations/1/objects/nodes/nodes.json"])
    func aWithheldObjectDoesNotEndTheCheck(path: String) async throws {
        let bench = try await Bench.withGeneration()
        let key = try await bench.repository.currentKeyring(of: name).key(of: .controlPlane)
        let endpoints = try APIEndpoints(store: bench.store, layout: layout)
        let record = EndpointRecord(address: "10.64.0.2", port: 443, updated: bench.now)
        await bench.store.remove(try StoreKey("\(name)/\(path)"), when: .always)
        try await endpoints.publish(record, of: "forged")
        #expect(try await authentic(in: bench) == [])
        try await endpoints.publish(key.signing(record, of: TestMachine.name), of: TestMachine.name)
        #expect(try await authentic(in: bench) == [TestMachine.name])
    }

    @Test(arguments: [443, 31337]) func anUnsignedRecordCannotChooseThePort(port: Int) async throws {
        let bench = try await Bench.withGeneration()
        try await MachineAddresses(store: bench.authenticated, layout: layout)
            .change { $0[TestMachine.name] = "10.64.0.2" }
        try await APIEndpoints(store: bench.store, layout: layout)
            .publish(EndpointRecord(address: "10.64.0.2", port: port, updated: bench.now), of: TestMachine.name)
        #expect(try await authentic(in: bench) == (port == 443 ? [TestMachine.name] : []))
    }
}
