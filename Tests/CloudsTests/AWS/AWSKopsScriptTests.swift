// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import TestSupport
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// kops' options that need a cloud.
@Suite(.tier(.aws)) struct AWSKopsScriptTests {
    @Test(arguments: [("--surge", ["launch", "delete"]), ("--surge=false", ["delete", "launch"])])
    func aDeletedWorkerIsSucceeded(option: String, order: [String]) async throws {
        try await AWSBench.run { bench in
            let world = try await AWSFleetWorld(bench, zones: ["a"], workers: 2)
            let worker = try #require(await world.machines(.node).min())
            let output = try await world.succeed(
                "delete instance \(worker) \(option) --validate-count 1 --validation-timeout 1m --fail-on-validate-error=false --yes"
            )
            #expect(output.contains("Deleted"))
            #expect(await world.verbs == order)
            try await world.expectTidy(workers: 2)
        }
    }

    @Test func theNetworkAndThePrivateZoneAreFound() async throws {
        try await AWSBench.run { bench in
            let vpc = try await bench.client.call(.ec2, "CreateVpc", ["CidrBlock": "10.44.0.0/16"])["vpc", "vpcId"]
            var subnets: [String] = []
            for (number, zone) in ["b", "a"].enumerated() {
                let subnet: JSONValue = [
                    "VpcId": .string(vpc), "CidrBlock": "10.44.\(number).0/24", "AvailabilityZone": "us-east-1\(zone)",
                ]
                subnets.append(try await bench.client.call(.ec2, "CreateSubnet", subnet)["subnet", "subnetId"])
            }
            let line =
                "create cluster --zones us-east-1a,us-east-1b --subnets \(subnets.joined(separator: ",")) --dns private --dry-run -o json"
            #expect(await bench.run(line).exited(0).notes.contains("spec.dnsZone: is missing"))
            _ = try await bench.createHostedZone("example.com", privateTo: vpc)
            let spec = try await JSONValue(parsing: Array(bench.succeed(line).utf8)).array?.first?["spec"]
            #expect(
                spec?["networkID"]?.string == vpc && spec?["networkCIDR"] == "10.44.0.0/16"
                    && spec?["dnsZone"] == "example.com"
            )
            #expect(spec?["subnets"]?.array?.compactMap { $0["id"]?.string } == subnets.reversed())
        }
    }

    @Test func anUpdateDeclaresTheKeyAndLeavesOtherGroupsAlone() async throws {
        try await AWSBench.run { bench in
            let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + String(repeating: "A", count: 43)
            try await bench.succeed("create cluster --zones us-east-1a")
            for _ in 0..<2 { try await bench.succeed("update cluster --ssh-public-key key --yes", input: key) }
            #expect(try await bench.succeed("get sshpublickeys -o yaml").contains(key))
            try await bench.succeed("set ig nodes spec.cloudLabels.kubernetes.io/cluster/demo.example.com=1")
            #expect(try await !bench.succeed("update cluster").contains("owned"))
            try await bench.succeed("set ig nodes spec.machineType=m5.large")
            #expect(
                try await bench.succeed("update cluster --instance-group-roles control-plane")
                    == "No changes need to be applied\n"
            )
            #expect(try await bench.succeed("update cluster --instance-group nodes").contains("m5.large"))
        }
    }
}
