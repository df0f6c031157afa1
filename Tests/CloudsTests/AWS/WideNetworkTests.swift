// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// A `networkCIDR` that spans several networks of an existing VPC.
struct WideNetworkTests {
    @Test("it needs an existing VPC, and subnets that AWS allows") func declared() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        let create = "create cluster --zones us-east-1a --network-cidr 10.0.0.0/12"
        await bench.run(create).expectRefusal("spec.networkCIDR: 10.0.0.0/12 cannot be a VPC")
        await bench.run("\(create) --network-id vpc-1").expectRefusal("is too large for a subnet")
        try await bench.succeed("\(create) --network-id vpc-1 --subnets subnet-1")
    }

    @Test("each new subnet has to be in a network of the VPC") func planned() throws {
        #expect(try refusal(of: "10.0.0.0/12", subnet: "10.11.0.0/24") == "")
        #expect(try refusal(of: "10.0.0.0/12", subnet: "10.12.0.0/24").contains("spec.subnets[0].cidr: "))
        #expect(try refusal(of: "10.10.0.0/17", subnet: "10.10.0.0/24").contains("spec.networkCIDR: "))
    }

    @Test("additional networks have to be those of the VPC, and may have subnets") func additional() throws {
        let network = try #require(IPv4CIDR("10.10.0.0/16"))
        let other = try #require(IPv4CIDR("10.11.0.0/16"))
        var subnet = SubnetSpec(zone: "us-east-1a")
        subnet.cidr = IPv4CIDR("10.11.0.0/24")
        try SharedResources.check(network, and: [other], with: [subnet], fits: ["\(network)", "\(other)"], of: "vpc-1")
        #expect(throws: Failure.self) {
            try SharedResources.check(network, and: [other], with: [], fits: ["\(network)"], of: "vpc-1")
        }
    }

    private func refusal(of text: String, subnet cidr: String) throws -> String {
        let network = try #require(IPv4CIDR(text))
        var subnet = SubnetSpec(zone: "us-east-1a")
        subnet.cidr = IPv4CIDR(cidr)
        do {
            try SharedResources.check(network, with: [subnet], fits: ["10.10.0.0/16", "10.11.0.0/16"], of: "vpc-1")
        } catch {
            return "\(error)"
        }
        return ""
    }
}
