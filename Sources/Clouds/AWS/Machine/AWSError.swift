// SPDX-License-Identifier: Apache-2.0
package import Core
import HTTP

/// A call that AWS has refused, or has not answered.
struct AWSError: Error {
    let service: AWSService
    let action: String
    /// 0 without a response.
    let status: Int
    let code: String
    let message: String

    init(_ response: HTTPResponse, to action: String, of service: AWSService) {
        (self.service, self.action, status) = (service, action, response.status)
        if let json = try? JSONValue(parsing: response.body) {
            code = String(json["__type"]?.string?.split(separator: "#").last ?? "")
            message = Secrets.withoutEcho((json["message"] ?? json["Message"])?.string ?? "")
        } else {
            let answer = AWSAnswer(parsing: response.body)
            let error = answer.list("Errors").first ?? answer.part("Error")
            (code, message) =
                answer.list("Messages").first.map { ("InvalidChangeBatch", $0.text) } ?? (
                    error["Code"], Secrets.withoutEcho(error["Message"])
                )
        }
    }

    init(_ error: FetchError, to action: String, of service: AWSService) {
        (self.service, self.action, status, code, message) = (service, action, 0, "", error.message)
    }

    /// Whether the call has had no effect, and will succeed later: it came too fast, or before AWS had spread the news
    /// of something that it needs.
    var isPremature: Bool {
        ["Throttling", "ThrottlingException", "RequestLimitExceeded", "PriorRequestNotComplete"].contains(code)
            || code.hasSuffix("RequestThrottled") || code.hasSuffix("QueueDeletedRecently")
            || message.contains("Invalid IAM Instance Profile")
            || message.hasPrefix("Access denied when attempting to assume role")
            || isAbsence
                && ["Create", "Attach", "Associate", "Authorize", "Modify", "Put", "Add"].contains(
                    where: action.hasPrefix
                )
    }

    /// Whether the call may or may not have had its effect.
    var isUncertain: Bool { status == 0 || status == 200 || status >= 500 || status == 404 && code.isEmpty }

    /// Auto Scaling has no code for this.
    var isAbsence: Bool {
        code.contains("NotFound") || ["NoSuchEntity", "NoSuchHostedZone", "Gateway.NotAttached"].contains(code)
            || code.hasSuffix("QueueDoesNotExist") || code.hasSuffix("NonExistentQueue")
            || message.hasPrefix("AutoScalingGroup name not found")
    }

    var failure: Failure {
        let reason = [code, message].filter { !$0.isEmpty }.joined(separator: ": ")
        let text =
            "\(service.name):\(action) failed: \(reason.isEmpty ? "unusable response with status \(status)" : reason)"
        if isPremature || isUncertain { return Failure(.transient, code: "aws-unavailable", text, hint: "try again") }
        // These are how an address says that its NAT gateway has not quite gone.
        if action == "ReleaseAddress", ["AuthFailure", "InvalidNetworkInterfaceID.NotFound"].contains(code) {
            return Failure(.waiting, code: "aws-in-use", text, hint: "try again")
        }
        if isAbsence { return Failure(.permanent, code: Failure.awsAbsence, text) }
        switch code {
        case "DependencyViolation", "VolumeInUse", "ResourceInUse", "ScalingActivityInProgress", "IncorrectState",
            "InvalidIPAddress.InUse":
            return Failure(.waiting, code: "aws-in-use", text, hint: "delete what still uses it, and try again")
        case "DryRunOperation": return Failure(.permanent, code: Failure.awsDryRun, text)
        case "LimitExceeded" where message.contains("policy size"):
            return Failure(.permanent, code: "aws-refused", text, hint: "move statements to a managed policy")
        case "IncorrectModificationState":
            // The modification under way may be this very one, whose response was lost.
            return Failure(.waiting, code: "aws-in-use", text, hint: "try again when the volume has been modified")
        case "InvalidRequestException" where message.contains("for deletion"):
            let hint = "try again; if somebody has only scheduled its deletion, restore the secret"
            return Failure(.waiting, code: "aws-deleting", text, hint: hint)
        case "DeleteConflict":
            // IAM takes a moment to notice that a policy or a role has been removed.
            return Failure(
                .waiting,
                code: "aws-in-use",
                text,
                hint: "remove what others have added to it, and try again"
            )
        case _ where message.contains("CreateServiceLinkedRole") || message.contains("service-linked role"):
            return denial(text, of: "iam:CreateServiceLinkedRole")
        case "UnauthorizedOperation", "AccessDenied", "AccessDeniedException":
            return denial(text, of: deniedAction ?? "\(service.name):\(action)")
        default:
            let isQuota = code.hasSuffix("LimitExceeded")
            return Failure(
                .permanent,
                code: "aws-refused",
                text,
                hint: isQuota ? "have the quota raised, or delete what is not needed" : nil
            )
        }
    }

    /// The action that the message names, which may be one that the service has called in the caller's name.
    private var deniedAction: String? {
        let words = message.split(separator: " ")
        let named = zip(words, words.dropFirst()).first { $0.0 == "perform:" || $0.0 == "perform" }?.1
        let action = named?.prefix { $0.isLetter || $0.isNumber || ":-".contains($0) }
        return action.flatMap { $0.contains(":") ? String($0) : nil }
    }

    private func denial(_ text: String, of action: String) -> Failure {
        let statement = #"{"Effect": "Allow", "Action": "\#(action)", "Resource": "*"}"#
        return Failure(.permanent, code: "aws-denied", text, hint: "add this to the caller's policy: \(statement)")
    }
}

extension Failure {
    /// The code of a call about something that does not exist.
    package static let awsAbsence = "aws-not-found"
    /// The code of a dry run that would have succeeded.
    package static let awsDryRun = "aws-dry-run"
}
