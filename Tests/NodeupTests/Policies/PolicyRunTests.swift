// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import Synchronization
import SystemPackage
import Testing

@testable import Nodeup

/// The service and the CNI plugin on the machine `m0`.
@Suite struct PolicyRunTests {
    /// Holds the last table that `nft` was given.
    private final class Kernel: CommandRunner {
        let node = FakeNode()
        let table = Mutex<String?>(nil)
        let hasNft = Mutex(true)
        let lines = Mutex<[String]>([])
        let conntrack = Mutex("conntrack v1.4.8 (conntrack-tools): 0 flow entries have been deleted.")

        func result(of command: Command) async throws -> CommandResult {
            guard command.program != "nft" || hasNft.withLock({ $0 }) else {
                throw Failure(.permanent, code: "command-not-found", "no nft")
            }
            lines.withLock { $0.append("\(command)") }
            if command.program == "conntrack" {
                return CommandResult(code: 1, errors: Array(conntrack.withLock { $0 }.utf8))
            }
            if command.arguments.first == "--file" {
                let text = try await node.text(at: FilePath(command.arguments[1]))
                table.withLock { $0 = text == PolicyTable.removal ? nil : text }
            }
            return CommandResult()
        }

        var text: String { table.withLock { $0 } ?? "" }
        var filter: PolicyFilter { PolicyFilter(node: node, runner: self, isLoaded: { self.text != "" }, lock: "/") }
    }

    private let kernel = Kernel()
    private let clock = SimulatedClock()
    private let closed = PolicyWorld(policies: [PolicyWorld.policy(["podSelector": [:], "policyTypes": ["Ingress"]])])
    private var service: PolicyRun { PolicyRun(of: "m0", filter: kernel.filter) { _ in } }

    init() async {
        await kernel.node.change { $0.putDirectory("/var/lib/cni") }
        await kernel.node.change { $0.put("", at: PolicyPlugin.path) }
    }

    private func lease(_ number: Int, to holder: String) async {
        let path = CNIConfiguration.leases.appending(PolicyWorld.addresses[number])
        await kernel.node.change { $0.put("\(holder)\r\neth0", at: path) }
    }

    /// Does what a runtime does, and returns whether the pod is isolated when its containers would start.
    private func start(_ number: Int, in namespace: String = "a") async throws -> Bool {
        await lease(number, to: "s\(number)")
        let result = try #require(PolicyWorld.record(of: closed.pods[number], number: number)["result"])
        let environment = [
            "CNI_CONTAINERID": "s\(number)", "CNI_IFNAME": "eth0",
            "CNI_ARGS": "IgnoreUnknown=1;K8S_POD_NAMESPACE=\(namespace);K8S_POD_NAME=p\(number);K8S_POD_UID=new",
        ]
        let plugin = PolicyPlugin(filter: kernel.filter, clock: clock)
        #expect(try await plugin.add(["prevResult": result], environment: environment) == result)
        return kernel.text.contains(PolicyWorld.addresses[number])
    }

    @Test func withoutAPolicyThereIsNoTable() async throws {
        var service = service
        #expect(await service.pass([:], at: .zero) == .idle)
        #expect(try await !start(0))
        #expect(kernel.lines.withLock { $0 } == ["nft --version"])
        #expect(await service.pass(try closed.published(for: 0), at: .seconds(1)) == .enforcing)
        #expect(kernel.text.contains("100.96.0.2"))
        #expect(await service.pass([:], at: .seconds(2)) == .idle)
        #expect(kernel.text == "")
    }

    @Test func aNewPodIsHeldWithoutTheServiceButOnlyInANamespaceWithPolicies() async throws {
        var service = service
        _ = await service.pass(try closed.published(for: 0), at: .zero)
        await lease(3, to: ProbePort.link)
        #expect(try await start(0))
        #expect(try await !start(1, in: "b"))
        #expect(!kernel.text.contains("100.96.0.5") && !kernel.text.contains("egress_pods") && clock.sleeps.isEmpty)
    }

    @Test func anIsolatedPodInheritsNoConnection() async throws {
        var service = service
        _ = await service.pass(try closed.published(for: 0), at: .zero)
        _ = try await [start(0), start(1, in: "b")]
        let deletions = kernel.lines.withLock { $0.filter { $0.hasPrefix("conntrack") } }
        #expect(deletions == ["--orig-src", "--reply-src"].map { "conntrack --delete \($0) 100.96.0.2" })
        kernel.conntrack.withLock { $0 = "Operation failed: Operation not permitted" }
        await #expect(throws: Failure.self) { try await start(2) }
    }

    @Test(.timeLimit(.minutes(2))) func turningItOffRemovesTheTableEvenIfTheDiskHasNoCopy() async throws {
        var service = service
        _ = await service.pass(try closed.published(for: 0), at: .zero)
        _ = try await start(0)
        try await kernel.node.remove(KnownPolicies.kept)
        let running = Task { [kernel] in
            var service = PolicyRun(of: "m0", filter: kernel.filter) { _ in }
            await service.run(enforces: false, on: ContinuousClock()) { throw CancellationError() }
        }
        defer { running.cancel() }
        try await until { kernel.text == "" }
    }

    @Test func aPodFromBeforeThePluginIsKnownByTheRuntimesRecordAndHeldWithoutOne() async throws {
        let record = PolicyWorld.record(of: PolicyWorld.pod(0, in: "b"), number: 0)
        let text = String(decoding: try record.encoded(), as: UTF8.self)
        await kernel.node.change { $0.put(text, at: "/var/lib/cni/results/kopslite-s0-eth0") }
        for number in 0...1 { await lease(number, to: "s\(number)") }
        var service = service
        _ = await service.pass(try closed.published(for: 0), at: .zero)
        #expect(!kernel.text.contains("100.96.0.2") && kernel.text.contains("100.96.0.3"))
    }

    @Test func afterABootAPodWaitsForNewsAndThenGetsTheStoredPolicies() async throws {
        let failure = await #expect(throws: Failure.self) { try await start(0) }
        #expect(failure?.code == "policies-unknown")
        var service = service
        _ = await service.pass(try closed.published(for: 0), at: .zero)
        for path in [KnownPolicies.current, PolicyFilter.loaded] { try await kernel.node.remove(path) }
        kernel.table.withLock { $0 = nil }
        #expect(try await start(1))
        #expect(clock.now.offset >= PolicyPlugin.patience * 2)
    }

    @Test func theTableOutlastsTheAPIAndAFirewallsReloadAndWhatCannotBeRead() async throws {
        var service = service
        _ = await service.pass(try closed.published(for: 0), at: .zero)
        _ = try await start(0)
        let table = kernel.text
        kernel.table.withLock { $0 = nil }
        #expect(await service.pass(nil, at: .seconds(1)) == .enforcing)
        #expect(kernel.text == table)
        kernel.table.withLock { $0 = nil }
        let report = await service.pass([PolicyConfigMaps.namespacesName: ["data": ["v2": "{}"]]], at: .seconds(2))
        #expect(report?.description.contains("not up to date") == true)
        #expect(kernel.text == table)
    }

    @Test func withoutNftOnlyThePodsThatNeedItWait() async throws {
        kernel.hasNft.withLock { $0 = false }
        var service = service
        #expect(await service.pass([:], at: .zero)?.description.contains("nftables") == true)
        #expect(await service.pass(try closed.published(for: 0), at: .seconds(1))?.description.contains("nft") == true)
        #expect(await #expect(throws: Failure.self) { try await start(0) }?.code == "nft-missing")
        #expect(try await !start(1, in: "b"))
        kernel.hasNft.withLock { $0 = true }
        #expect(await service.pass(try closed.published(for: 0), at: .seconds(5)) == .enforcing)
        #expect(kernel.text.contains("100.96.0.2"))
    }

    @Test func aMachineWithoutThePluginSaysSo() async throws {
        try await kernel.node.remove(PolicyPlugin.path)
        var service = service
        #expect(
            await service.pass(try closed.published(for: 0), at: .zero)?.description.contains("nodeup apply") == true
        )
    }

    @Test func theBridgeFiltersWhateverTheSysctlsSay() async throws {
        await kernel.node.change { $0.put("0\n", at: "/sys/class/net/cni0/bridge/nf_call_iptables") }
        var service = service
        _ = await service.pass(try closed.published(for: 0), at: .zero)
        _ = try await start(0)
        #expect(kernel.lines.withLock { $0.contains("ip link set cni0 type bridge nf_call_iptables 1") })
    }

    @Test func noPublishedTextReachesTheRules() throws {
        let text = """
            {"pods": [{"name": "\(MachinePolicies.digest(of: "a/p0"))", "uid": "\(MachinePolicies.digest(of: "u0"))", "ingress": 0, "egress": 9}],
             "permissions": [[{"peers": 0}, {"peers": 7}]], "peers": ["1.1.1.1 } accept; flush ruleset #"]}
            """
        let published: JSONValue = ["data": ["v1": .string(text)]]
        let known = try KnownPolicies(published: [PolicyConfigMaps.name(for: "m0"): published], for: "m0")
        let pod = LocalPod(at: IPv4Address(number: 1), record: PolicyWorld.record(of: closed.pods[0], number: 0))
        let table = try #require(PolicyTable(known, pods: [pod]).text)
        #expect(!table.contains("1.1.1.1") && !table.contains("ruleset") && !table.contains("egress_9"))
        #expect(table.contains("chain ingress_peers_7 {\n}") && table.contains("goto egress_denial"))
    }
}
