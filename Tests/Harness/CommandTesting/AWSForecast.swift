// SPDX-License-Identifier: Apache-2.0
import HTTP

/// The actions that a command has asked IAM's simulator about, beside the writes that it has made.
struct AWSForecast {
    /// What AWS requires for calls of other names.
    private static let implied: Set<String> = [
        "ec2:CreateTags", "ec2:RunInstances", "iam:PassRole", "iam:TagRole", "elasticloadbalancing:AddTags",
        "secretsmanager:TagResource", "sqs:TagQueue", "events:TagResource", "iam:TagOpenIDConnectProvider",
        "iam:CreateServiceLinkedRole",
    ]

    private(set) var asked: Set<String> = []
    private var written: Set<String> = []

    /// These could refuse a plan for nothing.
    var needless: Set<String> { asked.subtracting(written).subtracting(Self.implied) }
    /// These would only be missed halfway.
    var unforeseen: Set<String> { written.subtracting(asked) }

    mutating func note(_ request: HTTPRequest) {
        let action = AWSWire.action(of: request)
        // The calls of S3 have no name here; a bucket's own policy may allow them.
        if !action.isEmpty, AWSWire.isWrite(action) {
            let scope = request.headers.first { $0.name.lowercased() == "authorization" }?.value.split(separator: "/")
            written.insert("\(scope?.dropFirst(3).first ?? ""):\(action)")
        }
        guard action == "SimulatePrincipalPolicy" else { return }
        for field in String(decoding: request.body, as: UTF8.self).split(separator: "&") {
            guard field.hasPrefix("ActionNames."), let value = field.split(separator: "=").last else { continue }
            asked.insert(String(value).replacing("%3A", with: ":"))
        }
    }
}
