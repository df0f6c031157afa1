// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The CLI goes only to addresses that control planes have published.
@Suite struct PublishedEndpointsTests {
    private let name = "demo.example.com"
    private let layout = ClusterLayout(clusterName: "demo.example.com")

    private func authentic(in bench: Bench) async throws -> [String] {
        try await PublishedEndpoints(of: name, in: bench.repository).signed.keys.sorted()
    }

    @Test(arguments: ["head", "generations/1/objects/nodes/nodes.json"])
    func aWithheldObjectDoesNotEndTheCheck(path: String) async throws {
        let bench = try await Bench.withGeneration()
        let key = try await bench.repository.currentKeyring(of: name).key(of: .controlPlane)
        let endpoints = try APIEndpoints(store: bench.store, layout: layout)
        let record = EndpointRecord(address: "10.64.0.2", port: 443, updated: bench.now)
        try await bench.store.remove(try StoreKey("\(name)/\(path)"), when: .always)
        try await endpoints.publish(record, of: "forged")
        #expect(try await authentic(in: bench) == [])
        try await endpoints.publish(key.signing(record, of: TestMachine.name), of: TestMachine.name)
        #expect(try await authentic(in: bench) == [TestMachine.name])
    }

    @Test(arguments: [443, 31337]) func anUnsignedRecordIsNotUsed(port: Int) async throws {
        let bench = try await Bench.withGeneration()
        try await MachineAddresses(store: bench.authenticated, layout: layout)
            .change { $0[TestMachine.name] = "10.64.0.2" }
        try await APIEndpoints(store: bench.store, layout: layout)
            .publish(EndpointRecord(address: "10.64.0.2", port: port, updated: bench.now), of: TestMachine.name)
        #expect(try await authentic(in: bench) == [])
    }

    /// Withholds the head, and puts a shared address into what is left of the first generation.
    private func forge(apiAddress: String, in bench: Bench) async throws {
        try await bench.store.remove(try StoreKey("\(name)/head"), when: .always)
        let key = try StoreKey("\(name)/generations/1/objects/nodes/nodes.json")
        let objects = await bench.store.objects
        let object = try #require(objects[key])
        var config = try JSONDecoder().decode(NodeConfig.self, from: Data(object.bytes))
        config.network.apiAddress = apiAddress
        _ = try await bench.store.write(Array(try JSONEncoder().encode(config)), to: key, when: .always)
    }

    @Test func aForgedSharedAddressIsNotUsed() async throws {
        let bench = try await Bench.withGeneration()
        let cluster = try await bench.repository.resolved(name)
        let key = try await bench.repository.currentKeyring(of: name).key(of: .controlPlane)
        let record = EndpointRecord(address: "10.64.0.2", port: 443, updated: bench.now)
        try await APIEndpoints(store: bench.store, layout: layout)
            .publish(key.signing(record, of: TestMachine.name), of: TestMachine.name)
        try await forge(apiAddress: "6.6.6.6", in: bench)
        let access = ControlPlaneAccess(repository: bench.repository, cluster: cluster, now: bench.now, author: "ann")
        let credentials = try await access.credentials(lifetime: .seconds(3600))
        #expect(credentials.server == "https://10.64.0.2:443")
    }

    @Test func aForgedSharedAddressIsNotSignedOnBareMetal() async throws {
        let bench = Bench()
        try await bench.succeed(
            "create cluster \(name) --cloud metal --network-cidr 192.168.1.0/24 --node-count 1"
                + " --kubernetes-version 1.20.2 --file-repository \(RepositoryHTTP.url)",
            "update cluster \(name) --yes"
        )
        try await forge(apiAddress: "192.168.1.254", in: bench)
        try await bench.succeed("update cluster \(name) --yes --accept-rollback")
        let current = try await CurrentConfiguration(of: name, in: bench.repository)
        #expect(current?.number == 2 && current?.apiAddress == nil)
    }
}
