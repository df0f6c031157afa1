// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite("a cluster of one machine") struct InitTests {
    /// A fresh machine with two links, which answers some commands in another way.
    private struct Machine: RemoteShell {
        var base = TestShell()
        var answers: [String: Execution] = [:]

        private static let usual = [
            "id -u": "0\n",
            "ip -4 -json route show default": #"[{"dst": "default", "dev": "eth1"}]"#,
            "ip -4 -json address show up": """
            [{"ifname": "lo", "addr_info": [{"local": "127.0.0.1", "prefixlen": 8, "scope": "host"}]},
            {"ifname": "eth0", "addr_info": [{"local": "172.16.5.9", "prefixlen": 16, "scope": "global"}]},
            {"ifname": "eth1", "addr_info": [{"local": "10.0.0.7", "prefixlen": 24, "scope": "global"}]}]
            """,
        ]

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
            let line = arguments.joined(separator: " ")
            if let answer = answers[line] { return answer }
            if let text = Self.usual[line] { return Execution(status: 0, standardOutput: Array(text.utf8)) }
            return try await base.execute(arguments, at: login, input: input)
        }

        var joins: Int { base.commands.all.count { $0.contains("nodeup join") } }
    }

    private let name = "rack7.kopslite.local"
    /// No agent reports here, so the cluster never becomes ready.
    private let command = "init --wait 0 --file-repository \(RepositoryHTTP.url)"

    private func makeBench(_ machine: Machine = Machine()) -> Bench {
        var bench = Bench()
        bench.store = TestStore(url: LocalStore.url)
        bench.environment["KOPS_STATE_STORE"] = nil
        bench.shell = machine
        return bench
    }

    private func joined(_ machine: Machine = Machine()) async throws -> Bench {
        var bench = makeBench(machine)
        let result = await bench.run(command)
        try #require(result.code == 2, "\(result.text)")
        bench.files[BootConfig.path] = #"{"store": "\#(LocalStore.url)", "clusterName": "\#(name)"}"#
        return bench
    }

    @Test(arguments: [("", "10.0.0.7", "10.0.0.0/24"), ("--address 172.16.5.9", "172.16.5.9", "172.16.0.0/16")])
    func theMachineIsDeclaredAndEnrolled(options: String, address: String, network: String) async throws {
        let machine = Machine()
        let bench = makeBench(machine)
        let result = await bench.run(command, options)
        #expect(result.code == 2 && result.notes.contains("is not ready"), "\(result.text)")
        let cluster = try await bench.repository.resolved(name)
        #expect(cluster.networkCIDR.description == network && cluster.cluster.spec.schedulesOnControlPlanes)
        #expect(cluster.hosts.map(\.name) == ["rack7"] && cluster.hosts.map(\.login.address) == [address])
        #expect(cluster.incompleteGroups.isEmpty && machine.joins == 1)
    }

    @Test(arguments: [
        "Bad_Name", "--machine A_", "--machine localhost", "--address 10.0.0.8", "--kubernetes-version 1",
        "--set spec.nothing=1", "--set spec.networkCIDR=10.9.0.0/24", "--etcd-volume main=/tmp/etcd",
        "--set spec.assets.fileRepository=http://10.0.0.1/none",
    ])
    func badInputWritesNothing(options: String) async {
        let machine = Machine()
        let bench = makeBench(machine)
        let result = await bench.run(command, options)
        let keys = await bench.store.keys
        #expect(result.code == 1 && keys.isEmpty && machine.joins == 0, "\(result.text)")
    }

    @Test(arguments: [
        ("id -u", 0, "1000", "sudo"), ("nodeup preflight --control-plane", 1, "[already-joined]", "[already-joined]"),
        ("nodeup preflight --control-plane", 127, "", "install the package nodeup"),
        ("ip -4 -json route show default", 0, "[]", "172.16.5.9, 10.0.0.7"),
    ])
    func anUnfitMachineWritesNothing(line: String, status: Int, output: String, words: String) async {
        let bench = makeBench(Machine(answers: [line: Execution(status: status, standardOutput: Array(output.utf8))]))
        let result = await bench.run(command)
        let keys = await bench.store.keys
        #expect(result.code == 1 && result.notes.contains(words) && keys.isEmpty, "\(result.text)")
    }

    private static let links = "ip -4 -json address show"
    private static let routes = "ip -4 -json route show table all"
    private static let tunnel = #"[{"dst": "10.181.0.0/16", "dev": "wg0", "table": "52"}]"#

    private func machine(answering line: String, with text: String, status: Int = 0) -> Machine {
        Machine(answers: [line: Execution(status: status, standardOutput: Array(text.utf8))])
    }

    @Test(arguments: [
        (routes, tunnel), (links, #"[{"ifname": "wg0", "addr_info": [{"local": "10.176.3.1", "prefixlen": 32}]}]"#),
    ])
    func aRangeThatTheMachineUsesIsRefused(line: String, text: String) async throws {
        let used = machine(answering: line, with: text)
        let bench = makeBench(used)
        let result = await bench.run(command)
        let option = "--set spec.nonMasqueradeCIDR=10.184.0.0/13"
        #expect(result.code == 1 && result.notes.contains("wg0") && result.notes.contains(option), "\(result.text)")
        #expect(await bench.store.keys.isEmpty)
        #expect(await bench.run(command, option).code == 2)
        #expect(try await bench.repository.resolved(name).network.podCIDR == "10.188.0.0/14")
        #expect(await makeBench(used).run(command, "--ignore range-overlap").code == 2)
    }

    @Test(arguments: [links, routes], [(1, ""), (0, "{}"), (0, "[{")])
    func aListThatCannotBeReadIsNotEmpty(line: String, answer: (status: Int, text: String)) async {
        let bench = makeBench(machine(answering: line, with: answer.text, status: answer.status))
        #expect(await bench.run(command).code == 1)
        #expect(await bench.store.keys.isEmpty)
    }

    @Test func aDeclaredClusterIsNotRefusedForItsRanges() async {
        var bench = makeBench(Machine(answers: ["nodeup join -": Execution(status: 1)]))
        #expect(await bench.run(command).code == 1)
        bench.shell = machine(answering: Self.routes, with: Self.tunnel)
        #expect(await bench.run(command).code == 2)
    }

    @Test func thePreflightAsksForTheChosenPort() async {
        let machine = Machine()
        #expect(await makeBench(machine).run(command, "--set spec.kubeAPIServer.securePort=6443").code == 2)
        #expect(machine.base.commands.all.contains { $0.hasSuffix("preflight --control-plane --api-port=6443") })
    }

    @Test func aSecondControlPlaneIsToldHowTheStoreMoves() async throws {
        let result = try await joined().run("export join --instance-group control-plane-a --host 10.0.0.8")
        #expect(result.code == 1 && result.output.isEmpty)
        #expect(result.notes.contains("toolbox store setup") && result.notes.contains("toolbox move-store"))
    }

    @Test func aFindingCanBeIgnored() async {
        let machine = Machine()
        #expect(await makeBench(machine).run(command, "--ignore swap").code == 2)
        #expect(machine.base.commands.all.contains { $0.contains("nodeup join - --ignore swap") })
    }

    @Test func aFailedJoinIsContinued() async throws {
        var bench = makeBench(Machine(answers: ["nodeup join -": Execution(status: 1)]))
        #expect(await bench.run(command).code == 1)
        bench.shell = Machine()
        #expect(await bench.run(command).code == 2)
        #expect(try await bench.repository.hosts(of: name).map(\.name) == ["rack7"])
        #expect(try await bench.repository.generations(of: name).current().number == 1)
    }

    @Test func aNodeOnlyWaits() async throws {
        let machine = Machine()
        let bench = try await joined(machine)
        #expect(await bench.run(command).code == 2)
        let other = await bench.run(command, "other.example.com")
        #expect(other.code == 1 && other.notes.contains("already has the cluster \(name)"), "\(other.text)")
        #expect(machine.joins == 1)
    }

    @Test func laterCommandsFindTheClusterButDoNotDeleteIt() async throws {
        let bench = try await joined()
        let warning = "all backups are on this machine's own disk"
        let first = await bench.run("validate cluster").exited(2).output
        #expect(first.contains(warning) && first.contains("NODE STATUS") && !first.contains("MACHINETYPE"))
        #expect(await bench.run("status").exited(2).output.hasPrefix("Your cluster \(name) is not ready"))
        try await bench.succeed("set cluster spec.etcdClusters[0].backups.backupStore=file://\(LocalStore.directory)/a")
        #expect(await bench.run("validate").exited(2).output.contains("is on the same disk as the state store"))
        try await bench.succeed("set cluster spec.etcdClusters[0].backups.backupStore=s3://second/backups")
        let validated = await bench.run("validate cluster")
        #expect(validated.code == 2 && !validated.output.contains(warning), "\(validated.text)")
        await bench.refuse("delete cluster --yes", saying: "no cluster given")
    }
}
