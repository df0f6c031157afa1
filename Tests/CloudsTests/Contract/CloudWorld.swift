// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import HTTP
import StateStore
import Synchronization
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// The way to a cloud's server on this host, on which calls are counted and can be made to fail.
final class CloudWire: HTTPClient {
    private struct State {
        var fault: CallFault?
        var struck: Set<String> = []
        var calls: [String] = []
        var reads: Set<String> = []
        var writes = 0
    }

    static let reason = "the operators are rewiring the rack"

    private let state = Mutex(State())
    private let curl = CurlClient()
    let secrets = TracedSecrets()
    let identify: @Sendable (HTTPRequest) -> (call: String, isWrite: Bool)

    /// `identify` tells the calls apart that each fail once.
    init(identify: @escaping @Sendable (HTTPRequest) -> (call: String, isWrite: Bool)) { self.identify = identify }

    /// Those of the last command.
    var calls: [String] { state.withLock { $0.calls } }
    var reads: Set<String> { state.withLock { $0.reads } }
    var writes: Int { state.withLock { $0.writes } }

    func begin(with fault: CallFault?) { state.withLock { $0 = State(fault: fault) } }

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        guard request.url.hasPrefix("http://127.0.0.1") else {
            return try RepositoryHTTP.official(request) ?? RepositoryHTTP(lacking: ["/kopslite/"]).send(request)
        }
        let (call, isWrite) = identify(request)
        secrets.note(request)
        let (fault, isFirst, earlier) = state.withLock { state in
            defer { state.writes += isWrite ? 1 : 0 }
            state.calls.append(call)
            if !isWrite { state.reads.insert(call) }
            return (state.fault, state.struck.insert(call).inserted, state.writes)
        }
        switch fault {
        case .killed(let limit) where earlier >= limit: throw CancellationError()
        case .failingOnce where isFirst: return HTTPResponse(status: 503)
        case .unanswered(call): return HTTPResponse(status: 503)
        case .refused(let status) where isWrite: return Self.refusal(of: request, with: status)
        case .rejected(let url):
            var echoed = request
            echoed.url = url + "/" + request.url.trimmingPrefix(/http:..[^\/]+.?/)
            return try await curl.send(echoed)
        case .lostOnce where isFirst:
            _ = try await curl.send(request)
            throw FetchError(.transient, code: "timeout", "\(call) timed out")
        default: return try await curl.send(request)
        }
    }

    private static func refusal(of request: HTTPRequest, with status: Int) -> HTTPResponse {
        let code = status == 403 ? "AccessDenied" : "ServiceUnavailable"
        let text =
            if request.body.contains("Envelope".utf8), status == 403 {
                "<Envelope><Body><Fault><faultstring>\(reason)</faultstring><detail><NoPermissionFault/></detail></Fault></Body></Envelope>"
            } else if request.body.contains("Action=".utf8) {
                "<Response><Errors><Error><Code>\(code)</Code><Message>\(reason)</Message></Error></Errors></Response>"
            } else {
                #"{"message": "\#(reason)", "error": {"message": "\#(reason)"}}"#
            }
        // SOAP gives every refusal the status 500.
        return HTTPResponse(status: text.hasPrefix("<Envelope") ? 500 : status, body: Array(text.utf8))
    }
}

/// A wire that a killed command cannot use any more.
private struct MortalWire: HTTPClient {
    let wire: CloudWire
    let fleet: Fleet

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        try await fleet.admit(isChange: wire.identify(request).isWrite)
        return try await wire.send(request)
    }
}

/// A world with a cloud's server, and a bucket in memory.
struct CloudWorld: World {
    /// A command that has failed.
    struct Refusal: Error, CustomStringConvertible {
        let code: Int32
        let description: String
    }

    static let cluster = "demo.example.com"

    let wire: CloudWire
    var store: MemoryStore
    /// What leads to the server, and signs in there.
    var variables: [String: String]
    var kube = TestKube()
    var clock: any Clock<Duration> = TestClock()
    /// Simulated machines that take the place of ``kube``, and through which the command can be killed.
    var fleet: Fleet?
    let shell: any RemoteShell = TestShell()
    let author = "test@host"
    let keyringDirectory: String? = nil

    var now: Date { Date() }
    var http: any HTTPClient { fleet.map { MortalWire(wire: wire, fleet: $0) } ?? wire }
    var environment: [String: String] {
        [
            "KOPS_STATE_STORE": store.url, "KOPS_CLUSTER_NAME": Self.cluster, "KOPSLITE_RELEASES": RepositoryHTTP.url,
            "KOPSLITE_TRUSTED_REPOSITORIES": RepositoryHTTP.url,
        ].merging(variables) { $1 }
    }

    func store(at url: String, credentialsFile: String?) -> any StateStore {
        fleet?.mortal(store) ?? store
    }
    func agent(named name: String) -> [UInt8]? { Array(name.utf8) }
    func cloud(named name: String) -> any Cloud { TestCloud() }
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI {
        fleet?.api ?? kube
    }

    /// Runs a command, and returns its output; throws with all that it has printed if it fails.
    @discardableResult
    func run(_ line: String, input: String = "", with fault: CallFault? = nil) async throws -> String {
        wire.begin(with: fault)
        let transcript = Transcript()
        let context = CommandContext(world: self, console: transcript.console()) { _ in Array(input.utf8) }
        let code = await Runner(context: context, parse: ParsedCommands.parse).run(
            DefaultAddons.leavingOut(in: line) + (wire.secrets.isTracing ? ["-v", "10"] : [])
        )
        wire.secrets.check(transcript.output + transcript.notes, of: line, in: environment)
        let notes = transcript.notes.split(separator: "\n", omittingEmptySubsequences: false)
            .filter { !$0.hasPrefix("trace: ") }.joined(separator: "\n")
        guard code == 0 else { throw Refusal(code: code, description: "\(line): \(notes)") }
        return transcript.output
    }

    /// What a command that has to fail says.
    func refusal(of line: String, input: String = "", at source: SourceLocation = #_sourceLocation) async -> String {
        let refusal = await #expect(throws: Refusal.self, sourceLocation: source) { try await run(line, input: input) }
        #expect(refusal?.code == 1, "\(line)", sourceLocation: source)
        return refusal?.description ?? ""
    }
}

/// A judge of a cloud that is used through commands.
protocol CommandJudge: CloudJudge {
    var world: CloudWorld { get }
    /// The options of `create cluster`.
    var options: String { get }

    /// Makes what the controllers of the existing cluster would make for a Service and a claim.
    func use() async throws -> Usage
}

extension CommandJudge {
    var writes: Int { world.wire.writes }

    func declare() async throws { try await world.run("create cluster \(options)") }
    func update(with fault: CallFault?) async throws { try await world.run("update cluster --yes", with: fault) }
    func delete(with fault: CallFault?) async throws { try await world.run("delete cluster --yes", with: fault) }

    func plan() async throws -> [String] {
        let output = try await world.run("update cluster")
        return output == "No changes need to be applied\n" ? [] : output.split(separator: "\n").map(String.init)
    }
}
