// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

/// A resource of EC2 or of Elastic Load Balancing that others can link to.
protocol Linkable: AWSObject {
    /// The resource type in Terraform.
    static var terraformType: String { get }
    /// The resource type in CloudFormation, without the leading `AWS::`.
    static var cloudFormationType: String { get }
}

/// Refers to one of the cluster's resources, or to somebody else's, which is never changed.
enum Link<Target: Linkable>: Hashable, Sendable {
    case own(name: String)
    case shared(id: String)

    var attribute: AttributeValue {
        switch self {
        case .own(let name): Target.reference(name)
        case .shared(let id): .text(id)
        }
    }

    var terraform: HCL {
        switch self {
        case .own(let name): TerraformResource.reference(Target.terraformType, name)
        case .shared(let id): .text(id)
        }
    }

    var cloudFormation: JSONValue {
        switch self {
        case .own(let name): CloudFormationResource.reference(Target.cloudFormationType, name)
        case .shared(let id): .string(id)
        }
    }

    var sharedID: String? { if case .shared(let id) = self { id } else { nil } }

    func id(in account: AWSAccount) async throws -> JSONValue {
        switch self {
        case .own(let name): try await account.id(of: Target.kind, name)
        case .shared(let id): .string(id)
        }
    }
}

/// Links in no particular order.
struct Links<Target: Linkable>: Sendable, Equatable, ExpressibleByArrayLiteral {
    /// Sorted.
    let all: [Link<Target>]

    init(_ links: some Sequence<Link<Target>>) {
        all = Set(links).sorted { $0.attribute.description < $1.attribute.description }
    }

    init(arrayLiteral links: Link<Target>...) { self.init(links) }

    var attribute: AttributeValue { .list(all.map(\.attribute)) }
    var terraform: HCL { .list(all.map(\.terraform)) }
    var cloudFormation: JSONValue { .array(all.map(\.cloudFormation)) }

    func ids(in account: AWSAccount) async throws -> [JSONValue] {
        var ids: [JSONValue] = []
        for link in all { ids.append(try await link.id(in: account)) }
        return ids
    }
}

extension VPC: Linkable {
    static let terraformType = "aws_vpc"
    static let cloudFormationType = "EC2::VPC"
}

extension Subnet: Linkable {
    static let terraformType = "aws_subnet"
    static let cloudFormationType = "EC2::Subnet"
}

extension SecurityGroup: Linkable {
    static let terraformType = "aws_security_group"
    static let cloudFormationType = "EC2::SecurityGroup"
}

extension InternetGateway: Linkable {
    static let terraformType = "aws_internet_gateway"
    static let cloudFormationType = "EC2::InternetGateway"
}

extension EgressOnlyGateway: Linkable {
    static let terraformType = "aws_egress_only_internet_gateway"
    static let cloudFormationType = "EC2::EgressOnlyInternetGateway"
}

extension NATGateway: Linkable {
    static let terraformType = "aws_nat_gateway"
    static let cloudFormationType = "EC2::NatGateway"
}

extension ElasticIP: Linkable {
    static let terraformType = "aws_eip"
    static let cloudFormationType = "EC2::EIP"
}

extension LoadBalancer: Linkable {
    static let terraformType = "aws_lb"
    static let cloudFormationType = "ElasticLoadBalancingV2::LoadBalancer"
}

extension TargetGroup: Linkable {
    static let terraformType = "aws_lb_target_group"
    static let cloudFormationType = "ElasticLoadBalancingV2::TargetGroup"
}
