// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite("bare metal", .tier(.integration)) struct MetalTests {
    @Test(arguments: [
        "ig nodes spec.machineType=big", "ig nodes spec.maxPrice=1", "cluster spec.subnets[0].publicIP=a",
    ])
    func refusalsNameTheCloud(change: String) async throws {
        let bench = Bench()
        try await bench.succeed(Bench.createMetal)
        let refused = await bench.run("set \(change) --name demo.example.com")
        #expect(refused.code == 1 && refused.notes.contains("it has no effect on bare metal"), "\(refused.text)")
    }

    private let layout = ClusterLayout(clusterName: "demo.example.com")

    @Test(
        "a spec that cannot work is refused before anything is written",
        arguments: [
            ("create cluster demo.example.com --cloud metal", "spec.networkCIDR: is missing"),
            (Bench.createMetal + " --api-address 10.0.0.255", "is not a host address in 10.0.0.0/24"),
            ("create cluster demo.example.com --api-address 10.64.0.9", "is only for bare metal"),
        ]
    )
    func badSpec(command: String, words: String) async throws {
        let bench = Bench()
        let result = await bench.run(command)
        #expect(result.code == 1 && result.notes.contains(words), "\(result.text)")
        #expect(try await bench.store.list(layout.root()).isEmpty)
    }

    @Test("a machine that does not fit is refused, and not listed")
    func badHost() async throws {
        let bench = try await Bench.withMetal()
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.2 --machine first")
        for (options, words) in [
            ("racks --host 10.0.0.7", "there is no instance group racks"),
            ("nodes --host 10.0.1.7", "address in 10.0.0.0/24"),
            ("nodes --host 10.0.0.0", "address in 10.0.0.0/24"), ("nodes --host 10.0.0.255", "address in 10.0.0.0/24"),
            ("nodes --host 10.0.0.2", "first is already enrolled"),
            ("nodes --host 10.0.0.7 --machine first", "first is already enrolled"),
            ("nodes --host 10.0.0.7 --machine ../x", "cannot be the name of a node"),
            ("nodes --host 10.0.0.7 --etcd-volume main=/srv/x", "run no etcd"),
            ("nodes --host 10.0.0.7 --validity 13h", "between 1s and 12h"),
            ("control-plane-a --host 10.0.0.7", "is full"),
            ("control-plane-a --host 10.0.0.2 --etcd-volume main=/var", "cannot keep its data"),
            ("control-plane-a --host 10.0.0.2 --etcd-volume main=/srv/../tmp/x", "cannot keep its data"),
            ("control-plane-a --host 10.0.0.2 --etcd-volume main=/srv/%n", "cannot keep its data"),
            (
                "control-plane-a --host 10.0.0.2 --etcd-volume main=/" + String(repeating: "x", count: 256),
                "cannot keep"
            ),
            (
                "control-plane-a --host 10.0.0.2 --etcd-volume main=/dev/sdb --etcd-volume events=/dev/sdb",
                "cannot share"
            ),
        ] {
            let result = await bench.run("export join demo.example.com --instance-group \(options)")
            #expect(result.code != 0 && result.output.isEmpty && result.notes.contains(words), "\(result.text)")
        }
        #expect(try await bench.hostNames == ["first"])
    }

    @Test("a document works once, with no more access than its machine has, and holds no lasting key")
    func once() async throws {
        let bench = try await Bench.withMetal()
        let document = try await bench.exportJoin()
        let access = StoreAccess(of: .node, in: layout, group: "nodes", instance: "nodes-1", joins: true)
        let ticket = try JoinTicket(of: document, in: RestrictedStore(bench.store, to: access))
        let keys = try await ticket.redeem()
        #expect(keys.machine.machine == "nodes-1" && keys.reader.reader == .node)
        let secret = try #require(try JSONValue(parsing: keys.reader.encoded())["privateKey"]?.string)
        #expect(try !String(decoding: document.signed(by: []), as: UTF8.self).contains(secret))
        #expect(await refusalCode(ticket.check) == "join-document-used")
    }

    @Test("a document is useless once it is replaced, withdrawn or expired, and in another cluster")
    func withdrawn() async throws {
        var bench = try await Bench.withMetal()
        let other = try await Bench.withMetal()
        func code(_ document: JoinDocument, in bench: Bench) async -> String? {
            await refusalCode { try await JoinTicket(of: document, in: bench.store).check() }
        }
        let (first, second) = try await (bench.exportJoin(), bench.exportJoin())
        try await other.exportJoin()
        #expect(await code(first, in: bench) == "join-document-withdrawn")
        #expect(await code(second, in: other) == "join-document-withdrawn")
        try await bench.succeed("update cluster demo.example.com --yes")
        #expect(await code(second, in: bench) == nil)
        #expect(
            try await bench.succeed("delete instance nodes-1 --name demo.example.com --yes").contains("nodeup reset")
        )
        #expect(await code(second, in: bench) == "join-document-withdrawn")
        let third = try await bench.exportJoin()
        bench.now += 3600
        try await bench.succeed("update cluster demo.example.com --yes")
        #expect(await code(third, in: bench) == "join-document-withdrawn")
    }

    @Test("no change to a document goes unnoticed, even if it is signed again")
    func altered() async throws {
        let bench = try await Bench.withMetal()
        let bytes = try await Array(
            bench.succeed("export join demo.example.com --instance-group nodes --host 10.0.0.7").utf8
        )
        let document = try JoinDocument(verifying: bytes, now: bench.now)
        for place in bytes.indices {
            var changed = bytes
            changed[place] ^= 1
            // Base64 has bits that do not count.
            #expect((try? JoinDocument(verifying: changed, now: bench.now)) ?? document == document)
        }
        #expect(
            await refusalCode { _ = try JoinDocument(verifying: bytes, now: bench.now + 3600) }
                == "join-document-expired"
        )
        #expect(
            await refusalCode { _ = try JoinDocument(verifying: document.signed(by: []), now: bench.now) }
                == "join-document-altered"
        )

        let text = String(decoding: try JSONEncoder().encode(document), as: UTF8.self).replacing(
            "10.0.0.7",
            with: "10.0.0.8"
        )
        let forged = try JSONDecoder().decode(JoinDocument.self, from: Data(text.utf8))
        #expect(await refusalCode(try JoinTicket(of: forged, in: bench.store).check) == "join-document-withdrawn")
    }

    @Test("enrolled machines outlast updates and reverts, and go with their group")
    func lasting() async throws {
        var bench = try await Bench.withMetal()
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.2 --machine first")
        #expect(
            await bench.run("validate cluster demo.example.com").exited(2).text.contains(
                "--instance-group nodes --host ADDRESS"
            )
        )
        try await bench.exportJoin()
        #expect(try await bench.succeed("update cluster demo.example.com").contains("No changes"))
        try await bench.edit("ig nodes", "minSize: 1", "minSize: 0")
        try await bench.succeed("update cluster demo.example.com --yes")
        try await bench.succeed("revert 1 --name demo.example.com --yes")
        #expect(try await bench.hostNames == ["first", "nodes-1"])
        bench.files["spare.yaml"] = """
            apiVersion: kops.k8s.io/v1alpha2
            kind: InstanceGroup
            metadata: {name: spare, labels: {kops.k8s.io/cluster: demo.example.com}}
            spec: {role: Node}
            """
        try await bench.succeed("create -f spare.yaml")
        try await bench.succeed("delete ig nodes --name demo.example.com --yes")
        #expect(try await bench.hostNames == ["first"])
        #expect(try await MachineAddresses(store: bench.authenticated, layout: layout).all() == ["first": "10.0.0.2"])
    }

    @Test("after a failure over ssh, a machine stays listed only if it has taken its keys", arguments: [false, true])
    func failure(takesKeys: Bool) async throws {
        var bench = try await Bench.withMetal()
        let shell = TestShell { [bench] input in
            let ticket = try JoinTicket(of: JoinDocument(verifying: input, now: bench.now), in: bench.store)
            if takesKeys { _ = try await ticket.redeem() }
            return Execution(status: 1, standardError: Array("nodeup: no\n".utf8))
        }
        bench.shell = shell
        let result = await bench.run(
            "toolbox enroll --cluster demo.example.com --instance-group nodes --host 10.0.0.7 --ssh-user admin"
        )
        #expect(result.code == 1 && result.notes.contains("nodeup: no"), "\(result.text)")
        #expect(shell.commands.all.last == "admin@10.0.0.7 nodeup join -")
        #expect(try await bench.hostNames == (takesKeys ? ["rack7"] : []))
    }

    @Test("a mirror of Kubernetes alone is enough, and until then everything that is missing is named at once")
    func mirror() async throws {
        var bench = Bench()
        bench.environment["KOPSLITE_RELEASES"] = RepositoryHTTP.url
        bench.fileRepository.lacking = ["/binaries/", "/kopslite/"]
        let refused = await bench.run(Bench.createMetal, "--yes").exited(1)
        for name in ["cni-plugins", "etcd-v3.5.26", "amd64/nodeup", "amd64/protokube"] {
            #expect(refused.notes.contains(name), "\(refused.text)")
        }

        let (right, wrong) = ("right".utf8.sha256, "wrong".utf8.sha256)
        let cni = "cni-plugins-linux-amd64-v1.1.1.tgz"
        bench.agents = ["nodeup": [1], "protokube": [UInt8](repeating: 2, count: 5 << 20)]
        bench.fileRepository.elsewhere = [
            "https://github.com/containernetworking/plugins/releases/download/v1.1.1/\(cni).sha256":
                "\(right)  \(cni)\n",
            "https://github.com/etcd-io/etcd/releases/download/v3.5.26/SHA256SUMS":
                "\(wrong)  etcd-v3.5.26-linux-arm64.tar.gz\n\(right)  etcd-v3.5.26-linux-amd64.tar.gz\n",
        ]
        try await bench.succeed("update cluster demo.example.com --yes")
        #expect(try await bench.succeed("update cluster demo.example.com").contains("No changes"))
        let generation = try await bench.repository.generations(of: "demo.example.com").current()
        let assets = try await NodeConfig("nodes/control-plane-a.json", in: generation).assets
        #expect(assets["etcd"]?.sha256 == right && assets["cni-plugins"]?.sha256 == right)
        #expect(
            try await !String(decoding: generation.object(named: "addons/pod-network.json"), as: UTF8.self).contains(
                "DaemonSet"
            )
        )

        let (protokube, agents) = (try #require(assets["protokube"]), StoredAgents(store: bench.store, layout: layout))
        #expect(try await agents.read(protokube).count == 5 << 20)
        try await bench.store.write([3], to: bench.store.list(layout.agent(protokube.sha256))[1], when: .always)
        #expect(await refusalCode { _ = try await agents.read(protokube) } == "agent-damaged")
        #expect(
            await bench.run("validate cluster demo.example.com --whole-store").exited(2).text.contains(
                "agents/\(protokube.sha256)"
            )
        )
        try await bench.store.remove(try await bench.store.list(layout.agent(protokube.sha256))[1], when: .always)
        #expect(
            await bench.run("validate cluster demo.example.com").exited(2).text.contains("agents/\(protokube.sha256)")
        )
        try await bench.succeed("update cluster demo.example.com --yes")
        #expect(try await agents.read(protokube).count == 5 << 20)
    }

    @Test("a deleted machine's name is not given away, and validate fails if its node comes back")
    func deletedMachine() async throws {
        let bench = try await Bench.withMetal()
        try await bench.exportJoin()
        let node = TestKube.readyNode("nodes-1")
        bench.kube.nodes = [node]
        let complaint = "node \"nodes-1\" is not an enrolled machine"
        #expect(await !bench.run("validate cluster demo.example.com").exited(2).text.contains(complaint))
        try await bench.succeed("delete instance nodes-1 --name demo.example.com --yes")
        #expect(try await bench.exportJoin("--instance-group nodes --host 10.0.0.8").boot.instance == "nodes-2")
        // Its kubelet still runs, and registers it again.
        bench.kube.nodes = [node]
        #expect(await bench.run("validate cluster demo.example.com").exited(2).text.contains(complaint))
    }

    @Test("machines that the list has lost are named, and their names are not given away")
    func lostList() async throws {
        let bench = try await Bench.withMetal()
        try await bench.exportJoin()
        try await bench.store.remove(try layout.addresses(), when: .always)
        #expect(try await bench.exportJoin("--instance-group nodes --host 10.0.0.8").boot.instance == "nodes-2")
        let text = await bench.run("validate cluster demo.example.com").exited(2).text
        #expect(text.contains("join/node/nodes-1.json") && !text.contains("nodes-2.json"), "\(text)")
    }
}
