// SPDX-License-Identifier: Apache-2.0

/// A service of AWS, with what its protocol needs.
///
/// - Source: the `metadata` of botocore's service descriptions.
package struct AWSService: Sendable, Equatable {
    /// The name in endpoints, signatures and policies.
    package let name: String
    let version: String
    /// The end of the variable `AWS_ENDPOINT_URL_…`.
    let identifier: String

    package static let ec2 = Self(name: "ec2", version: "2016-11-15", identifier: "EC2")
    package static let autoscaling = Self(name: "autoscaling", version: "2011-01-01", identifier: "AUTO_SCALING")
    package static let iam = Self(name: "iam", version: "2010-05-08", identifier: "IAM")
    package static let balancing = Self(
        name: "elasticloadbalancing",
        version: "2015-12-01",
        identifier: "ELASTIC_LOAD_BALANCING_V2"
    )
    package static let classicBalancing = Self(
        name: "elasticloadbalancing",
        version: "2012-06-01",
        identifier: "ELASTIC_LOAD_BALANCING"
    )
    static let route53 = Self(name: "route53", version: "2013-04-01", identifier: "ROUTE_53")
    package static let sts = Self(name: "sts", version: "2011-06-15", identifier: "STS")
    static let secrets = Self(name: "secretsmanager", version: "2017-10-17", identifier: "SECRETS_MANAGER")
    static let registry = Self(name: "ecr", version: "2015-09-21", identifier: "ECR")
    package static let queues = Self(name: "sqs", version: "2012-11-05", identifier: "SQS")
    package static let events = Self(name: "events", version: "2015-10-07", identifier: "EVENTBRIDGE")
    package static let parameters = Self(name: "ssm", version: "2014-11-06", identifier: "SSM")
    package static let quotas = Self(name: "servicequotas", version: "2019-06-24", identifier: "SERVICE_QUOTAS")

    func endpoint(in region: String, environment: [String: String]) -> String {
        let chosen = ["AWS_ENDPOINT_URL_\(identifier)", "AWS_ENDPOINT_URL"].compactMap { environment[$0] }
        if let url = chosen.first(where: { !$0.isEmpty }) { return url.hasSuffix("/") ? String(url.dropLast()) : url }
        if self == .registry { return "https://api.ecr.\(region).amazonaws.com" }
        return isGlobal ? "https://\(name).amazonaws.com" : "https://\(name).\(region).amazonaws.com"
    }

    func signingRegion(for region: String) -> String { isGlobal ? "us-east-1" : region }

    /// The member of a result that says where the next page starts, and the parameter that takes it.
    var paging: (result: String, parameter: String) {
        switch self {
        case .balancing, .classicBalancing: ("NextMarker", "Marker")
        case .iam: ("Marker", "Marker")
        default: (self == .ec2 ? "nextToken" : "NextToken", "NextToken")
        }
    }

    /// For a service that speaks JSON: the protocol's version, and what comes before the name of a call.
    var json: (version: String, target: String) {
        switch self {
        case .queues: ("1.0", "AmazonSQS")
        case .events: ("1.1", "AWSEvents")
        case .parameters: ("1.1", "AmazonSSM")
        case .registry: ("1.1", "AmazonEC2ContainerRegistry_V20150921")
        case .quotas: ("1.1", "ServiceQuotasV20190624")
        default: ("1.1", name)
        }
    }

    /// For a service that speaks JSON: a member of each result of a call; `nil` if that may be empty.
    func member(ofResultOf action: String) -> String? {
        if self == .secrets { return ["TagResource", "UntagResource"].contains(action) ? nil : "ARN" }
        return [
            "DescribeRule": "Arn", "GetParameter": "Parameter", "GetQueueAttributes": "Attributes",
            "GetQueueUrl": "QueueUrl",
            "GetServiceQuota": "Quota", "ListTagsForResource": "Tags", "ListTargetsByRule": "Targets",
        ][action]
    }

    private var isGlobal: Bool { self == .iam || self == .route53 }
}
