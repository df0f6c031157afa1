// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import HTTP
import StateStore
import Synchronization

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// One run of the CLI on a bench, with faults.
final class FaultyProcess: World, HTTPClient {
    private let bench: AWSBench
    private let schedule: AWSFaultSchedule
    private let isKilled = Mutex(false)

    init(in bench: AWSBench, schedule: AWSFaultSchedule) {
        self.bench = bench
        self.schedule = schedule
    }

    func run(_ line: String) async -> Bench.Result {
        let transcript = Transcript()
        let context = CommandContext(world: self, console: transcript.console()) { _ in [] }
        let code = await Runner(context: context).run(line.split(separator: " ").map(String.init))
        return Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        try checkAlive()
        guard request.url.hasPrefix(bench.endpoint) else { return try await bench.wire.send(request) }
        guard let fault = schedule.fault(for: request) else { return try await bench.wire.send(request) }
        switch fault.kind {
        case .throttling: return AWSWire.refusal(400, "Throttling")
        case .serverError: return AWSWire.refusal(500, "InternalError")
        case .denial:
            return AWSWire.refusal(403, fault.call.service == "ec2" ? "UnauthorizedOperation" : "AccessDenied")
        case .lostResponse, .kill:
            _ = try await bench.wire.send(request)
            if fault.kind == .kill { isKilled.withLock { $0 = true } }
            try checkAlive()
            return HTTPResponse(status: 504)
        }
    }

    private func checkAlive() throws { if isKilled.withLock({ $0 }) { throw CancellationError() } }

    var clock: any Clock<Duration> { bench.clock }
    var now: Date { bench.now }
    var environment: [String: String] { bench.environment }
    var author: String { bench.author }
    var keyringDirectory: String? { bench.keyringDirectory }
    var http: any HTTPClient { self }
    var shell: any RemoteShell { bench.shell }

    func store(at url: String, credentialsFile: String?) -> any StateStore {
        HookedStore(base: bench.store, before: { if $0.isChange { try self.checkAlive() } })
    }
    func agent(named name: String) -> [UInt8]? { bench.agent(named: name) }
    func cloud(named name: String) -> any Cloud { bench.cloud(named: name) }
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI { bench.kube }
}
