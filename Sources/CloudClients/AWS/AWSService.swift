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
    static let sts = Self(name: "sts", version: "2011-06-15", identifier: "STS")
    static let secrets = Self(name: "secretsmanager", version: "2017-10-17", identifier: "SECRETS_MANAGER")

    func endpoint(in region: String, environment: [String: String]) -> String {
        let chosen = ["AWS_ENDPOINT_URL_\(identifier)", "AWS_ENDPOINT_URL"].compactMap { environment[$0] }
        if let url = chosen.first(where: { !$0.isEmpty }) { return url.hasSuffix("/") ? String(url.dropLast()) : url }
        return self == .iam ? "https://iam.amazonaws.com" : "https://\(name).\(region).amazonaws.com"
    }

    /// IAM is global.
    func signingRegion(for region: String) -> String { self == .iam ? "us-east-1" : region }
}
