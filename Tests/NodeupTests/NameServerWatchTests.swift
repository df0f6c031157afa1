// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import Peers
import SystemPackage
import Testing

@testable import Nodeup

/// Which of its pods of DNS a machine wants replaced.
@Suite struct NameServerWatchTests {
    /// The API server and both runtimes; a container's ID is also the name of its sandbox's folder.
    private actor Services: HTTPClient, CommandRunner {
        private(set) var named: String?
        private(set) var deleted: [String] = []
        private(set) var calls = 0

        func send(_ request: HTTPRequest) throws -> HTTPResponse {
            calls += 1
            let name = String(request.url.prefix { $0 != "?" }.split(separator: "/").last ?? "")
            if request.method == "DELETE" { deleted.append(name) }
            if request.method == "PATCH" {
                named = try JSONValue(parsing: request.body).annotation(NodeAnnotation.staleDNS)
            }
            let labels: JSONValue = ["k8s-app": name == "cache" ? "node-local-dns" : "kube-dns"]
            let pod: JSONValue = [
                "metadata": ["labels": labels], "spec": ["dnsPolicy": name == "own" ? "None" : "Default"],
            ]
            return HTTPResponse(status: 200, body: try pod.encoded())
        }

        func result(of command: Command) throws -> CommandResult {
            calls += 1
            let id = command.arguments.last ?? ""
            if id == "gone" { return CommandResult(code: 1, errors: Array("ctr: container \"gone\": not found".utf8)) }
            let file = JSONValue.string("/sandboxes/\(id)/resolv.conf")
            let mount: JSONValue = ["destination": "/etc/resolv.conf", "source": file]
            let details: JSONValue =
                command.program == "docker" ? .array([["ResolvConfPath": file]]) : ["Spec": ["mounts": .array([mount])]]
            return CommandResult(output: try details.encoded())
        }
    }

    private static let (old, new, erring, silent) = ("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4")

    private let node = FakeNode(FakeMachine())
    private let services = Services()
    private var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
    private var watch: NameServerWatch
    private var elapsed = Duration.zero

    init() async {
        await node.change {
            $0.putDirectory("/run/kopslite/monitor")
            $0.putDirectory("/var/log/containers")
        }
        watch = NameServerWatch(node: node, runner: services)
        watch.ask = { $0 == [Self.silent] ? .silence : $0 == [Self.erring] ? .error : .resolved }
    }

    private func write(_ servers: String, to path: FilePath = "/etc/resolv.conf") async {
        await node.change { $0.put(servers.split(separator: " ").map { "nameserver \($0)\n" }.joined(), at: path) }
    }

    private func start(
        _ pod: String,
        with servers: String,
        as container: String = "coredns",
        restarts: Int = 0
    ) async throws {
        let id = pod == "gone" ? pod : "\(pod)\(restarts)"
        await write(servers, to: FilePath("/sandboxes/\(id)/resolv.conf"))
        let link = FilePath("/var/log/containers/\(pod)_kube-system_\(container)-\(id).log")
        try await node.link(link, to: "/var/log/pods/kube-system_\(pod)_uid/\(container)/\(restarts).log")
    }

    /// The replicas that the Node names after some looks, and the codes of the warnings.
    private mutating func outcome(looks: Int = 2) async throws -> [String] {
        let identity = TLSIdentity(authorities: "authority", certificate: "certificate", privateKey: "key")
        let client = KubeClient(endpoint: "https://api.example.com", identity: identity, http: services)
        for _ in 0..<looks {
            elapsed += MachineMonitor.interval
            try await watch.pass(of: inputs, elapsed: elapsed) { client }
        }
        let warnings = try await NameServerNote.symptoms(on: node).filter { $0.kind == .warning }
        return [await services.named].compactMap(\.self) + warnings.map(\.failure.code)
    }

    @Test(arguments: [ContainerRuntime.containerd, .docker])
    mutating func aReplicaIsNamedWhileItHasOtherServers(runtime: ContainerRuntime) async throws {
        inputs.config.containerRuntime = runtime
        try await start("a", with: Self.old)
        try await start("gone", with: Self.old)
        await write(Self.new)
        #expect(try await outcome(looks: 1) == [])
        #expect(try await outcome(looks: 1) == ["a"])
        await write(Self.old)
        #expect(try await outcome() == [])
    }

    @Test mutating func theSameServersCostNoRequestAndNoProgram() async throws {
        try await start("a", with: "\(Self.old) \(Self.new) \(Self.erring)")
        await node.change {
            $0.put(
                "search a\nnameserver 10.0.0.3\nnameserver 10.0.0.2\nnameserver 10.0.0.1\nnameserver 10.0.0.9\n",
                at: "/etc/resolv.conf"
            )
        }
        #expect(try await outcome() == [])
        let calls = await services.calls
        await node.forgetEffects()
        #expect(try await outcome(looks: 60) == [])
        #expect(await services.calls == calls)
        #expect(await node.effects.isEmpty)
    }

    @Test(arguments: [
        (old, silent, ["nameserver-unusable"]), (old, erring, ["nameserver-unusable"]), (silent, erring, ["a"]),
        (old, "127.0.0.53", ["nameserver-unusable"]), (old, "100.64.0.10", ["nameserver-unusable"]), (old, "", []),
        ("127.0.0.53", silent, ["a"]), ("", silent, ["a"]),
    ])
    mutating func aReplicaStaysUnlessItsSuccessorIsBetterOff(own: String, wanted: String, result: [String]) async throws
    {
        try await start("a", with: own)
        await write(wanted)
        #expect(try await outcome() == result)
        await write(Self.new)
        #expect(try await outcome() == ["a"])
    }

    @Test mutating func theFileThatKubeletReadsDecides() async throws {
        try await start("a", with: Self.old)
        await write(Self.new)
        await write(Self.old, to: "/etc/other")
        inputs.facts.resolverFile = "/etc/other"
        #expect(try await outcome() == [])
        inputs.config.flags["kubelet"] = ["resolv-conf": "/etc/resolv.conf"]
        #expect(try await outcome() == ["a"])
        inputs.config.upstreamNameservers = ["10.0.0.53"]
        #expect(try await outcome() == [])
    }

    @Test mutating func neitherAnEarlierSandboxNorAPodsOwnServersCount() async throws {
        try await start("a", with: Self.old, restarts: 9)
        try await start("a", with: Self.new, restarts: 10)
        try await start("own", with: Self.old)
        await write(Self.new)
        #expect(try await outcome() == [])
    }

    @Test mutating func theNodesCacheIsDeletedFromHere() async throws {
        try await start("cache", with: Self.old, as: "node-cache")
        await write(Self.new)
        #expect(try await outcome() == [])
        #expect(await services.deleted == ["cache"])
    }

    @Test mutating func successorsThatGetTheOldServersEndTheReplacements() async throws {
        await write(Self.new)
        for pod in ["a", "b", "c", "d", "e"] {
            try await start(pod, with: Self.old)
            #expect(try await outcome() == [pod == "e" ? "nameserver-not-taken" : pod])
            try await node.remove(FilePath("/var/log/containers/\(pod)_kube-system_coredns-\(pod)0.log"))
            // The successor takes a while to start.
            _ = try await outcome()
        }
    }
}
