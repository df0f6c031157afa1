// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import CommandTesting
@testable import KopsLite

/// The commands of kops' guides on a cluster that exists.
@Suite(.tier(.integration)) struct DayTwoTests {
    private let name = "demo.example.com"

    @Test func anUpdateCanLeaveGroupsAsTheyWerePublished() async throws {
        try await Bench.atHome { bench, _ in
            func published() async throws -> [String] {
                let nodes = try await CurrentConfiguration(of: name, in: bench.repository)?.nodes ?? [:]
                return nodes.map {
                    "\($0.prefix(5)) \($1.flags["kubelet"]?["max-pods"] ?? "-") \($1.nodeLabels["a"] ?? "-") \($1.secrets)"
                }.sorted()
            }
            bench.files["s"] = "secret"
            for line in [
                "set cluster spec.kubelet.maxPods=7", "set ig nodes spec.nodeLabels.a=b", "create ig extra",
                "create secret s -f s",
            ] {
                try await bench.output(of: line)
            }
            try await bench.output(of: "update cluster --instance-group-roles control-plane,apiserver --yes")
            #expect(try await published() == [#"contr 7 - ["s"]"#, #"nodes - - ["s"]"#])
            #expect(try await bench.output(of: "update cluster --instance-group-roles master").contains("No changes"))
            try await bench.output(of: "update cluster --instance-group extra --yes")
            #expect(try await published().suffix(2) == [#"extra 7 - ["s"]"#, #"nodes - - ["s"]"#])
            try await bench.output(of: "update cluster --yes")
            #expect(try await published().last == #"nodes 7 b ["s"]"#)
        }
    }

    @Test func workersGetNoReleaseBeforeTheControlPlane() async throws {
        try await Bench.atHome { bench, _ in
            try await bench.output(of: "set cluster spec.kubernetesVersion=1.20.3")
            await bench.refuse(
                "update cluster --instance-group nodes --yes",
                saying: "cannot leave out the control plane"
            )
            await bench.refuse("update cluster --instance-group node", saying: "there is no instance group node")
            try await bench.output(of: "update cluster --instance-group-roles control-plane --yes")
            #expect(
                try await CurrentConfiguration(of: name, in: bench.repository)?.nodes["nodes"]?.kubernetesVersion
                    == "1.20.2"
            )
            try await bench.output(of: "update cluster --instance-group nodes --yes")
            #expect(
                try await CurrentConfiguration(of: name, in: bench.repository)?.nodes["nodes"]?.kubernetesVersion
                    == "1.20.3"
            )
        }
    }

    @Test func aMachineIsDrainedBeforeItIsDeleted() async throws {
        let world = try await FleetWorld(workers: 3)
        try #require(await world.fleet.pods.contains("nodes-1"))
        let elapsed = world.stopwatch()
        try await world.succeed("delete instance nodes-1 --name \(name) --post-drain-delay 1h --yes")
        #expect(await world.fleet.pods.allSatisfy { $0 != nil && $0 != "nodes-1" })
        #expect(await world.fleet.machines["nodes-1"] == nil && elapsed() >= .seconds(3600))
    }

    @Test(arguments: [
        ("kops", "", false), ("kops", "--fail-on-drain-error=false", false), ("kops", "--cloudonly", true),
        ("kopslite", "", false), ("kopslite", "--cloudonly", true),
    ])
    func aMachineThatCannotBeDrained(dialect: String, option: String, isDeleted: Bool) async throws {
        var bench = try await Bench.withGeneration()
        bench.cloud = TestCloud(machines: [
            .init(
                name: "nodes-1",
                instanceGroup: "nodes",
                role: .node,
                zone: "local-a",
                address: "10.64.0.9",
                state: "running"
            )
        ])
        bench.kubeFailure = "connection refused"
        bench.environment["KOPSLITE_COMPAT"] = dialect
        let result = await bench.run("delete instance nodes-1 --name \(name) --yes \(option)")
        #expect(await bench.cloud.machines.isEmpty == isDeleted && (result.code == 0) == isDeleted)
        #expect(result.notes.contains("can be neither drained nor") == (option != "--cloudonly"))
    }

    @Test func aBudgetKeepsTheMachineInService() async throws {
        let world = try await FleetWorld(workers: 2)
        await world.fleet.require(available: 3)
        let result = await world.run(
            "delete instance nodes-1 --name \(name) --fail-on-drain-error --drain-timeout 5s --yes"
        )
        #expect(result.code == 1 && result.notes.contains("cannot be evicted"))
        try await world.expectTidy(workers: 2)
    }

    @Test func unregisteringLeavesTheCloudAlone() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.output(of: "delete cluster \(name) --unregister --yes")
        #expect(try await bench.repository.names() == [])
        #expect(await bench.cloud.deleted == [])
    }

    @Test(arguments: [("", 1), ("--count 3", 3), ("--wait 1m", 7), ("--interval 5m", 3)])
    func aDeletionIsTriedAgain(options: String, expected: Int) async throws {
        var attempts = 0
        await #expect(throws: CommandFailure.self) {
            try await RetryOptions.parse(options.split(separator: " ").map(String.init)).run(
                in: CommandContext(world: Bench(), console: Transcript().console())
            ) {
                attempts += 1
                throw CommandFailure("in use")
            }
        }
        #expect(attempts == expected)
    }

    @Test func kubectlsContextNamesTheCluster() async throws {
        try await Bench.atHome { bench, _ in
            bench.environment["KOPS_CLUSTER_NAME"] = nil
            try await bench.asKops.output(of: "update cluster \(name) --yes --create-kube-config=false")
            #expect(await bench.run("get ig").code == 1)
            try await bench.asKops.output(of: "update cluster \(name) --yes")
            for result in await [bench.run("get ig"), bench.asKops.run("update cluster --yes")] {
                #expect(result.code == 0 && result.notes.hasPrefix("Using cluster from kubectl context: \(name)\n"))
            }
            for result in await [bench.run("update cluster --yes"), bench.asKops.run("delete cluster --yes")] {
                #expect(result.notes.contains("no cluster given"))
            }
        }
    }

    @Test(arguments: [
        ("export kubeconfig --all", "api.demo.example.com"),
        ("update cluster --yes --create-kube-config", "api.demo.example.com"),
        ("export kubeconfig --api-server https://tunnel.example:8443", "tunnel.example:8443"),
        ("export kubeconfig --internal", "10.64.0.10:"), ("update cluster --yes --internal", "10.64.0.10:"),
    ])
    func aKubeconfigHasTheChosenServer(line: String, server: String) async throws {
        try await Bench.atHome { bench, home in
            bench.cloud = TestCloud(isReal: true)
            try await bench.output(of: "update cluster --yes")
            try await bench.output(of: line)
            let text = try String(contentsOfFile: "\(home)/.kube/config", encoding: .utf8)
            #expect(text.contains("server: https://\(server)"))
        }
    }

    @Test(arguments: [
        ("--use-kubeconfig", "kubectl has no context"), ("--kubeconfig /absent", "/absent"),
        ("--api-server http://a", "not a server's URL"),
    ])
    func theAPIIsReachedInTheChosenWay(option: String, complaint: String) async throws {
        try await Bench.atHome { bench, _ in
            let result = await bench.run("validate cluster \(option)").exited(option.hasPrefix("--api-server") ? 1 : 2)
            #expect(result.text.contains(complaint))
        }
    }

    @Test func outputHasKopsShapes() async throws {
        try await Bench.atHome { bench, home in
            bench.cloud = TestCloud(isReal: true)
            try await bench.output(of: "update cluster --yes")
            let worker = try await bench.asKops.json(of: "get instances").array?.last
            #expect(worker?["roles"] == ["node"] && worker?["instanceGroup"] == "nodes.demo.example.com")
            #expect(try await bench.json(of: "get instances").array?.last?["roles"] == "node")
            #expect(
                try await bench.asKops.output(of: "get keypairs").split(whereSeparator: \.isWhitespace).starts(with: [
                    "NAME", "ID", "ISSUED",
                ])
            )
            #expect(try await bench.output(of: "version --short") == Release.version + "\n")
            #expect(try await bench.json(of: "toolbox dump")["instances"]?.array?.count == 2)
            #expect(
                try await bench.asKops.output(of: "toolbox dump --cloud-resources=false --max-nodes 1 --dir \(home)/d")
                    == ""
            )
            let file = try #require(FileManager.default.contentsOfDirectory(atPath: "\(home)/d").first)
            let archive = String(decoding: try Data(contentsOf: URL(filePath: "\(home)/d/\(file)")), as: UTF8.self)
            #expect(archive.contains("machines/control-plane") && !archive.contains("machines/nodes-1"))
        }
    }

    @Test func aConfigurationFileNamesTheStore() async throws {
        var bench = try await Bench.withCluster()
        bench.files["c"] = "kops_state_store: \(bench.environment.removeValue(forKey: "KOPS_STATE_STORE") ?? "")"
        #expect(try await bench.output(of: "--config c get clusters").contains(name))
    }

    @Test func onlyKopsReadsTheConfigurationFileInTheHomeDirectory() async throws {
        try await Bench.atHome { bench, home in
            let text = "kops_state_store: \(bench.environment.removeValue(forKey: "KOPS_STATE_STORE") ?? "")"
            try text.write(toFile: "\(home)/.kops.yaml", atomically: true, encoding: .utf8)
            bench.files["\(home)/.kops.yaml"] = text
            #expect(await bench.asKops.run("get clusters").exited(0).output.contains(name))
            #expect(await bench.run("get clusters").exited(1).text.contains("no state store given"))
        }
    }
}
