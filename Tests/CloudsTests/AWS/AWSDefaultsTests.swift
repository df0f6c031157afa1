// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import StateStore
import TestSupport
import Testing

@testable import AWSMachine
@testable import ClusterState
@testable import CommandTesting

/// What a cluster on AWS is protected from when its spec says nothing.
@Suite(.tier(.aws)) struct AWSDefaultsTests {
    private static let claims =
        #"spec.localPathProvisioner.enabled=true spec.addonOverrides=[{"name":"local-path-provisioner","managed":false}]"#

    /// Makes the resources look as if a template had created them.
    private struct Retagging: HTTPClient {
        let target: String

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            var response = try await CurlClient().send(request)
            response.body = Array(
                String(decoding: response.body, as: UTF8.self).replacing(">direct<", with: ">\(target)<").utf8
            )
            return response
        }
    }

    /// Leaves the addresses out of the descriptions of instance types.
    private struct Undescribing: HTTPClient {
        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            var response = try await CurlClient().send(request)
            response.body.replace("ipv4AddressesPerInterface".utf8, with: "other".utf8)
            return response
        }
    }

    @Test func aLimitOfPodsStaysWhileItsTypeIsNotDescribed() async throws {
        try await AWSBench.run { bench in
            var bench = bench
            bench.variables["KOPSLITE_COMPAT"] = "kops"
            try await bench.succeed(
                "create cluster --zones us-east-1a --kubernetes-version 1.34.3 --networking amazonvpc --node-size t3.medium"
            )
            let overrides = ["amazon-vpc", "aws-cloud-controller", "aws-ebs-csi-driver"].map {
                #"{"name":"\#($0)","managed":false}"#
            }
            try await bench.succeed("set cluster spec.addonOverrides=[\(overrides.joined(separator: ","))]")
            try await bench.succeed("update cluster --yes --create-kube-config=false")
            let current = try await CurrentConfiguration(
                of: "demo.example.com",
                in: ClusterRepository(store: bench.store)
            )
            #expect(current?.nodes.values.first { $0.role == .node }?.flags["kubelet"]?["max-pods"] == "17")
            bench.wire.reroute(through: Undescribing())
            #expect(try await bench.succeed("update cluster --create-kube-config=false").contains("No changes"))
        }
    }

    private func suspended(_ bench: AWSBench) async throws -> [String] {
        let names: JSONValue = ["AutoScalingGroupNames": ["member": ["1": "nodes.demo.example.com"]]]
        let groups = try await bench.client.call(.autoscaling, "DescribeAutoScalingGroups", names).list(
            "AutoScalingGroups"
        )
        return groups.flatMap { $0.list("SuspendedProcesses") }.map { $0["ProcessName"] }
    }

    @Test func aNewClusterIsDrainedAndKeepsItsClaimsInPlace() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a,us-east-1b --kubernetes-version 1.20.2")
            try await bench.converge()
            #expect(try await bench.left().contains("demo-example-com-nth"))
            #expect(try await !bench.succeed("get cluster -o yaml").contains("nodeTerminationHandler"))
            #expect(try await suspended(bench) == [])
            try await bench.succeed("set cluster \(Self.claims)")
            try await bench.converge()
            #expect(try await suspended(bench) == ["AZRebalance"])
        }
    }

    @Test func aClusterWithoutTheHandlerStaysSoAndIsToldOfItsSpotInstances() async throws {
        try await AWSBench.run { bench in
            let field = "spec.nodeTerminationHandler"
            try await bench.succeed(
                "create cluster --zones us-east-1a --kubernetes-version 1.20.2 --set \(field).enabled=false"
            )
            try await bench.succeed("set ig nodes spec.maxPrice=0.1")
            try await bench.converge()
            #expect(await !bench.run("update cluster").exited(0).notes.contains("without a drain"))
            try await bench.succeed("unset cluster demo.example.com \(field)")
            try await bench.converge()
            #expect(try await !bench.left().contains("demo-example-com-nth"))
            #expect(
                await bench.run("update cluster").exited(0).notes.contains(
                    "spot instances of nodes away without a drain"
                )
            )
        }
    }

    /// Called as kops, only the provisioner stops a group from shrinking while the API is away.
    @Test(arguments: [("kopslite", false), ("kops", false), ("kops", true)])
    func shrinkingWithoutTheAPI(dialect: String, hasClaims: Bool) async throws {
        try await AWSBench.run { bench in
            var bench = bench
            bench.variables["KOPSLITE_COMPAT"] = "kopslite"
            var world = try await AWSFleetWorld(bench, zones: ["a"], workers: 2)
            if hasClaims { try await world.succeed("set cluster \(Self.claims)") }
            try await world.succeed("set ig nodes spec.minSize=1 spec.maxSize=1")
            await world.fleet.pretend(outage: .away)
            await world.fleet.allowUndrainedDeletion()
            world.bench.variables["KOPSLITE_COMPAT"] = dialect
            let result = await world.run("update cluster --yes --no-create-kube-config")
            let mayShrink = dialect == "kops" && !hasClaims
            #expect(result.code == (mayShrink ? 0 : 1), "\(result.text)")
            #expect(await world.machines(.node).count == (mayShrink ? 1 : 2))
        }
    }

    @Test func aZoneIsNotTakenFromAGroupUnseenEvenIfThatIsPublished() async throws {
        try await AWSBench.run { bench in
            var bench = bench
            bench.variables["KOPSLITE_COMPAT"] = "kopslite"
            let world = try await AWSFleetWorld(bench, zones: ["a", "b", "c"], workers: 2)
            // moto launches all machines of a group in its first subnet.
            try await world.succeed("unset ig nodes spec.subnets[0]")
            try await world.succeed("update cluster --target store --yes")
            await world.fleet.pretend(outage: .away)
            let refused = await world.run("update cluster --yes")
            #expect(refused.code == 1 && refused.notes.contains("nor checked for local volumes"), "\(refused.text)")
            try await world.succeed("update cluster --yes --cloudonly")
            try await world.succeed("update cluster --yes")
        }
    }

    /// The cloud chooses the machines, so each of them counts.
    @Test(arguments: ["--target terraform", "--target cloudformation"])
    func aTemplateThatShrinksAGroupIsChecked(target: String) async throws {
        try await AWSBench.run { bench in
            let world = try await AWSFleetWorld(bench, zones: ["a"], workers: 2)
            bench.wire.reroute(through: Retagging(target: String(target.dropFirst("--target ".count))))
            let directory = NSTemporaryDirectory() + "template-\(UUID())"
            defer { try? FileManager.default.removeItem(atPath: directory) }
            try await world.succeed("set ig nodes spec.minSize=1 spec.maxSize=1")
            for machine in await world.machines(.node) {
                let term: JSONValue = [
                    "matchFields": [["key": "metadata.name", "operator": "In", "values": [.string(machine)]]]
                ]
                let spec: JSONValue = ["claimRef": [:], "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]]]
                await world.fleet.pretend(volumes: [["spec": spec]])
                let result = await world.run("update cluster \(target) --out \(directory) --yes")
                #expect(result.code == 1 && result.notes.contains("on \(machine) would be lost"), "\(result.text)")
                #expect(result.notes.contains("\(target) --out '\(directory)'"), "\(result.text)")
                #expect(!FileManager.default.fileExists(atPath: directory))
            }
            await world.fleet.pretend(volumes: [])
            try await world.succeed("update cluster \(target) --out \(directory) --yes")
        }
    }
}
