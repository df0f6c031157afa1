// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import Clouds
import ClusterAPI
import Foundation
import HTTP
import StateStore
import Subprocess
import Synchronization
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import KopsLite

/// The way to moto, on which calls are counted and can be made to fail.
final class AWSWire: HTTPClient {
    struct Faults {
        /// Whether each kind of call is throttled once.
        var throttles = false
        /// Whether the response to each kind of write is lost once, after its effect.
        var losesResponses = false
        /// Whether a lost response is a time-out instead of a server's error.
        var timesOut = false
        /// How many listings after a change do not show it; the first one with some parameters is always up to date.
        var lag = 0
        /// The call that is denied.
        var denied: String?
    }

    private struct State {
        var faults = Faults()
        var calls: [String] = []
        var forecast = AWSForecast()
        var struck: Set<String> = []
        /// The latest true responses to each listing, the oldest first.
        var listings: [[UInt8]: [HTTPResponse]] = [:]
    }

    private let state = Mutex(State())
    private let route = Mutex<any HTTPClient>(CurlClient())

    /// Puts something between the program and moto.
    func reroute(through client: any HTTPClient) { route.withLock { $0 = client } }

    func inject(_ faults: Faults) { state.withLock { ($0.faults, $0.struck, $0.listings) = (faults, [], [:]) } }

    /// The calls since this was last asked.
    func takeCalls() -> [String] { state.withLock { exchange(&$0.calls, with: []) } }

    /// What the last command has asked about and written.
    var forecast: AWSForecast { state.withLock { $0.forecast } }

    func startCommand() { state.withLock { $0.forecast = AWSForecast() } }

    static func isWrite(_ action: String) -> Bool {
        !["Describe", "Get", "List", "Simulate"].contains(where: action.hasPrefix)
    }

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        guard request.url.hasPrefix("http://127.0.0.1") else {
            return try RepositoryHTTP(lacking: ["/kopslite/"]).send(request)
        }
        let action = Self.action(of: request)
        let faults = state.withLock { state in
            state.calls.append(action)
            state.forecast.note(request)
            return state.faults
        }
        func strikes(_ fault: String) -> Bool { state.withLock { $0.struck.insert(fault + action).inserted } }
        if action == faults.denied { return Self.refusal(403, "UnauthorizedOperation") }
        if faults.throttles, strikes("throttle") { return Self.refusal(400, "Throttling") }
        let response = try await route.withLock { $0 }.send(request)
        if Self.isWrite(action) {
            guard faults.losesResponses, strikes("loss") else { return response }
            if faults.timesOut { throw FetchError(.transient, code: "timeout", "\(action) timed out") }
            return HTTPResponse(status: 500)
        }
        let listing = request.body + Array(request.url.utf8)
        return state.withLock { state in
            let latest = Array((state.listings[listing] ?? []).suffix(faults.lag)) + [response]
            state.listings[listing] = latest
            return latest[0]
        }
    }

    static func action(of request: HTTPRequest) -> String {
        let target = request.headers.first { $0.name == "x-amz-target" }?.value.split(separator: ".").last
        let field = String(decoding: request.body, as: UTF8.self).split(separator: "&").first {
            $0.hasPrefix("Action=")
        }
        return String(target ?? field?.dropFirst("Action=".count) ?? actionOfRoute53(request)[...])
    }

    private static func actionOfRoute53(_ request: HTTPRequest) -> String {
        if request.url.contains("/rrset") { return "\(request.method == "GET" ? "List" : "Change")ResourceRecordSets" }
        return request.url.contains("byname") ? "ListHostedZonesByName" : request.method == "GET" ? "GetHostedZone" : ""
    }

    static func refusal(_ status: Int, _ code: String) -> HTTPResponse {
        let xml = "<Response><Errors><Error><Code>\(code)</Code><Message>no</Message></Error></Errors></Response>"
        return HTTPResponse(status: status, body: Array(xml.utf8))
    }
}

/// A world with moto for AWS, and a bucket in memory.
struct AWSBench: World {
    static let tools = TestPaths.pythonPrograms

    let endpoint: String
    let wire = AWSWire()
    var store = MemoryStore(url: "s3://state/team")
    let kube = TestKube()
    let clock: any Clock<Duration> = TestClock()
    let shell: any RemoteShell = TestShell()
    let author = "test@host"
    var keyringDirectory: String?
    /// Further variables of the environment, or other values.
    var variables: [String: String] = [:]

    var now: Date { Date() }
    var http: any HTTPClient { wire }
    var environment: [String: String] {
        [
            "KOPS_STATE_STORE": store.url, "KOPS_CLUSTER_NAME": "demo.example.com",
            "KOPSLITE_RELEASES": RepositoryHTTP.url, "KOPSLITE_TRUSTED_REPOSITORIES": RepositoryHTTP.url,
            "AWS_ENDPOINT_URL": endpoint, "AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing",
        ].merging(variables) { $1 }
    }

    func store(at url: String, credentialsFile: String?) -> any StateStore { store }
    func agent(named name: String) -> [UInt8]? { Array(name.utf8) }
    func cloud(named name: String) -> any Cloud { TestCloud() }
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI { kube }

    /// Runs a test with a server of its own.
    static func run(_ body: @Sendable (AWSBench) async throws -> Void) async throws {
        try await MotoFork.run { try await body(AWSBench(endpoint: $0)) }
    }

    func run(_ line: String, input: String = "") async -> Bench.Result {
        wire.startCommand()
        let transcript = Transcript()
        let context = CommandContext(world: self, console: transcript.console()) { _ in Array(input.utf8) }
        let code = await Runner(context: context, parse: ParsedCommands.parse).run(
            DefaultAddons.leavingOut(in: line)
        )
        return Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    @discardableResult
    func succeed(_ line: String, input: String = "") async throws -> String {
        let result = await run(line, input: input)
        try #require(result.code == 0, "\(line): \(result.text)")
        guard line == "update cluster --yes" else { return result.output }
        let (forecast, isNew) = (wire.forecast, result.output.contains("publish generation 1\n"))
        #expect(forecast.needless == [], "PermissionTable has too much")
        if isNew { #expect(forecast.unforeseen == [], "PermissionTable lacks these") }
        return result.output
    }

    /// Updates the cluster, after which no change may be left.
    func converge() async throws {
        try await succeed("update cluster --yes")
        let unforeseen: Set<String> = wire.forecast.unforeseen.filter { $0.contains("OpenID") }
        #expect(unforeseen.isEmpty, "PermissionTable lacks these")
        #expect(try await succeed("update cluster") == "No changes need to be applied\n")
    }

    /// Expects cfn-lint to accept the template in a directory.
    static func lint(templateIn directory: String) async throws {
        let lint = try await Subprocess.run(
            .path(tools.appending("cfn-lint")),
            arguments: ["\(directory)/kubernetes.json"],
            output: .string(limit: 1 << 20)
        )
        #expect(lint.terminationStatus.isSuccess, "\(lint.standardOutput)")
    }

    /// Replaces an object with what `get` prints, edited.
    func edit(_ what: String, _ old: String, _ new: String) async throws -> Bench.Result {
        let shown = try await succeed("get \(what) -o yaml")
        try #require(shown.contains(old), "\(shown)")
        return await run("replace --force -f edited.yaml", input: shown.replacing(old, with: new))
    }

    /// What moto has, by its own account.
    func left(withParts: Bool = false) async throws -> [String] {
        let response = try await CurlClient().send(HTTPRequest(url: "\(endpoint)/left\(withParts ? "?parts" : "")"))
        try #require(response.status == 200)
        return String(decoding: response.body, as: UTF8.self).split(separator: "\n").map(String.init)
    }

    /// AWS as commands open it.
    func aws(for repository: ClusterRepository) throws -> AWSCloud {
        let place = CloudPlace(region: "us-east-1", settings: CloudSettings())
        return try #require(cloud(named: "aws", at: place, for: repository) as? AWSCloud)
    }
}
