// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP
import StateStore

/// Turns an unsuccessful response into a transient failure, or into a refusal that names the missing permission or
/// setting.
///
/// - Source: "Error responses" in the Amazon S3 API Reference.
struct S3Refusal {
    private let answer: S3Client.Answer
    private let call: S3Client.Call
    private let location: S3Location
    private let isConditional: Bool

    init(_ answer: S3Client.Answer, _ call: S3Client.Call, _ location: S3Location, isConditional: Bool) {
        self.answer = answer
        self.call = call
        self.location = location
        self.isConditional = isConditional
    }

    private static let passing: Set = [
        "InternalError", "ServiceUnavailable", "SlowDown", "RequestTimeout", "OperationAborted", "503 SlowDown", "Busy",
    ]

    /// The transient failure, for a retry.
    ///
    /// - Throws: ``StoreError/refused(_:)``.
    func outcome<Value: Sendable>() throws -> Retries.Outcome<Value> {
        let status = answer.response.status
        if isConditional, status == 501 || answer.code == "NotImplemented" { throw StoreError.refused(unconditional) }
        if status < 300 || status == 404 && answer.code == nil && call.method != "HEAD" {
            let reason = "\(said), but not the answer of an S3 service"
            return .passing(.unavailable(url: location.shown, reason: reason), after: nil, mayHaveHappened: true)
        }
        if status >= 500 || status == 429 || Self.passing.contains(answer.code ?? "") {
            let asked = answer.header("retry-after").flatMap { UInt32($0) }.map { Duration.seconds(Int64($0)) }
            let isInDoubt = status >= 500 && answer.code?.hasSuffix("SlowDown") != true
            return .passing(.unavailable(url: location.shown, reason: said), after: asked, mayHaveHappened: isInDoubt)
        }
        throw StoreError.refused(refusal)
    }

    private var unconditional: StoreRefusal {
        make(
            "store-unconditional",
            "the server does not support conditional writes: \(said)",
            "use a store that does (S3, GCS, Ceph, or a recent MinIO); without them, two operators could overwrite"
                + " each other's changes"
        )
    }

    private var refusal: StoreRefusal {
        switch answer.code ?? "" {
        case "NoSuchBucket":
            make("bucket-missing", "bucket \(location.bucket) does not exist", "create it, or correct the store's URL")
        case "PermanentRedirect", "TemporaryRedirect", "AuthorizationHeaderMalformed",
            "IllegalLocationConstraintException":
            elsewhere
        case "RequestTimeTooSkewed": skewed
        case "AccessControlListNotSupported":
            make(
                "acl-disabled",
                "access control lists are disabled for bucket \(location.bucket), but \(location.acl ?? "") was"
                    + " requested",
                "unset KOPS_STATE_S3_ACL and remove acl= from the store's URL"
            )
        case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidSecurity", "InvalidToken":
            make("credentials-refused", said, "correct the access key and its secret")
        case "ExpiredToken", "TokenRefreshRequired":
            make("credentials-expired", said, "log in again; on a machine, check the clock")
        case let code where code.hasPrefix("KMS."):
            make("kms-denied", said, "grant these credentials kms:Decrypt and kms:GenerateDataKey for the bucket's key")
        default: unnamed
        }
    }

    private var unnamed: StoreRefusal {
        if answer.response.status == 403 {
            return make("store-denied", said, "grant these credentials \(permission)")
        }
        // HEAD requests and some proxies return no error document.
        if [301, 307].contains(answer.response.status) { return elsewhere }
        return make("store-refused", said, "check the server's log for \(call.method) \(shownKey)")
    }

    private var elsewhere: StoreRefusal {
        let region = answer.header("x-amz-bucket-region")
        return make(
            "bucket-elsewhere",
            "bucket \(location.bucket) is not in region \(location.region ?? "us-east-1")"
                + (region.map { " but in region \($0)" } ?? ": \(said)"),
            "set region=\(region ?? "…") in the store's URL, or AWS_REGION"
        )
    }

    private var skewed: StoreRefusal {
        let server = answer.serverTime.flatMap { try? Date($0, strategy: .iso8601) }
        let difference = server.map { " (the server's is \($0.formatted(.iso8601)))" } ?? ""
        return make(
            "clock-skewed",
            "this machine's clock is too far from the server's\(difference)",
            "synchronize it: timedatectl set-ntp true"
        )
    }

    /// The permission required for the request, as AWS calls it.
    private var permission: String {
        // S3 also needs the right to set an ACL or to use the bucket's key, and says so within an account.
        let words = (answer.message ?? "").split(separator: " ")
        if let action = words.drop(while: { $0 != "perform:" }).dropFirst().first,
            action == "s3:PutObjectAcl" || action.hasPrefix("kms:")
        {
            return String(action)
        }
        let object = "arn:aws:s3:::\(location.bucket)/\(call.key)"
        switch call.method {
        case "GET" where call.key.isEmpty:
            let prefix = call.query.first { $0.name == "prefix" }?.value ?? ""
            return "s3:ListBucket on arn:aws:s3:::\(location.bucket)" + (prefix.isEmpty ? "" : " for prefix \(prefix)")
        case "GET", "HEAD":
            return "s3:GetObject on \(object) (and s3:ListBucket, to tell a missing object from a denied one)"
        case "PUT": return "s3:PutObject on \(object)"
        default: return "s3:DeleteObject on \(object)"
        }
    }

    private var shownKey: String { call.key.isEmpty ? location.bucket : call.key }

    private var said: String {
        let words = [answer.code, answer.message].compactMap(\.self).joined(separator: ": ")
        return "\(call.method) \(shownKey) returned status \(answer.response.status)"
            + (words.isEmpty ? "" : " (\(words))")
    }

    private func make(_ code: String, _ reason: String, _ hint: String) -> StoreRefusal {
        StoreRefusal(code: code, url: location.shown, reason: reason, hint: hint)
    }
}
