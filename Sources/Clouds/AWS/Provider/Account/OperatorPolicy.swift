// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
import ClusterAPI
import Core
import ObjectStores

/// The policies that grant what ``PermissionTable`` lists.
enum OperatorPolicy {
    typealias Purpose = PermissionTable.Purpose

    /// The services whose calls that only describe are granted together, so that IAM takes the policy's size.
    private static let described = ["autoscaling", "ec2", "elasticloadbalancing"]
    private static let secrets = ["keys.*", "kopslite-keyring/*"].map { "arn:aws:secretsmanager:*:*:secret:\($0)" }

    /// What a cluster's specs call for.
    static func purposes(of cluster: ResolvedCluster, sharesKeyring: Bool) -> Set<Purpose> {
        let spec = cluster.cluster.spec
        let seeksZone = cluster.cluster.wantsHostedZone
        let conditions: [Purpose: Bool] = [
            .cluster: true, .keyring: sharesKeyring,
            .balancer: spec.api?.loadBalancer != nil || !cluster.bastions.isEmpty,
            .names: spec.dnsZone != nil && cluster.cluster.dnsServer == nil || seeksZone,
            .notices: spec.terminationHandler != nil, .issuer: cluster.cluster.oidcAudiences != nil,
            .parameter: (cluster.groups + cluster.bastions).contains { $0.spec.image?.hasPrefix("ssm:") == true },
            .takeover: cluster.takeover != nil,
        ]
        return Set(conditions.filter(\.value).keys)
    }

    /// Whether an action is only granted on the secrets that kopslite makes.
    static func isScoped(_ action: String) -> Bool { action.hasPrefix("secretsmanager:") }

    /// The policy that allows some actions, and the use of some folders in buckets.
    static func document(
        allowing actions: [String],
        in folders: [BucketLocation] = [],
        adding more: [JSONValue] = []
    ) -> JSONValue {
        let general = actions.filter { !isScoped($0) }.map { action in
            described.first { action.hasPrefix("\($0):Describe") }.map { "\($0):Describe*" } ?? action
        }
        let buckets = folders.map { "arn:aws:s3:::\($0.bucket)" }
        let objects = folders.map(objectsARN)
        let statements = [
            (general, ["*"]), (actions.filter(isScoped), secrets), (bucketActions, buckets), (objectActions, objects),
        ]
        return [
            "Version": "2012-10-17",
            "Statement": .array(
                statements.filter { !$0.isEmpty && !$1.isEmpty }.map {
                    ["Effect": "Allow", "Action": list($0), "Resource": list($1)]
                } + more
            ),
        ]
    }

    private static func list(_ texts: [String]) -> JSONValue { .array(Set(texts).sorted().map(JSONValue.string)) }

    private static func objectsARN(in folder: BucketLocation) -> String {
        "arn:aws:s3:::\(folder.bucket)/\(folder.prefix.isEmpty ? "" : "\(folder.prefix)/")*"
    }

    /// What EBS and S3 do with a customer's key in the caller's name; the caller itself cannot use a key by this.
    ///
    /// - Source: "Requirements for Amazon EBS encryption", and "Using server-side encryption with AWS KMS keys".
    static var keyStatement: JSONValue {
        [
            "Effect": "Allow", "Action": list(keyActions), "Resource": ["*"],
            "Condition": ["StringLike": ["kms:ViaService": ["ec2.*.amazonaws.com", "s3.*.amazonaws.com"]]],
        ]
    }

    /// A bucket that was made for kops publishes its objects by their ACLs.
    static func publishing(in folder: BucketLocation) -> JSONValue {
        ["Effect": "Allow", "Action": [.string(aclAction)], "Resource": list([objectsARN(in: folder)])]
    }

    static let keyActions = [
        "kms:CreateGrant", "kms:Decrypt", "kms:DescribeKey", "kms:GenerateDataKey*", "kms:ReEncrypt*",
    ]
    private static let aclAction = "s3:PutObjectAcl"
    private static let bucketActions = ["s3:ListBucket"]
    private static let objectActions = ["s3:DeleteObject", "s3:GetObject", "s3:PutObject"]

    /// All that any cluster in some folders may need.
    static func access(in folders: [BucketLocation], withACLs: [BucketLocation]) throws -> OperatorAccess {
        let more = [keyStatement] + withACLs.map(publishing)
        let document = document(
            allowing: PermissionTable.actions(for: Set(Purpose.allCases)),
            in: folders,
            adding: more
        )
        var rows = Purpose.allCases.flatMap { purpose in
            PermissionTable.actions(for: [purpose]).map { [$0, purpose.rawValue] }
        }
        rows += keyActions.map { [$0, "volumes or a bucket with a key of your own"] }
        if !withACLs.isEmpty { rows.append([aclAction, "a store whose objects get ACLs"]) }
        return OperatorAccess(
            text: String(decoding: try document.encoded(), as: UTF8.self),
            rows: (bucketActions + objectActions).map { [$0, "the state store"] } + rows
        )
    }
}
