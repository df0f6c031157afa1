// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import KubeAPI
import StateStore

@testable import ClusterState
@testable import CommandTesting

/// A request of a command, by what it is; concurrent ones come in any order.
struct Call: Hashable, Sendable, CustomStringConvertible {
    enum Service: String { case store, cloud, kubernetes }

    let service: Service
    let verb: String
    /// A key or a path; for a cloud's server, the whole call.
    let subject: String
    let isWrite: Bool
    var isHTTP = false

    var isOfLease: Bool { service == .store && subject == "jobs/lease.json" }
    var description: String { [service.rawValue, verb, subject].filter { !$0.isEmpty }.joined(separator: " ") }
}

/// One of the equal calls of a command, counted from 1.
struct Occurrence: Hashable, Sendable, CustomStringConvertible {
    let call: Call
    let number: Int

    var description: String { "\(call) #\(number)" }

    /// In an order that does not depend on the run. Of a read that is polled, the first three and the last count.
    static func all(in counts: [Call: Int]) -> [Self] {
        counts.sorted { "\($0.key)" < "\($1.key)" }.flatMap { call, count in
            (1...count).filter { $0 <= 3 || $0 == count || count <= 8 || call.isWrite && !call.isOfLease }
                .map { Self(call: call, number: $0) }
        }
    }
}

/// What becomes of a call.
enum Fate {
    case answered, failed
    /// It has its effect, and fails.
    case lost
    /// A gateway answers it with a page of HTML.
    case page
}

/// Every request of a command passes here, and may be held up.
protocol Gate: Sendable {
    func fate(of call: Call) async -> Fate
}

struct OpenGate: Gate {
    func fate(of call: Call) -> Fate { .answered }
}

extension Gate {
    fileprivate func pass<Answer>(
        _ call: Call,
        or error: any Error,
        _ send: () async throws -> Answer
    ) async throws
        -> Answer
    {
        let fate = await fate(of: call)
        if fate == .answered { return try await send() }
        if fate == .lost { _ = try? await send() }
        throw error
    }
}

/// The world of one command on a stage.
struct GatedWorld: World, HTTPClient {
    private static let curl = CurlClient()

    private let stage: Stage
    private let gate: any Gate
    let clock: any Clock<Duration>
    let author = "test@host"

    init(on stage: Stage, through gate: any Gate) {
        (self.stage, self.gate) = (stage, gate)
        clock = TestClock { _ in
            try? await stage.outside.fleet?.fleet.tick()
            try? await stage.meanwhile(stage)
        }
    }

    var now: Date { stage.now }
    var keyringDirectory: String? { stage.keyringDirectory }
    var http: any HTTPClient { self }
    var environment: [String: String] {
        [
            "KOPS_STATE_STORE": stage.store.url, "KOPS_CLUSTER_NAME": Stage.cluster, "TMPDIR": stage.folder,
            "KOPSLITE_RELEASES": RepositoryHTTP.url, "KOPSLITE_TRUSTED_REPOSITORIES": RepositoryHTTP.url,
        ].merging(stage.outside.variables) { $1 }.merging(stage.variables) { $1 }
    }

    /// A machine that takes its keys when it joins.
    var shell: any RemoteShell {
        TestShell { input in
            _ = try await JoinTicket(of: JoinDocument(verifying: input, now: now), in: stage.store).redeem()
            return Execution(status: 0)
        }
    }

    func store(at url: String, credentialsFile: String?) -> any StateStore { GatedStore(base: stage.store, gate: gate) }
    func agent(named name: String) -> [UInt8]? { stage.outside.variables.isEmpty ? nil : Array(name.utf8) }
    func cloud(named name: String) -> any Cloud { GatedCloud(base: stage.outside.cloud, gate: gate) }
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI {
        GatedKube(base: stage.outside.kube, gate: gate)
    }

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        guard request.url.hasPrefix("http://127.0.0.1:") else {
            let lacking = stage.outside.variables.isEmpty ? [] : ["/kopslite/"]
            return try RepositoryHTTP.official(request) ?? RepositoryHTTP(lacking: lacking).send(request)
        }
        let (name, isWrite) = stage.outside.identify(request)
        let call = Call(service: .cloud, verb: "", subject: Contents.masked(name), isWrite: isWrite, isHTTP: true)
        switch await gate.fate(of: call) {
        case .answered: return try await Self.curl.send(request)
        case .failed: return HTTPResponse(status: 503)
        case .lost:
            _ = try await Self.curl.send(request)
            throw FetchError(.transient, code: "timeout", "\(name) timed out")
        case .page:
            let page = "<html><head><title>Maintenance</title></head><body>Back soon</body></html>"
            return HTTPResponse(status: 200, headers: [("content-type", "text/html")], body: Array(page.utf8))
        }
    }
}

private struct GatedStore: StateStore {
    let base: any StateStore
    let gate: any Gate

    var url: String { base.url }

    func read(_ key: StoreKey) async throws -> StoredObject? {
        try await pass("read", key) { try await base.read(key) }
    }
    func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        try await pass("list", prefix) { try await base.list(prefix) }
    }

    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        try await pass("write", key) { try await base.write(bytes, to: key, when: condition) }
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await pass("remove", key) { try await base.remove(key, when: condition) }
    }

    private func pass<Answer>(_ verb: String, _ key: StoreKey, _ send: () async throws -> Answer) async throws -> Answer
    {
        let path = key.parts.drop { $0 == Stage.cluster }.joined(separator: "/")
        let subject = path.isEmpty ? "/" : Contents.masked(path)
        let call = Call(service: .store, verb: verb, subject: subject, isWrite: verb == "write" || verb == "remove")
        return try await gate.pass(call, or: StoreError.unavailable(url: url, reason: "it does not answer"), send)
    }
}

/// A cloud in memory, in which each machine takes a call of its own.
private struct GatedCloud: MachineControl {
    let base: any MachineControl
    let gate: any Gate

    var name: String { base.name }

    func snapshot(of cluster: String) async throws -> any CloudSnapshot {
        try await pass("list", "machines") { try await base.snapshot(of: cluster) }
    }

    func apply(_ desired: DesiredCloud, approved: [PlanEntry], progress: @Sendable (PlanEntry) -> Void) async throws {
        let changes = try await snapshot(of: desired.clusterName).plan(desired)
        guard changes.allSatisfy(approved.contains) else {
            throw CommandFailure("the cloud has changed since the plan")
        }
        for change in changes {
            var single = desired
            single.machines.removeAll { $0.name != change.name }
            try await pass(single.machines.isEmpty ? "delete" : "launch", change.name) {
                let names = try await base.inventory(of: desired.clusterName).machines.map(\.name)
                single.retained = .init(names.filter { $0 != change.name })
                try await base.apply(single, approved: [change], progress: progress)
            }
        }
    }

    func delete(_ cluster: String, progress: @Sendable (PlanEntry) -> Void) async throws {
        for machine in try await inventory(of: cluster).machines { try await deleteMachine(machine.name, of: cluster) }
    }

    func deleteMachine(_ machine: String, of cluster: String) async throws {
        try await pass("delete", machine) { try await base.deleteMachine(machine, of: cluster) }
    }

    func stop(machine: String, of cluster: String) async throws {
        try await pass("stop", machine) { try await base.stop(machine: machine, of: cluster) }
    }

    func start(machine: String, of cluster: String) async throws {
        try await pass("start", machine) { try await base.start(machine: machine, of: cluster) }
    }

    func execute(_ arguments: [String], in machine: String, of cluster: String) async throws -> Execution {
        try await pass("execute", machine) { try await base.execute(arguments, in: machine, of: cluster) }
    }

    func console(of machine: String, of clusterName: String) -> [UInt8] { [] }

    private func pass<Answer>(
        _ verb: String,
        _ subject: String,
        _ send: () async throws -> Answer
    ) async throws
        -> Answer
    {
        let call = Call(service: .cloud, verb: verb, subject: subject, isWrite: verb != "list")
        return try await gate.pass(call, or: Failure(.transient, code: "timeout", "the cloud does not answer"), send)
    }
}

private struct GatedKube: KubernetesAPI {
    let base: TestKube
    let gate: any Gate

    func get(_ path: String) async throws -> JSONValue { try await pass("GET", path) { try await base.get(path) } }
    func delete(_ path: String) async throws { try await pass("DELETE", path) { try await base.delete(path) } }
    func text(at path: String) async throws -> String { try await pass("GET", path) { try await base.text(at: path) } }
    func log(ofPod path: String) async throws -> String { try await text(at: path + "/log") }
    func exec(_ command: [String], inPod path: String) async throws -> String { try await text(at: path + "/exec") }

    func delete(_ path: String, ifStill object: JSONValue) async throws {
        try await pass("DELETE", path) { try await base.delete(path, ifStill: object) }
    }

    func reachesKubelet(of node: String, within limit: Duration) async throws -> Bool {
        try await pass("GET", "/api/v1/nodes/\(node)/proxy") { try await base.reachesKubelet(of: node, within: limit) }
    }

    func merge(_ patch: JSONValue, into path: String) async throws {
        try await pass("PATCH", path) { try await base.merge(patch, into: path) }
    }

    func create(_ object: JSONValue, in path: String) async throws {
        try await pass("POST", path) { try await base.create(object, in: path) }
    }

    private func pass<Answer>(_ verb: String, _ path: String, _ send: () async throws -> Answer) async throws -> Answer
    {
        let call = Call(service: .kubernetes, verb: verb, subject: path, isWrite: verb != "GET")
        let error = KubeError(code: 503, reason: "ServiceUnavailable", message: "\(verb) \(path): no answer")
        return try await gate.pass(call, or: error, send)
    }
}
