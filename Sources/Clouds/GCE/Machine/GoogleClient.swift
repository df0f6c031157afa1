// SPDX-License-Identifier: Apache-2.0
package import CloudClients
package import Core
import FoundationEssentials
import HTTP
package import ObjectStores

/// Calls Google's APIs for one project.
///
/// Every call is repeated if its outcome is unknown: Compute Engine knows a repetition by its `requestId`, and the others refuse a
/// second object of a name, or an outdated `etag`.
package struct GoogleClient: Sendable {
    package enum Service: String, Sendable {
        case compute, dns, iam, storage
        case resourceManager = "cloudresourcemanager"
        case secrets = "secretmanager"
    }

    package let project, region: String
    private let context: StoreContext
    private let tokens: GoogleTokens
    package let calls: CloudClient
    private let regions = Memo<JSONValue>()

    package init(project: String, region: String, context: StoreContext, tokens: GoogleTokens, attempts: Int = 8) {
        (self.project, self.region, self.context, self.tokens) = (project, region, context, tokens)
        calls = CloudClient(http: context.http, clock: context.clock, attempts: attempts)
    }

    /// Makes a call; the path comes after the API's version.
    @discardableResult
    package func call(
        _ service: Service,
        _ method: String,
        _ path: String,
        query: [String: String] = [:],
        body: JSONValue? = nil
    ) async throws -> JSONValue {
        // Other changes may be answered with an empty document. A policy without its etag would replace everybody's.
        let isPolicy = path.hasSuffix("etIamPolicy") || path.hasSuffix("/iam")
        let isResource = method == "GET" || service == .compute || path.hasSuffix(":addVersion")
        return try await call(service, method, path, query: query, body: body) { answer in
            isPolicy
                ? answer.keys.contains("etag") : !isResource || ["kind", "name"].contains(where: answer.keys.contains)
        }
    }

    /// The project that has not enabled a service, as reading a path shows; `nil` if that shows anything else.
    package func project(lacking service: Service, probing path: String) async -> String? {
        var lacking: String?
        _ = try? await call(service, "GET", path, query: [:], body: nil) { _ in
            true
        } noting: {
            lacking = $0.projectLackingAPI
        }
        return lacking
    }

    private func call(
        _ service: Service,
        _ method: String,
        _ path: String,
        query: [String: String],
        body: JSONValue?,
        expecting isExpected: ([String: JSONValue]) -> Bool,
        noting note: (GoogleError) -> Void = { _ in }
    ) async throws -> JSONValue {
        let parameters = query.sorted { $0.key < $1.key }.map { "\($0.key)=\(PercentEncoding.encode($0.value))" }
        let url = endpoint(of: service) + path + (query.isEmpty ? "" : "?" + parameters.joined(separator: "&"))
        let bytes = try body?.encoded(pretty: false) ?? []
        var answer: [String: JSONValue]?
        _ = try await calls.send {
            let headers =
                try await tokens.headers(for: endpoint(of: service), withQuotaProject: true) + [
                    ("Content-Type", "application/json")
                ]
            return HTTPRequest(method: method, url: url, headers: headers, body: bytes, followsRedirects: false)
        } judging: { outcome in
            if case .success(let response) = outcome, response.status / 100 == 2 {
                answer = response.status == 204 ? [:] : (try? JSONValue(parsing: response.body))?.object
                if answer.map(isExpected) == true { return .accept(response) }
                return .retry(.cloudUnexpected("\(method) \(path)", status: response.status))
            }
            let error = GoogleError(outcome, of: "\(method) \(path)", service, project: project)
            note(error)
            let failure = error.failure
            return failure.code == "cloud-unavailable" ? .retry(failure) : .fail(failure)
        }
        return .object(answer ?? [:])
    }

    /// The members of a list, from all pages.
    package func list(
        _ member: String,
        _ service: Service,
        _ path: String,
        method: String = "GET",
        query: [String: String] = [:]
    ) async throws -> [JSONValue] {
        // Google leaves out an empty list. The page then has its kind, or next to nothing in the APIs without kinds.
        let hasKind = method == "GET" && [.compute, .dns, .storage].contains(service)
        return try await calls.list { token in
            let query = query.merging(token.map { ["pageToken": $0] } ?? [:]) { $1 }
            let page = try await call(service, method, path, query: query, body: nil) { page in
                let names = Set(page.keys).subtracting(["nextPageToken", "totalSize"])
                return names.contains(member) || (hasKind ? names.contains("kind") : names.isEmpty)
            }
            if page["warning"]?["code"] == "UNREACHABLE" || !page.list("unreachables").isEmpty {
                throw Failure.cloudUnavailable("\(method) \(path) failed: a part of the answer cannot be reached")
            }
            return (page[member].map { $0.array ?? [$0] } ?? [], page.text("nextPageToken"))
        }
    }

    /// The cluster's region, with its zones and quotas.
    package func describeRegion() async throws -> JSONValue {
        try await regions.value { try await call(.compute, "GET", "projects/\(project)/regions/\(region)") }
    }

    /// The resources of one type in those zones of the region that answer, and the failure of the first that does not.
    ///
    /// A listing across zones would depend on all other regions, and would show a zone that is down as an empty one.
    package func survey(
        _ collection: String,
        filter: String? = nil,
        fields: String? = nil
    ) async throws -> (found: [JSONValue], failure: Failure?) {
        let query = ["filter": filter, "fields": fields.map { "kind,nextPageToken,warning,items(\($0))" }]
            .compactMapValues(
                \.self
            )
        let zones = try await describeRegion().list("zones").compactMap(\.string).map(\.resourceName)
        return try await withThrowingTaskGroup(of: ([JSONValue], Failure?).self) { listings in
            for zone in zones {
                listings.addTask {
                    do {
                        return (
                            try await list(
                                "items",
                                .compute,
                                "projects/\(project)/zones/\(zone)/\(collection)",
                                query: query
                            ), nil
                        )
                    } catch var failure as Failure where failure.kind == .transient {
                        failure.message = "the zone \(zone) cannot be reached: \(failure.message)"
                        return ([], failure)
                    }
                }
            }
            return try await listings.reduce(([], nil)) { ($0.0 + $1.0, $0.1 ?? $1.1) }
        }
    }

    /// The resources of one type in the region's zones; throws unless all of them answer.
    package func listInZones(
        _ collection: String,
        filter: String? = nil,
        fields: String? = nil
    ) async throws -> [JSONValue] {
        let (found, failure) = try await survey(collection, filter: filter, fields: fields)
        if let failure { throw failure }
        return found
    }

    /// Changes something in Compute Engine, and waits until that is done.
    package func change(
        _ method: String,
        _ path: String,
        query: [String: String] = [:],
        body: JSONValue? = nil
    ) async throws {
        // All attempts have one ID, so that a repetition gets the first operation.
        let query = query.merging(["requestId": UUID().uuidString.lowercased()]) { $1 }
        let started = try await call(.compute, method, path, query: query, body: body)
        let finished = try await calls.wait(upTo: .seconds(600), because: "until \(method) \(path) has finished") {
            let operation =
                started["status"] == "DONE"
                ? started : try await call(.compute, "GET", started.text("selfLink").resourcePath)
            return operation["status"] == "DONE" ? operation : nil
        }
        guard let finished else { throw Failure.cloudUnavailable("\(method) \(path) has not finished in ten minutes") }
        guard finished["error"] != nil else { return }
        throw GoogleError(operation: finished, of: "\(method) \(path)", project: project).failure
    }

    /// The variables are those of gcloud.
    private func endpoint(of service: Service) -> String {
        let isVersioned = [.compute, .dns, .storage].contains(service)
        let standard = "https://\(service.rawValue).googleapis.com/" + (isVersioned ? "\(service.rawValue)/v1/" : "")
        let base = context.variable("CLOUDSDK_API_ENDPOINT_OVERRIDES_\(service.rawValue.uppercased())") ?? standard
        return (base.hasSuffix("/") ? base : base + "/") + (isVersioned ? "" : "v1/")
    }
}

extension String {
    /// Of a resource's URL, the part from `projects/` on.
    package var resourcePath: String { firstRange(of: "projects/").map { String(self[$0.lowerBound...]) } ?? self }

    /// Of a resource's URL, the name.
    package var resourceName: String { String(split(separator: "/").last ?? "") }
}
