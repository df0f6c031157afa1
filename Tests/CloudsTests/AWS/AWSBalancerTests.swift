// SPDX-License-Identifier: Apache-2.0
import Core
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// The certificate, attributes and subnets of the API's load balancer, against moto.
@Suite(.tier(.aws))
struct AWSBalancerTests {
    private static let certificate = "arn:aws:iam::123456789012:server-certificate/api"
    private static let fields = """
        type: Internal
              crossZoneLoadBalancing: true
              accessLog: {bucket: logs, bucketPrefix: api}
              sslCertificate: \(certificate)
              subnets: [{name: us-east-1a, privateIPv4Address: 10.0.32.10}]
        """

    @Test("they are created, changed and removed, but an address stays") func life() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed(
                "create cluster --zones us-east-1a --network-cidr 10.0.0.0/16 --api-loadbalancer-type internal"
            )
            let edited = try await bench.edit("cluster", "type: Internal", Self.fields)
            try #require(edited.code == 0, "\(edited.text)")
            try await bench.lintTemplate()
            try await bench.converge()
            #expect(try await Self.state(bench) == ["443 TLS ELBSecurityPolicy-2016-08", "8443 TCP", "api", "true"])

            let (field, policy) = ("spec.api.loadBalancer", "ELBSecurityPolicy-TLS-1-2-2017-01")
            try await bench.succeed("set cluster \(field).sslPolicy=\(policy)")
            try await bench.succeed("set cluster \(field).accessLog.bucketPrefix=other")
            try await bench.succeed("update cluster --yes")
            #expect(try await Self.state(bench) == ["443 TLS \(policy)", "8443 TCP", "other", "true"])

            for name in ["sslPolicy", "sslCertificate", "accessLog", "crossZoneLoadBalancing"] {
                try await bench.succeed("unset cluster \(field).\(name)")
            }
            try await bench.converge()
            #expect(try await Self.state(bench) == ["443 TCP", "no log", "false"])

            try await bench.succeed("unset cluster \(field).subnets")
            let refused = await bench.run("update cluster").exited(1)
            #expect(refused.notes.contains("from 10.0.32.10 to one that AWS chooses"), "\(refused.text)")
        }
    }

    @Test("what AWS would reject is refused by its field") func refusals() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed("create cluster --zones us-east-1a --api-loadbalancer-type internal")
            let mistakes: [(field: String, message: String)] = [
                ("sslCertificate: api", "sslCertificate: is not an ARN"),
                ("sslCertificate: arn:aws:acm:us-west-2:1:certificate/a", "sslCertificate: is not in us-east-1"),
                ("sslPolicy: ELBSecurityPolicy-2016-08", "sslPolicy: needs a certificate"),
                ("accessLog: {bucket: logs, bucketPrefix: api/}", "bucketPrefix: starts or ends with a slash"),
            ]
            for (field, message) in mistakes {
                let edited = try await bench.edit("cluster", "type: Internal", "type: Internal\n      \(field)")
                #expect(edited.code != 0 && edited.notes.contains(message), "\(edited.text)")
            }
        }
    }

    /// The listeners, the log's prefix, and whether zones are crossed.
    private static func state(_ bench: AWSBench) async throws -> [String] {
        let balancers = try await bench.client.call(.balancing, "DescribeLoadBalancers", [:]).list("LoadBalancers")
        let query: JSONValue = ["LoadBalancerArn": .string(balancers.first?["LoadBalancerArn"] ?? "")]
        let listeners = try await bench.client.call(.balancing, "DescribeListeners", query).list("Listeners")
        let listed = try await bench.client.call(.balancing, "DescribeLoadBalancerAttributes", query).list("Attributes")
        func value(_ key: String) -> String { listed.first { $0["Key"] == key }?["Value"] ?? "" }
        let ports: [String] = listeners.map { found in
            let (port, transport, policy) = (found["Port"], found["Protocol"], found["SslPolicy"])
            return transport == "TLS" ? "\(port) TLS \(policy)" : "\(port) \(transport)"
        }
        let log = value("access_logs.s3.enabled") == "true" ? value("access_logs.s3.prefix") : "no log"
        return ports.sorted() + [log, value("load_balancing.cross_zone.enabled")]
    }
}
