// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import HTTP
import NodeBuilders
import NodeOS
import NodeTesting
import PKI
import SystemPackage

@testable import Nodeup

/// A converged worker with its processes and its API server, on a simulated clock.
actor RunningMachine: CommandRunner, HTTPClient {
    enum API { case up, down, withFormerLease, refusing }

    static let certificate = NodePaths.requestedCertificates[0]

    nonisolated let clock = SimulatedClock()
    nonisolated let node: FakeNode
    nonisolated let inputs: NodeInputs
    private var api = API.up
    /// What each process that has ended has printed.
    private var log = "Error: its own words\nusage"
    /// When each unit was last started by hand, and after how many seconds it exits.
    private var starts: [String: (time: Int, lifetime: Int)] = [:]
    /// The units that were started by hand while they waited for a restart, which systemd 257 counts as their first.
    private var hurried: Set<String> = []
    private var seconds: Int { Int(clock.now.offset.components.seconds) }

    init() async throws {
        let fixture = try await Fixture()
        node = fixture.node
        inputs = fixture.inputs
        clock.advance(by: .seconds(1000))
        let pem = try Self.pair()
        let paths = try Self.pathReport()
        let plugins = try await node.resolve(NodePaths.cniBinaries)
        let arguments = try NodeRequirements(inputs).kubeletArguments
        await node.change { machine in
            machine.put(arguments.joined(separator: "\0"), at: "/proc/7/cmdline")
            machine.put("|-- 10.0.0.20\n/32 host LOCAL\n", at: "/proc/net/fib_trie")
            for path in [Self.certificate, NodePaths.authority, NodePaths.spareCertificate] {
                machine.put(pem, at: path)
            }
            machine.put(paths, at: PathReport.path)
            for name in ["bridge", "host-local", "loopback", "portmap"] {
                for folder in [plugins, NodePaths.cniBinaries] {
                    machine.files[folder.appending(name)] = machine.files[NodePaths.authority]
                }
            }
        }
    }

    /// A report of `nodeup network` that never gets old, in which all other paths work.
    static func pathReport(_ findings: [PathReport.Finding] = []) throws -> String {
        let subjects = [PathReport.Subject.ownPods, PathReport.Subject.services, PathReport.Subject.peer("nodes-2")]
        let working = subjects.filter { subject in !findings.contains { $0.subject == subject } }
        let always = Duration.seconds(1_000_000)
        let report = PathReport(written: always, proven: always, working: working, findings: findings)
        return String(decoding: try JSONEncoder().encode(report), as: UTF8.self)
    }

    func report(paths findings: [PathReport.Finding]) async throws {
        let text = try Self.pathReport(findings)
        await node.change { $0.put(text, at: PathReport.path) }
    }

    static func pair() throws -> String {
        let pair = try KeysetGenerator.certificateAuthority(name: "a", commonName: "a", now: Fixture.now).pairs[0]
        return pair.certificate + (pair.privateKey ?? "")
    }

    nonisolated func context(_ other: NodeInputs? = nil, on machine: FakeNode? = nil) throws -> ProbeContext {
        ProbeContext(
            required: try NodeRequirements(other ?? inputs),
            node: machine ?? node,
            runner: self,
            http: self,
            now: { [clock] in Fixture.now + Double(clock.now.offset.components.seconds) },
            uptime: { [clock] in clock.now.offset },
            connects: { _, _ in true }
        )
    }

    func restart(_ unit: String, lifetime: Int? = nil) { starts[unit] = (seconds, lifetime ?? 1_000_000) }

    func startBeforeRestart(_ unit: String) {
        restart(unit)
        hurried.insert(unit)
    }

    func set(api: API) { self.api = api }

    func set(log: String) { self.log = log }

    func result(of command: Command) -> CommandResult {
        var text = ""
        if command.program == "systemctl" {
            text = command.arguments.dropFirst(3).map(properties).joined(separator: "\n\n")
        }
        if command.program == "journalctl", let unit = command.arguments.last?.dropFirst("--unit=".count) {
            text = "\(log)\n\(unit): Failed with result 'exit-code'.\nthe next process\n"
        }
        return CommandResult(code: command.program == "iptables" ? 1 : 0, output: Array(text.utf8))
    }

    /// systemd waits two seconds before each restart.
    private func properties(of unit: String) -> String {
        let start = starts[unit] ?? (time: 1, lifetime: 1_000_000)
        let (restarts, age) = (seconds - start.time).quotientAndRemainder(dividingBy: start.lifetime + 2)
        let count = restarts + (hurried.contains(unit) ? 1 : 0)
        let state =
            age < start.lifetime
            ? "ActiveState=active\nResult=success\nMainPID=7" : "ActiveState=activating\nSubState=auto-restart"
        return "\(state)\nNRestarts=\(count)\nActiveEnterTimestampMonotonic=\(seconds - age)000000"
    }

    func download(_ download: Download) throws { throw CancellationError() }

    /// The Node stays ready, as it does for a while after its kubelet has died.
    func send(_ request: HTTPRequest) throws -> HTTPResponse {
        if request.url.hasSuffix("/healthz") { return HTTPResponse(status: 200) }
        if api == .down { throw FetchError(.transient, code: "connection-refused", "refused") }
        if api == .refusing || request.url.hasSuffix("/livez") {
            // `Fixture.now`.
            let date = "Tue, 14 Nov 2023 22:13:20 GMT"
            let status: JSONValue = ["kind": "Status", "status": "Failure", "reason": "Unauthorized", "code": 401]
            return HTTPResponse(status: 401, headers: [("date", date)], body: try status.encoded())
        }
        let renewal = api == .withFormerLease ? (starts["kubelet.service"]?.time ?? 0) - 2 : seconds
        let time = JSONValue.string((Fixture.now + Double(renewal)).formatted(.iso8601))
        let object: JSONValue = [
            "metadata": [:],
            "spec": ["leaseDurationSeconds": 400, "renewTime": time],
            "status": ["conditions": [["type": "Ready", "status": "True", "lastHeartbeatTime": time]]],
        ]
        return HTTPResponse(status: 200, body: try object.encoded())
    }
}
