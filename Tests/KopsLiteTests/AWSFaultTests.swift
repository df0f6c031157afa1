// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import HTTP
import NodeTesting
import StateStore
import Synchronization
import Testing

@testable import KopsLite
@testable import Operations

/// Each call of creating and deleting a cluster fails once in each way; `make test` takes a sample.
struct AWSFaultTests {
    private static let shapes = [
        "--zones us-east-1c",
        "--zones us-east-1a,us-east-1b,us-east-1c --control-plane-count 3 --topology private --bastion",
    ]
    private static let sample = ProcessInfo.processInfo.environment["TEST_FAULTS"].flatMap { Int($0) } ?? 1
    /// Words of the faults to try, for replaying one.
    private static let words = ProcessInfo.processInfo.environment["TEST_FAULT"] ?? " at "
    private static let (update, delete) = ("update cluster --yes", "delete cluster --yes")

    @Test("whichever call fails, a second run converges, and nothing is doubled or left", arguments: shapes)
    func campaign(options: String) async throws {
        try await AWSBench.run { server in
            let whole = try await life(options, on: server.endpoint, faults: [nil, nil], expecting: nil)
            var random = Seeded(Seeded.seeds(1)[0])
            let faults = whole.calls.map { calls in
                AWSFault.all(at: calls, using: &random).filter { $0.description.contains(Self.words) }
            }
            let count = faults.map(\.count).max() ?? 0
            print("AWS: \(options): \(faults.map(\.count)) faults, \(random)")
            for index in 0..<(Seeded.isThorough ? count : min(count, Self.sample)) {
                let pair = faults.map { $0.dropFirst(index).first }
                // One finding does not hide the others.
                do { _ = try await life(options, on: server.endpoint, faults: pair, expecting: whole.census) } catch {
                    if !(error is ExpectationFailedError) { throw error }
                }
            }
        }
    }

    /// Creates and deletes a cluster in an empty account, with a fault for each; returns their calls and what existed.
    private func life(
        _ options: String,
        on endpoint: String,
        faults: [AWSFault?],
        expecting expected: [String]?
    ) async throws -> (calls: [[AWSCall]], census: [String]) {
        let reset = try await CurlClient().send(HTTPRequest(method: "POST", url: "\(endpoint)/moto-api/reset"))
        try #require(reset.status == 200)
        let bench = AWSBench(endpoint: endpoint)
        let story = Comment(rawValue: faults.map { $0?.description ?? "no fault" }.joined(separator: ", then "))
        print("AWS: \(options): \(story)")
        try await bench.succeed("create cluster \(options)")
        let creation = try await converge(Self.update, despite: faults[0], in: bench)
        #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n", story)
        let census = try await bench.left(withParts: true).map { $0.replacing(/-[0-9a-f]{8,}$/, with: "") }.sorted()
        #expect(census == expected ?? census, story)
        let deletion = try await converge(Self.delete, despite: faults[1], in: bench)
        #expect(try await bench.left(withParts: true) == [], story)
        #expect(try await bench.store.list(ClusterLayout(clusterName: "demo.example.com").root()) == [], story)
        return ([creation, deletion], census)
    }

    private func converge(_ line: String, despite fault: AWSFault?, in bench: AWSBench) async throws -> [AWSCall] {
        let process = FaultyProcess(in: bench, fault: fault)
        let result = await process.run(line)
        let story: Comment = "\(line), \(fault?.description ?? "no fault"): \(result.text)"
        // How often something is awaited may vary, and with it the number of listings.
        guard let fault, process.calls.contains(fault.call), fault.kind != .throttling else {
            try #require(result.code == 0, story)
            return process.calls
        }
        if fault.kind == .denial {
            #expect(result.code != 0 && result.notes.contains(#""Action": "\#(fault.call.permission)""#), story)
        }
        guard result.code != 0 else { return process.calls }
        let again = await bench.run(line)
        try #require(again.code == 0, "\(story)\nand again: \(again.text)")
        return process.calls
    }
}

/// A call by its action, since concurrent ones come in any order.
struct AWSCall: Comparable {
    let service: String
    let action: String
    /// Among those of this action, from 1.
    let number: Int

    var permission: String { "\(service):\(action)" }

    static func < (left: Self, right: Self) -> Bool {
        (left.permission, left.number) < (right.permission, right.number)
    }
}

struct AWSFault: CustomStringConvertible {
    enum Kind: CaseIterable {
        case throttling
        /// Before the call's effect.
        case serverError
        /// After its effect.
        case lostResponse
        case denial
        /// After its effect, the CLI does nothing more.
        case kill
    }

    let kind: Kind
    let call: AWSCall

    /// Every fault, shuffled; a sample from the front has each kind of write whose outcome is unknown, before all else.
    static func all(at calls: [AWSCall], using random: inout Seeded) -> [Self] {
        var seen: Set<String> = []
        let faults = calls.sorted().flatMap { call in Kind.allCases.map { Self(kind: $0, call: call) } }
        let ranked = faults.shuffled(using: &random).map { fault -> (rank: Int, fault: Self) in
            let isUncertain = AWSWire.isWrite(fault.call.action) && [.lostResponse, .kill].contains(fault.kind)
            let isNew = seen.insert("\(fault.kind) \(fault.call.permission)").inserted
            return ((isNew ? 0 : 2) + (isUncertain ? 0 : 1), fault)
        }
        return ranked.sorted { $0.rank < $1.rank }.map(\.fault)
    }

    var description: String { "\(kind) at call \(call.number) of \(call.permission)" }
}

/// One run of the CLI on a bench, with one fault.
private final class FaultyProcess: World, HTTPClient, StateStore {
    private let bench: AWSBench
    private let fault: AWSFault?
    private let state = Mutex((calls: [AWSCall](), isKilled: false))

    init(in bench: AWSBench, fault: AWSFault?) {
        self.bench = bench
        self.fault = fault
    }

    var calls: [AWSCall] { state.withLock { $0.calls } }

    func run(_ line: String) async -> Bench.Result {
        let transcript = Transcript()
        let context = CommandContext(world: self, console: transcript.console()) { _ in [] }
        let code = await Runner(context: context).run(line.split(separator: " ").map(String.init))
        return Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        try checkAlive()
        guard request.url.hasPrefix(bench.endpoint) else { return try await bench.wire.send(request) }
        let call = note(request)
        guard let fault, fault.call == call else { return try await bench.wire.send(request) }
        switch fault.kind {
        case .throttling: return AWSWire.refusal(400, "Throttling")
        case .serverError: return AWSWire.refusal(500, "InternalError")
        case .denial:
            return AWSWire.refusal(403, fault.call.service == "ec2" ? "UnauthorizedOperation" : "AccessDenied")
        case .lostResponse, .kill:
            _ = try await bench.wire.send(request)
            state.withLock { $0.isKilled = fault.kind == .kill }
            try checkAlive()
            return HTTPResponse(status: 504)
        }
    }

    private func note(_ request: HTTPRequest) -> AWSCall {
        let scope = request.headers.first { $0.name.lowercased() == "authorization" }?.value.split(separator: "/")
        let (service, action) = (String(scope?.dropFirst(3).first ?? ""), AWSWire.action(of: request))
        return state.withLock { state in
            let number = state.calls.count { $0.service == service && $0.action == action } + 1
            state.calls.append(AWSCall(service: service, action: action, number: number))
            return state.calls[state.calls.count - 1]
        }
    }

    private func checkAlive() throws { if state.withLock({ $0.isKilled }) { throw CancellationError() } }

    var url: String { bench.store.url }
    func read(_ key: StoreKey) async -> StoredObject? { await bench.store.read(key) }
    func list(_ prefix: StoreKey) async -> [StoreKey] { await bench.store.list(prefix) }

    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        try checkAlive()
        return try await bench.store.write(bytes, to: key, when: condition)
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try checkAlive()
        try await bench.store.remove(key, when: condition)
    }

    var clock: any Clock<Duration> { bench.clock }
    var now: Date { bench.now }
    var environment: [String: String] { bench.environment }
    var author: String { bench.author }
    var keyringDirectory: String? { bench.keyringDirectory }
    var http: any HTTPClient { self }
    var shell: any RemoteShell { bench.shell }

    func store(at url: String, credentialsFile: String?) -> any StateStore { self }
    func agent(named name: String) -> [UInt8]? { bench.agent(named: name) }
    func cloud(named name: String) -> any Cloud { bench.cloud(named: name) }
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI { TestKube() }
}
