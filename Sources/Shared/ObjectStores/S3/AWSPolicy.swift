// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore

/// Store access as an AWS IAM policy document.
///
/// - Source: "Actions, resources, and condition keys for Amazon S3" of the Service Authorization Reference.
struct AWSPolicy {
    let access: StoreAccess
    let location: BucketLocation

    var document: JSONValue {
        var statements: [JSONValue] = []
        for verb in StoreAccess.Verb.allCases {
            let rules = access.rules.filter { $0.verbs.contains(verb) }
            guard !rules.isEmpty else { continue }
            statements.append(verb == .list ? list(rules) : objects(verb, rules))
        }
        return ["Version": "2012-10-17", "Statement": .array(statements + denials + [decryption])]
    }

    private var denials: [JSONValue] {
        access.rules.filter { !$0.exceptions.isEmpty }.map { rule in
            let folder = "\(arn)/\(location.path(rule).dropLast())"
            return [
                "Effect": "Deny", "Action": .array(rule.verbs.map { .string(action($0)) }),
                "Resource": .array(rule.exceptions.map { .string(folder + $0) }),
            ]
        }
    }

    /// Any key that the bucket is encrypted with, but only through S3 and for this bucket.
    private var decryption: JSONValue {
        let context: JSONValue = [.string(arn), .string("\(arn)/*")]
        return [
            "Effect": "Allow", "Action": ["kms:Decrypt", "kms:GenerateDataKey"], "Resource": ["*"],
            "Condition": [
                "StringLike": ["kms:ViaService": "s3.*.amazonaws.com", "kms:EncryptionContext:aws:s3:arn": context]
            ],
        ]
    }

    private func objects(_ verb: StoreAccess.Verb, _ rules: [StoreAccess.Rule]) -> JSONValue {
        [
            "Effect": "Allow", "Action": [.string(action(verb))],
            "Resource": .array(rules.map { .string("\(arn)/\(location.path($0))") }),
        ]
    }

    private func action(_ verb: StoreAccess.Verb) -> String {
        switch verb {
        case .read: "s3:GetObject"
        case .list: "s3:ListBucket"
        case .write: "s3:PutObject"
        case .remove: "s3:DeleteObject"
        }
    }

    private func list(_ rules: [StoreAccess.Rule]) -> JSONValue {
        [
            "Effect": "Allow", "Action": [.string(action(.list))], "Resource": [.string(arn)],
            "Condition": ["StringLike": ["s3:prefix": .array(rules.map { .string(location.path($0)) })]],
        ]
    }

    private var arn: String { "arn:aws:s3:::\(location.bucket)" }
}
