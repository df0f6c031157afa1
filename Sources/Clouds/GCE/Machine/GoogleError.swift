// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import HTTP

/// A call or an operation that has failed.
struct GoogleError {
    private let call: String
    private let project: String
    private var service = GoogleClient.Service.compute
    /// 0 without a response of the service itself.
    private var status = 0
    /// In lower case and without underscores, since calls and operations spell them differently.
    private var reasons: Set<String> = []
    private var message = ""
    /// The project against which Google counts the call, which may be that of the credentials.
    private var consumer: String?

    init(_ outcome: Result<HTTPResponse, FetchError>, of call: String, _ service: GoogleClient.Service, project: String)
    {
        (self.call, self.service, self.project) = (call, service, project)
        switch outcome {
        case .failure(let error): message = error.message
        case .success(let response):
            let error = (try? JSONValue(parsing: response.body))?["error"] ?? [:]
            status = error == [:] && [401, 403, 404].contains(response.status) ? 0 : response.status
            message = error["message"]?.string ?? "status \(response.status)"
            consumer =
                error.list("details").compactMap { $0["metadata"]?["consumer"]?.string?.resourceName }.first
                ?? message.firstMatch(of: /in project (\S+) before/).map { String($0.1) }
            reasons = Self.reasons((error.list("errors") + error.list("details")).map { $0.text("reason") })
        }
    }

    init(operation: JSONValue, of call: String, project: String) {
        (self.call, self.project) = (call, project)
        let errors = operation["error"]?.list("errors") ?? []
        status = if case .int(let code)? = operation["httpErrorStatusCode"] { code } else { 400 }
        message = errors.map { $0.text("message") }.joined(separator: " ")
        reasons = Self.reasons(errors.map { $0.text("code") })
    }

    private static func reasons(_ texts: [String]) -> Set<String> {
        Set(texts.map { $0.lowercased().filter { $0 != "_" } })
    }

    /// The project that has not enabled the call's API; `nil` if the cause is another.
    var projectLackingAPI: String? {
        reasons.isDisjoint(with: ["servicedisabled", "accessnotconfigured"]) ? nil : consumer ?? project
    }

    var failure: Failure {
        let text = "\(call) failed: \(message)"
        let isTooFast =
            status == 429 || reasons.contains { $0.hasSuffix("ratelimitexceeded") || $0.hasSuffix("rateexceeded") }
        // A zone that has no machines left also answers with 503, but asking again does not help.
        if status == 0
            || status >= 500 && status != 501 && !reasons.contains(where: { $0.hasPrefix("zoneresourcepool") })
            || isTooFast
        {
            return .cloudUnavailable(text)
        }
        if let lacking = projectLackingAPI {
            let api = "\(service.rawValue).googleapis.com"
            let subject =
                lacking == project
                ? "spec.project: \(project)" : "the project \(lacking), against which Google counts the call,"
            return .cloudRefused(
                "\(subject) lacks the API \(api)",
                hint: "run gcloud services enable \(api) --project \(lacking)"
            )
        }
        // It has the status of a lost race.
        if let constraint = message.firstMatch(of: /constraints\/[\w.]*\w/) {
            return .cloudRefused(text, hint: "change the spec, or have the project exempted from \(constraint.0)")
        }
        if reasons.contains("quotaexceeded") { return .cloudQuota(text) }
        if !reasons.isDisjoint(with: ["resourceinusebyanotherresource", "resourcenotready"]) {
            return .cloudInUse(text)
        }
        // A policy refuses a service account that is too new.
        if status == 400, message.contains("ccount"), message.contains("does not exist") {
            return .cloudUnavailable(text)
        }
        if reasons.contains("serviceaccountaccessdenied") { return denial(text, of: "iam.serviceAccounts.actAs") }
        switch status {
        case 401: return .cloudDenied(text, hint: "sign in again with gcloud auth application-default login")
        case 403: return denial(text, of: permission)
        case 404: return .cloudNotFound(text)
        case 409, 412: return .cloudConflict(text)
        default: return .cloudRefused(text)
        }
    }

    /// Resource Manager does not name it.
    private var permission: String? {
        if service == .resourceManager { return "resourcemanager.projects.\(call.split(separator: ":").last ?? "")" }
        return message.split(separator: "'").first {
            $0.count { $0 == "." } == 2 && $0.allSatisfy { $0.isLetter || $0 == "." }
        }.map(String.init)
    }

    private func denial(_ text: String, of permission: String?) -> Failure {
        .cloudDenied(
            text,
            hint: permission.map { "the caller needs \(GoogleRole.explaining($0))" }
                ?? "check the caller's roles in \(project)"
        )
    }
}

/// The predefined roles that have the permissions which a cluster takes.
package enum GoogleRole {
    /// The first matching start of a permission decides.
    private static let roles: KeyValuePairs<String, String> = [
        "compute.firewalls.": "compute.securityAdmin", "compute.instance": "compute.instanceAdmin.v1",
        "compute.disks.": "compute.instanceAdmin.v1",
        "compute.images.": "compute.imageUser", "compute.": "compute.networkAdmin",
        "iam.serviceAccounts.actAs": "iam.serviceAccountUser",
        "iam.serviceAccounts.": "iam.serviceAccountAdmin", "iam.roles.": "iam.roleAdmin",
        "resourcemanager.": "resourcemanager.projectIamAdmin",
        "secretmanager.": "secretmanager.admin", "storage.": "storage.admin", "dns.managedZones.setIamPolicy": "owner",
        "dns.": "dns.admin",
    ]

    /// A permission with the role that has it.
    package static func explaining(_ permission: String) -> String {
        having(permission).map { "\(permission), which \($0) has" } ?? permission
    }

    /// The role that has a permission.
    package static func having(_ permission: String) -> String? {
        roles.first { permission.hasPrefix($0.key) }.map { "roles/\($0.value)" }
    }
}
