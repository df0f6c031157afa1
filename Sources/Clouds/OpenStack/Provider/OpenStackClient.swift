// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import HTTP
import ObjectStores

/// Calls the services in the catalogue of one project and region.
struct OpenStackClient: Sendable {
    enum Service: String, Sendable {
        case compute, network, image, dns
        case volume = "block-storage"
        case balancer = "load-balancer"
    }

    struct Session: Sendable {
        let token, project, region: String
        let endpoints: [String: String]
    }

    private let profile: Profile
    let trust: TLSIdentity?
    private let rest: RESTClient
    private let sessions: Memo<Session>

    var calls: CloudClient { rest.calls }

    init(_ context: StoreContext, sessions: Memo<Session>, skippingVerification: Bool) throws {
        profile = try Profile(environment: context.environment)
        trust = try profile.trust(skippingVerification: skippingVerification)
        self.sessions = sessions
        rest = RESTClient(
            http: context.http,
            clock: context.clock,
            trustHint: "name the certificate of its CA in OS_CACERT, or as cacert in clouds.yaml"
        )
    }

    func session() async throws -> Session { try await sessions.value { try await login() } }

    /// Makes a call; the path comes after the API's version.
    @discardableResult
    func call(_ service: Service, _ method: String, _ path: String, body: JSONValue? = nil) async throws -> JSONValue {
        var response = try await send(service, method, path, body)
        // A token expires after an hour, which a rolling update outlasts.
        if response.status == 401 {
            await sessions.forget()
            response = try await send(service, method, path, body)
        }
        let answer = try response.answer(to: method, path)
        guard response.status / 100 == 2 else {
            throw Self.failure(of: "\(method) \(path.prefix { $0 != "?" })", response)
        }
        return answer
    }

    /// The members of a list, from all pages.
    func list(
        _ member: String,
        _ service: Service,
        _ path: String,
        query: [String: String] = [:]
    ) async throws -> [JSONValue] {
        var attempts = 0
        while true {
            var isFirstPage = true
            do {
                return try await calls.list { next in
                    isFirstPage = next == nil
                    let page = try await call(service, "GET", next ?? path.querying(query))
                    let link =
                        page.list("\(member)_links").first { $0["rel"] == "next" }?["href"] ?? page["links"]?["next"]
                        ?? page["next"]
                    // Behind a proxy, a link may name the wrong host.
                    return (
                        try page.members(member),
                        page.list(member).isEmpty ? "" : link?.string.map { path + $0.drop { $0 != "?" } } ?? ""
                    )
                }
            } catch let failure as Failure where !isFirstPage && failure.kind == .permanent {
                // A page starts after a member of the one before, and is refused if that has been deleted meanwhile.
                attempts += 1
                if attempts == 5 { throw Failure.cloudUnavailable(failure.message) }
            }
        }
    }

    private func send(
        _ service: Service,
        _ method: String,
        _ path: String,
        _ body: JSONValue?
    ) async throws -> HTTPResponse {
        let session = try await session()
        var headers = [
            ("X-Auth-Token", session.token), ("Accept", "application/json"), ("Content-Type", "application/json"),
        ]
        // Rocky's, which has descriptions of servers and today's form of server groups.
        if service == .compute { headers.append(("OpenStack-API-Version", "compute 2.64")) }
        // The first that lets an attached volume grow.
        if service == .volume { headers.append(("OpenStack-API-Version", "volume 3.42")) }
        let url = "\(try endpoint(of: service, in: session))/\(path)"
        return try await rest.send(
            HTTPRequest(
                method: method,
                url: url,
                headers: headers,
                body: body?.encoded(pretty: false) ?? [],
                identity: trust
            )
        )
    }

    /// Asks Keystone for a token, whose catalogue says where the other services are.
    private func login() async throws -> Session {
        let request = HTTPRequest(
            method: "POST",
            url: "\(profile.url)/auth/tokens",
            headers: [("Content-Type", "application/json")],
            body: try profile.login.encoded(pretty: false),
            identity: trust
        )
        let response = try await rest.send(request, isRepeatable: true)
        guard let token = response.header("x-subject-token"), let answer = response.document["token"],
            let project = answer["project"]?["id"]?.string
        else {
            throw Failure.cloudRefused(
                "\(FetchError.shown(profile.url)) gives no token for a project: \(response.reason ?? "status \(response.status)")",
                hint: "check the credentials, which may have expired, with openstack token issue"
            )
        }
        let offers = answer.list("catalog").flatMap { service in
            service.list("endpoints").filter { $0.text("interface") == profile.interface }.map {
                (type: service.text("type"), region: $0["region_id"]?.string ?? $0.text("region"), url: $0.text("url"))
            }
        }
        // A region without Nova, such as one for object storage, cannot be meant.
        let regions = Set(offers.filter { $0.type == "compute" }.map(\.region)).sorted()
        guard let region = profile.region ?? (regions.count == 1 ? regions[0] : nil), regions.contains(region) else {
            throw Failure.cloudRefused(
                "the cloud's regions are \(regions.joined(separator: ", "))",
                hint: "name one of them in OS_REGION_NAME"
            )
        }
        return Session(
            token: token,
            project: project,
            region: region,
            endpoints: Dictionary(offers.filter { $0.region == region }.map { ($0.type, $0.url) }) { first, _ in first }
        )
    }

    /// A service's URL with the version of its API, which a catalogue may leave out; Cinder has several types.
    private func endpoint(of service: Service, in session: Session) throws -> String {
        let types = service == .volume ? ["volumev3", service.rawValue, "block-store", "volume"] : [service.rawValue]
        guard let listed = types.compactMap(profile.endpoint).first ?? types.compactMap({ session.endpoints[$0] }).first
        else {
            throw Failure.cloudNotFound(
                "the region \(session.region) has no \(service.rawValue) service",
                hint: "remove what needs it from the spec"
            )
        }
        let base = listed.replacing(/\/+$/, with: "")
        let isVersioned = base.firstMatch(of: /[^\/]\/v\d[\d.]*(\/|$)/) != nil
        let root = base.replacing(/\/v2(\.\d+)?$/, with: "")
        return switch service {
        case .compute: isVersioned ? base : "\(base)/v2.1"
        case .volume: isVersioned ? base : "\(base)/v3/\(session.project)"
        case .network: "\(root)/v2.0"
        case .image, .dns: "\(root)/v2"
        case .balancer: "\(root)/v2/lbaas"
        }
    }

    private static func failure(of call: String, _ response: HTTPResponse) -> Failure {
        let message = "\(call) failed: \(response.reason ?? "status \(response.status)")"
        // Each service has another status for a quota: 403, 409 or 413.
        if response.status != 404, message.lowercased().contains("quota") || response.status == 413 {
            return .cloudQuota(message)
        }
        return switch response.status {
        case 401, 403: .cloudDenied(message, hint: "give the credentials a role in the project that allows this")
        case 404: .cloudNotFound(message)
        case 409: .cloudInUse(message)
        case 500, 502...: .cloudUnavailable(message)
        default: .cloudRefused(message)
        }
    }
}
