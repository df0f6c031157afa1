// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import Subprocess
import SystemPackage
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting

/// What the tests of all clouds that launch with tickets have to know of one of them.
struct TicketJudge: Sendable, CustomTestStringConvertible {
    static let all: [TicketJudge] = [.openStack, .digitalOcean, .vSphere]

    let testDescription: String
    /// The command that starts its server.
    let server: @Sendable () async throws -> [String]
    /// What leads to a server and signs in there, given its address.
    let variables: @Sendable (String) -> [String: String]
    /// Those of `create cluster` that it cannot do without, and those that ask for every kind of object.
    let options, everything: String
    /// Settings that make its server more awkward.
    let hardships: JSONValue
    let identify: @Sendable (HTTPRequest) -> (call: String, isWrite: Bool)
    /// The user-data of a listed object that is a machine.
    let userData: @Sendable (JSONValue) -> String?
    /// Deletes a machine behind our back, given its path.
    let destroy: @Sendable (TicketBench, String) async throws -> Void
    /// Creates objects of other people, and returns a part of each one's name.
    let addOthers: @Sendable (TicketBench) async throws -> String
    let use: @Sendable (TicketBench) async throws -> Usage
    let drifts: @Sendable (TicketBench) async throws -> [Drift]

    static func python(_ script: String) -> [String] {
        [AWSBench.tools.appending("python").string, inRepository(script)]
    }

    /// Tells the calls of a REST API apart by their paths, without IDs.
    @Sendable static func byPath(_ request: HTTPRequest) -> (call: String, isWrite: Bool) {
        let path = request.url.replacing(/^http:..[^\/]+|\?.*/, with: "").replacing(
            /[0-9a-f-]{32,36}|\d{3,}|kopslite:.*/,
            with: "ID"
        )
        return ("\(request.method) \(path)", request.method != "GET" && !path.hasSuffix("/auth/tokens"))
    }
}

/// A world with the server of such a cloud, a bucket in memory, and keys for machines.
struct TicketBench: CommandJudge {
    static let unchanged = "No changes need to be applied\n"
    static let publicKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGUJq0XCt0Cx7wV1kvIPcl8v7cRyHgXKZqQm6m3p4Fh8 test"

    let judge: TicketJudge
    let endpoint, folder: String
    var world: CloudWorld
    var options: String
    /// Lists the objects of a server that has no control calls.
    var lister: [String]?

    /// Runs a test with a server of its own, which must have no complaint about any request or answer.
    static func run(_ judge: TicketJudge, _ body: @Sendable (TicketBench) async throws -> Void) async throws {
        try await ServerProcess.run(judge.server()) { server in
            try await run(judge, at: server.url, with: judge.variables(server.url)) { bench in
                try await body(bench)
                #expect(try await bench.fake("complaints") == [])
            }
        }
    }

    static func run(
        _ judge: TicketJudge,
        at endpoint: String,
        with variables: [String: String],
        _ body: (TicketBench) async throws -> Void
    ) async throws {
        let folder = NSTemporaryDirectory() + "keys-\(UUID())"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        for name in ["join", "control-plane", "node"] {
            try PrivateFile("\(folder)/\(name)").write(
                Array("[default]\naws_access_key_id = a\naws_secret_access_key = secret-of-\(name)\n".utf8),
                isNew: true
            )
        }
        let world = CloudWorld(
            wire: CloudWire(identify: judge.identify),
            store: MemoryStore(url: "s3://state/team"),
            variables: variables.merging(["KOPSLITE_MACHINE_CREDENTIALS": folder]) { $1 }
        )
        try await body(
            TicketBench(judge: judge, endpoint: endpoint, folder: folder, world: world, options: judge.options)
        )
    }

    static func output(of command: [String], with variables: [String: String] = [:]) async throws -> String {
        let environment = Environment.inherit.updating(
            Dictionary(uniqueKeysWithValues: variables.map { (Environment.Key(stringLiteral: $0), $1) })
        )
        let result = try await Subprocess.run(
            .path(FilePath(command[0])),
            arguments: Arguments(Array(command.dropFirst())),
            environment: environment,
            output: .string(limit: 16 << 20),
            error: .string(limit: 1 << 20)
        )
        try #require(result.terminationStatus.isSuccess, "\(result.standardError)")
        return result.standardOutput
    }

    /// Asks the fake something, or with a body tells it something.
    @discardableResult
    func fake(_ command: String, _ body: JSONValue? = nil) async throws -> JSONValue {
        let response = try await CurlClient().send(
            HTTPRequest(
                method: body == nil ? "GET" : "POST",
                url: "\(endpoint)/fake/\(command)",
                body: try body?.encoded() ?? []
            )
        )
        try #require(response.status / 100 == 2, "\(String(decoding: response.body, as: UTF8.self))")
        return response.document
    }

    /// All that exists once nothing is under way, by path.
    func all() async throws -> [String: JSONValue] {
        if let lister {
            return try await JSONValue(parsing: Array(Self.output(of: lister, with: world.variables).utf8)).object
                ?? [:]
        }
        try await fake("settle", [:])
        return try await fake("objects").object ?? [:]
    }

    /// The cloud, on a wire that never fails.
    func cloud() throws -> any TicketCloud {
        let calm = CloudWorld(
            wire: CloudWire(identify: judge.identify),
            store: world.store,
            variables: world.variables,
            clock: lister == nil ? TestClock() : ContinuousClock()
        )
        return try #require(calm.cloud(named: judge.testDescription, for: repository) as? any TicketCloud)
    }

    var repository: ClusterRepository { ClusterRepository(store: world.store, keyringDirectory: nil) }

    func machines() async throws -> [String] { try await cloud().machines(of: CloudWorld.cluster).map(\.name).sorted() }

    /// The path and the user-data of a machine.
    func machine(_ name: String) async throws -> (path: String, userData: String) {
        let found = try await all().compactMap { path, object in judge.userData(object).map { (path, $0) } }.filter {
            $0.1.contains("\"\(name)\"")
        }
        try #require(found.count == 1)
        return found[0]
    }

    /// Creates the cluster with some further options.
    func create(_ more: String = "") async throws {
        try await world.run("create cluster \(options) \(more)", input: Self.publicKey)
        try await converge()
    }

    /// Updates the cluster, after which no change may be left.
    func converge() async throws {
        try await world.run("update cluster --yes")
        #expect(try await world.run("update cluster") == Self.unchanged)
    }

    func declare() async throws { try await world.run("create cluster \(options)", input: Self.publicKey) }
    func objects() async throws -> [String] { try await all().keys.sorted() }
    func use() async throws -> Usage { try await judge.use(self) }
    func drifts() async throws -> [Drift] { try await judge.drifts(self) }

    func addOthers() async throws -> @Sendable () async throws -> [String] {
        let word = try await judge.addOthers(self)
        return {
            try await all().map { "\($0) \(String(decoding: try $1.encoded(), as: UTF8.self))" }.filter {
                $0.contains(word)
            }.sorted()
        }
    }

    /// Creates and deletes a cluster in a network that is there already, of which nothing may change.
    func checkLife(inExisting network: String, named id: String) async throws {
        let before = try await all()
        try await create(network)
        let added = try await all().filter { before[$0.key] == nil }
        #expect(!added.keys.contains { ["vpcs/", "networks/", "subnets/", "routers/"].contains(where: $0.hasPrefix) })
        #expect(added.values.contains { $0.text("vpc_uuid") == id || $0.text("network_id") == id })
        var elsewhere = world
        elsewhere.store = MemoryStore(url: "s3://other")
        #expect(
            await elsewhere.refusal(of: "create cluster \(options) \(network) --yes").contains(
                "belong to the cluster of that name"
            )
        )
        try await world.run("delete cluster --yes")
        #expect(try await all() == before)
    }

    /// What the first update of a cluster says that has to fail.
    func refusal(_ more: String) async throws -> String {
        try await world.run("create cluster \(options) \(more)")
        let said = await world.refusal(of: "update cluster --yes")
        try await world.run("delete cluster --yes")
        #expect(try await objects() == [])
        return said
    }
}
