// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// A network load balancer.
package struct LoadBalancerSpec: Sendable, Equatable {
    /// From where a load balancer can be reached.
    package enum Scope: String, Sendable, CaseIterable {
        /// The internet.
        case `public` = "Public"
        /// The VPC, and what is connected to it.
        case `internal` = "Internal"
    }

    /// Where the TLS connections of a load balancer are logged.
    package struct AccessLog: Sendable, Equatable {
        package var bucket = ""
        /// The folder in it; `nil` for its root.
        package var bucketPrefix: String?

        /// Creates a log without a bucket.
        package init() {}
    }

    /// A subnet of a load balancer, and its address there.
    package struct Subnet: Sendable, Equatable {
        /// The name of one of the cluster's subnets.
        package var name = ""
        /// The ID of an existing Elastic IP address, for a public load balancer.
        package var allocationID: String?
        /// An address in the subnet, for an internal load balancer.
        package var privateIPv4Address: String?

        package init() {}
    }

    /// Its log; only for the API.
    package var accessLog: AccessLog?
    /// Whether its address in one zone also leads to the machines in others; only for the API.
    package var crossZoneLoadBalancing: Bool?
    /// The ARN of a certificate with which it terminates TLS; only for the API.
    package var sslCertificate: String?
    /// The security policy for ``sslCertificate``; `nil` for the default of AWS.
    package var sslPolicy: String?
    /// Its subnets, or else one in each zone of its machines; only for the API.
    package var subnets: [Subnet] = []
    /// The IDs of existing security groups that admit further clients.
    package var additionalSecurityGroups: [String] = []
    /// The ID of an existing security group that it has instead of its own; only for the API.
    package var securityGroupOverride: String?
    /// From where it can be reached; `nil` for the internet.
    package var type: Scope?

    package var scope: Scope { type ?? .public }
    /// The port that passes TLS through, and with it client certificates, if the usual one terminates it.
    package var passthroughPort: Int? { sslCertificate == nil ? nil : 8443 }

    package init() {}
}

extension LoadBalancerSpec.Scope: SpecChoice {}

extension LoadBalancerSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("accessLog", &accessLog)
        fields.field("additionalSecurityGroups", &additionalSecurityGroups)
        fields.fixed("class", "Network")
        fields.field("crossZoneLoadBalancing", &crossZoneLoadBalancing)
        fields.field("securityGroupOverride", &securityGroupOverride)
        fields.field("sslCertificate", &sslCertificate)
        fields.field("sslPolicy", &sslPolicy)
        fields.field("subnets", &subnets)
        fields.field("type", &type)
    }
}

extension LoadBalancerSpec.AccessLog: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.defaulted("bucket", &bucket)
        fields.field("bucketPrefix", &bucketPrefix)
    }
}

extension LoadBalancerSpec.Subnet: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("allocationId", &allocationID)
        fields.defaulted("name", &name)
        fields.field("privateIPv4Address", &privateIPv4Address)
    }
}
