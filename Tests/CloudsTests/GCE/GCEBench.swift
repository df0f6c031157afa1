// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import GCEProvider

/// A world with the fake of Google Cloud, and a bucket in memory.
struct GCEBench: Sendable {
    static let place = "--zones us-central1-a --project demo-project"
    static let unchanged = "No changes need to be applied\n"

    let endpoint: String
    var world: CloudWorld

    private init(endpoint: String) {
        var variables = ["CLOUDSDK_AUTH_ACCESS_TOKEN": "planted-token"]
        for service in ["compute/v1", "storage/v1", "dns/v1", "iam", "cloudresourcemanager", "secretmanager", "oauth2"]
        {
            variables["CLOUDSDK_API_ENDPOINT_OVERRIDES_\(service.prefix { $0 != "/" }.uppercased())"] =
                "\(endpoint)/\(service)/"
        }
        let wire = CloudWire { request in
            let path = request.url.prefix { $0 != "?" }.replacing(/\/operations\/.*/, with: "/operations")
            let isRead =
                request.method == "GET"
                || ["getIamPolicy", "testIamPermissions", "listManagedInstances"].contains(where: path.hasSuffix)
            return ("\(request.method) \(path.dropFirst(endpoint.count))", !isRead)
        }
        (self.endpoint, world) = (
            endpoint, CloudWorld(wire: wire, store: MemoryStore(url: "gs://state/team"), variables: variables)
        )
    }

    /// Runs a test with a server of its own, which must have no complaint about any request or answer.
    static func run(_ body: @Sendable (GCEBench) async throws -> Void) async throws {
        try await ServerProcess.run(TestPaths.server("gce")) { server in
            let bench = GCEBench(endpoint: try server.url)
            try await body(bench)
            #expect(try await bench.fake("complaints") == [])
        }
    }

    /// Asks the fake something, or with a body tells it something.
    @discardableResult
    func fake(_ command: String, _ body: JSONValue? = nil) async throws -> JSONValue {
        let request = HTTPRequest(
            method: body == nil ? "GET" : "POST",
            url: "\(endpoint)/fake/\(command)",
            body: try body?.encoded() ?? []
        )
        let response = try await CurlClient().send(request)
        try #require(response.status == 200, "\(String(decoding: response.body, as: UTF8.self))")
        return try JSONValue(parsing: response.body)
    }

    /// All that exists once nothing is under way, by path.
    func objects() async throws -> [String: JSONValue] {
        try await fake("settle", [:])
        return try await fake("objects").object ?? [:]
    }

    /// The objects of a collection, such as `instances`, by name.
    func all(_ collection: String) async throws -> [String: JSONValue] {
        try await objects().filter {
            $0.key.split(separator: "/").dropLast().last == collection[...] && !$0.key.hasPrefix("policy:")
        }
        .reduce(into: [:]) { $0[$1.key.resourceName] = $1.value }
    }

    var context: StoreContext { StoreContext(http: CurlClient(), environment: world.environment, clock: TestClock()) }
    var client: GoogleClient {
        GoogleClient(project: "demo-project", region: "us-central1", context: context, tokens: GoogleTokens(context))
    }

    func cloud() throws -> GCECloud {
        try #require(
            world.cloud(named: "gce", for: ClusterRepository(store: world.store, keyringDirectory: nil)) as? GCECloud
        )
    }

    /// Creates the cluster with some further options.
    func create(_ options: String = "") async throws {
        try await world.run("create cluster \(Self.place) \(options)")
        try await converge()
    }

    /// Updates the cluster, after which no change may be left.
    func converge() async throws {
        try await world.run("update cluster --yes")
        try await fake("settle", [:])
        #expect(try await world.run("update cluster") == Self.unchanged)
    }
}
