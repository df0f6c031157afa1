// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import HTTP
import ObjectStores

/// One cluster's part of an account, and the calls to it.
struct DigitalOceanAccount: TicketAccount {
    static let allowsNamesakes = true

    let ids = IDTable()
    var orders: [MachineOrder] = []
    let cluster: String
    /// The ID of the team.
    var team: String?
    var region: String?
    /// The ID of the existing VPC in the spec.
    var networkID: String?
    private let token, endpoint: String
    private var rest: RESTClient
    private let sizes = Memo<[JSONValue]>()

    var calls: CloudClient { rest.calls }

    /// The variables are those of kops, doctl and Terraform.
    init(_ context: StoreContext, cluster: String, pace: RequestPace) throws {
        guard
            let token = context.variable("DIGITALOCEAN_ACCESS_TOKEN", "DIGITALOCEAN_TOKEN")?.filter({ !$0.isWhitespace }
            )
        else {
            throw Failure.cloudDenied(
                "there are no credentials for DigitalOcean",
                hint: "put an API token into DIGITALOCEAN_ACCESS_TOKEN"
            )
        }
        self.token = token
        self.cluster = cluster
        endpoint = (context.variable("DIGITALOCEAN_API_URL") ?? "https://api.digitalocean.com").replacing(
            /\/+$/,
            with: ""
        )
        rest = RESTClient(
            http: context.http,
            clock: context.clock,
            trustHint: "add the certificate of its CA to this machine's trusted ones"
        )
        rest.pace = pace
    }

    var names: DigitalOceanNames { DigitalOceanNames(cluster: cluster) }

    /// Makes a call; the path comes after the API's version.
    @discardableResult
    func call(_ method: String, _ path: String, body: JSONValue? = nil) async throws -> JSONValue {
        let headers = [("Authorization", "Bearer \(token)"), ("Content-Type", "application/json")]
        let response = try await rest.send(
            HTTPRequest(
                method: method,
                url: "\(endpoint)/v2/\(path)",
                headers: headers,
                body: body?.encoded(pretty: false) ?? []
            )
        )
        let answer = try response.answer(to: method, path)
        guard response.status / 100 != 2 else { return answer }
        let reason = answer["message"]?.string ?? "status \(response.status)"
        let message = "\(method) \(path.prefix { $0 != "?" }) failed: \(reason)"
        throw switch response.status {
        // A gateway's refusal has no ID.
        case 404: answer.text("id").isEmpty ? Failure.cloudUnavailable(message) : Failure.cloudNotFound(message)
        case 409: Failure.cloudInUse(message)
        // These have the status of any other refusal, so only the message tells them apart.
        case _ where reason.contains("pending event") || reason.contains("members"): Failure.cloudInUse(message)
        case _ where reason.contains("limit"): Failure.cloudQuota(message)
        case 401, 403:
            Failure.cloudDenied(message, hint: "check that the token has not expired, and has the scope for this call")
        default: Failure.cloudRefused(message)
        }
    }

    /// The members of a list, from all pages.
    func list(_ member: String, _ path: String, query: [String: String] = [:]) async throws -> [JSONValue] {
        try await calls.list { next in
            let page = try await call("GET", next ?? path.querying(query.merging(["per_page": "200"]) { $1 }))
            let link = page["links"]?["pages"]?["next"]?.string.map { path + $0.drop { $0 != "?" } }
            return (page["meta"]?["total"] == 0 ? page.list(member) : try page.members(member), link ?? "")
        }
    }

    /// The image with a slug or an ID; `nil` if there is none.
    func image(_ name: String) async throws -> JSONValue? {
        try await unlessAbsent { try await call("GET", "images/\(PercentEncoding.encode(name))") }?.member("image")
    }

    /// Throws unless a machine's size and image can be had in its region.
    func verify(_ order: MachineOrder) async throws {
        let size = order.group.spec.machineType ?? ""
        let image = order.group.spec.image ?? ""
        let region = order.machine.zone
        let offered = try await sizes.value { try await list("sizes", "sizes") }.filter {
            $0["available"] == true && $0.list("regions").contains(.string(region))
        }
        guard !offered.isEmpty else {
            throw Failure.cloudRefused(
                "spec.subnets[0].zone: there is no region \(region)",
                hint: "see them with doctl compute region list"
            )
        }
        guard offered.contains(where: { $0.text("slug") == size }) else {
            throw order.refusal(
                of: "machineType",
                "\(region) has no size \(size)",
                hint: "see them with doctl compute size list"
            )
        }
        guard try await self.image(image) != .none else {
            throw order.refusal(
                of: "image",
                "there is no image \(image)",
                hint: "use a slug or an ID that doctl compute image list --public shows"
            )
        }
    }
}
