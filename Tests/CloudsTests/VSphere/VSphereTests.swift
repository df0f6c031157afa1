// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import VSphereProvider

extension TicketJudge {
    private static let simulator = Task {
        try await TicketBench.output(of: [inRepository("Tests/tools/test-vcsim")]).trimmingCharacters(in: .newlines)
    }

    static let vSphere = TicketJudge(
        testDescription: "vsphere",
        server: { [try await simulator.value] },
        variables: {
            [
                "GOVC_URL": "\($0)/sdk", "GOVC_USERNAME": "operator", "GOVC_PASSWORD": "planted-password",
                "GOVC_DATACENTER": "dc", "GOVC_DATASTORE": "store",
            ]
        },
        options: "--cloud vsphere --image debian-12 --network-cidr 10.78.0.0/24 --vsphere-resource-pool cluster",
        everything:
            "--vsphere-folder kubernetes --vsphere-network machines --ssh-public-key key --node-volume-size 30 --api-address 10.78.0.2",
        hardships: ["pageSize": 2, "taskPolls": 1],
        identify: { request in
            let method = String(String(decoding: request.body, as: UTF8.self).firstMatch(of: /<Body><(\w+)/)?.1 ?? "")
            return (method, method == "MakeDirectory" || method.hasSuffix("_Task") && !method.hasPrefix("Search"))
        },
        userData: {
            ($0["extraConfig"]?["guestinfo.userdata"]?.string).flatMap { Data(base64Encoded: $0) }.map {
                String(decoding: $0, as: UTF8.self)
            }
        },
        destroy: { bench, path in
            try await bench.fake(
                "edit",
                ["machine": .string(String(path.dropFirst("machines/".count))), "action": "destroy"]
            )
        },
        addOthers: { bench in
            let center = try await #require(bench.cloud() as? VSphereCloud).connect(to: CloudWorld.cluster)
            try await center.client.call(
                "MakeDirectory",
                on: center.client.service("fileManager"),
                [Element("name", center.diskFolder + ".theirs"), Element("datacenter", center.object)]
            )
            return "theirs"
        },
        use: { bench in
            try await bench.fake("edit", ["machine": "nodes-1.demo.example.com", "action": "claim"])
            return Usage(resources: [], volume: "fcd")
        },
        drifts: { bench in
            [("control-plane-a-1", "detach"), ("nodes-1", "destroy"), ("control-plane-a-1", "destroy")].map {
                machine,
                action in
                Drift(name: "\(action) \(machine)") {
                    try await bench.fake(
                        "edit",
                        ["machine": "\(machine).\(CloudWorld.cluster)", "action": .string(action)]
                    )
                }
            }
        }
    )
}

@Suite(.tier(.tickets))
struct VSphereTests {
    @Test func whatDoesNotExistIsNamed() async throws {
        try await TicketBench.run(.vSphere) { plain in
            var bench = plain
            for (options, words) in [
                ("--node-image arch", "spec.image: there is no template /dc/vm/arch"),
                ("--vsphere-folder a", "vSphereFolder: there is no Folder"),
                ("--vsphere-network a<b", "vSphereNetwork: there is no Network /dc/network/a<b"),
            ] {
                let said = try await bench.refusal(options)
                #expect(said.contains(words))
            }
            try await bench.declare()
            bench.world.variables["GOVC_PASSWORD"] = "mistyped"
            let refusal = await bench.world.refusal(of: "update cluster")
            #expect(refusal.contains("InvalidLogin") && !refusal.contains("mistyped"))
        }
    }

    @Test func etcdsDisksAreFollowedThroughStorageVMotionToTheNextMachine() async throws {
        try await TicketBench.run(.vSphere) { plain in
            var bench = plain
            // As govc takes them.
            bench.world.variables.merge(["GOVC_DATACENTER": "/dc", "GOVC_DATASTORE": "sto*"]) { $1 }
            try await bench.create("--node-count 1")
            let name = "control-plane-a-1.demo.example.com"
            func disks() async throws -> [String] {
                try await bench.all()["machines/\(name)"]?.list("disks").dropFirst().map { $0.text("uuid") }.sorted()
                    ?? []
            }
            let before = try await disks()
            try await bench.fake("edit", ["machine": .string(name), "action": "migrate"])
            #expect(try await bench.plan() == [])
            try await bench.cloud().deleteMachine("control-plane-a-1", of: CloudWorld.cluster)
            try await bench.converge()
            #expect(try await disks() == before && before.count == 2)
        }
    }

    /// The controller only reads, and the CSI driver attaches disks.
    @Test func whatControllersHaveWrittenStays() async throws {
        try await TicketBench.run(.vSphere) { bench in
            try await bench.create("--node-count 1")
            let law = ControllersLaw(world: bench.world) { try await bench.all() }
            try await law.check(changing: "set instancegroup nodes spec.minSize=2 spec.maxSize=2") {
                _ = try await bench.use()
            }
        }
    }

    @Test func twoClonesWithOneAddressAreRefused() async throws {
        try await TicketBench.run(.vSphere) { bench in
            try await bench.fake("settings", ["oneLease": 10])
            #expect(try await bench.refusal("--node-count 1").contains("the same address 10.78.0.10"))
        }
    }

    @Test func aRerunConvergesAfterAFaultAndPyVmomiSeesItAll() async throws {
        try await TicketBench.run(.vSphere) { bench in
            try await bench.world.run("create cluster \(bench.options) --node-size 4cpu-8gb")
            try await bench.fake("settings", ["failPowerOn": 1])
            #expect(await bench.world.refusal(of: "update cluster --yes").contains("InsufficientResourcesFault"))
            try await bench.converge()
            let seen = try await TicketBench.output(
                of: TicketJudge.python("Tests/CloudsTests/VSphere/other-clients") + [bench.endpoint]
            )
            #expect(
                seen.contains("nodes-2.demo.example.com poweredOn 4 8192")
                    && seen.contains("kopslite-demo.example.com/a.etcd-main.20gb.vmdk"),
                "\(seen)"
            )
            try await bench.fake("edit", ["machine": "nodes-1.demo.example.com", "action": "rename"])
            #expect(try await bench.plan() == [])
            for machine in try await bench.machines() {
                try await bench.cloud().deleteMachine(machine, of: CloudWorld.cluster)
            }
            var other = bench
            other.world.store = MemoryStore(url: "s3://other")
            #expect(
                await other.world.refusal(of: "delete cluster --external --cloud vsphere --yes").contains(
                    "in another state store"
                )
            )
        }
    }
}
