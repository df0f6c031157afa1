// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import HTTP
import ObjectStores
import Testing

@testable import AWSMachine
@testable import CommandTesting
@testable import DigitalOceanProvider
@testable import GCEMachine
@testable import OpenStackProvider
@testable import VSphereProvider

/// What a gateway says in a cloud's place never counts as an account without objects.
struct UnexpectedAnswerTests {
    private static let page = "<html><body>We will be back soon.</body></html>"
    private static let answers = [
        (200, page), (404, page), (200, ""), (404, ""), (200, #"{"status": "down"}"#), (200, "[]"),
        (200, "<Response><other/></Response>"),
    ]

    /// Lets every login succeed.
    private func context(_ answer: @escaping @Sendable (HTTPRequest) -> (Int, String)) -> StoreContext {
        let http = RepositoryHTTP(intercept: { request in
            func response(_ status: Int, _ body: String) -> HTTPResponse {
                HTTPResponse(status: status, headers: [("x-subject-token", "t")], body: Array(body.utf8))
            }
            if request.url.hasSuffix("/auth/tokens") {
                let endpoint = #"{"interface": "public", "region": "a", "url": "https://nova.invalid"}"#
                let catalog = #"[{"type": "compute", "endpoints": [\#(endpoint)]}]"#
                return response(201, #"{"token": {"project": {"id": "p"}, "catalog": \#(catalog)}}"#)
            }
            if request.body.contains("<RetrieveServiceContent".utf8) {
                let services =
                    #"<sessionManager type="S">s</sessionManager><propertyCollector type="P">p</propertyCollector>"#
                return response(
                    200,
                    "<RetrieveServiceContentResponse><returnval>\(services)</returnval></RetrieveServiceContentResponse>"
                )
            }
            if request.body.contains("<Login".utf8) { return response(200, "<LoginResponse/>") }
            let (status, body) = answer(request)
            return response(status, body)
        })
        let variables = [
            "AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b", "CLOUDSDK_AUTH_ACCESS_TOKEN": "t",
            "DIGITALOCEAN_ACCESS_TOKEN": "t", "GOVC_URL": "a:b@vcenter.invalid",
            "OS_AUTH_URL": "https://keystone.invalid/v3",
            "OS_APPLICATION_CREDENTIAL_ID": "a", "OS_APPLICATION_CREDENTIAL_SECRET": "b", "HOME": "/missing",
        ]
        return StoreContext(http: http, environment: variables, clock: TestClock())
    }

    private func digitalOcean(_ context: StoreContext) throws -> DigitalOceanAccount {
        try DigitalOceanAccount(context, cluster: "a", pace: RequestPace(perMinute: 240, on: context.clock))
    }

    @Test(arguments: answers) func noReadTakesItForAbsence(status: Int, body: String) async throws {
        let context = context { _ in (status, body) }
        let aws = AWSClient(region: "us-east-1", context: context)
        let google = GoogleClient(project: "p", region: "r", context: context, tokens: GoogleTokens(context))
        let ocean = try digitalOcean(context)
        let stack = try OpenStackClient(context, sessions: Memo(), skippingVerification: false)
        let center = try VSphereClient(context, server: nil, sessions: Memo())
        _ = try await (stack.session(), center.session())
        let reads: [() async throws -> Void] = [
            { _ = try await aws.instances(of: "a") },
            { _ = try await aws.list("Roles", .iam, "ListRoles", [:]) },
            { try await aws.secrets("GetSecretValue", [:]) },
            { _ = try await Route53Zone(id: "Z", name: "a.b", client: aws).records(named: ["c.a.b"]) },
            { _ = try await google.list("items", .compute, "projects/p/global/networks") },
            { _ = try await google.list("roles", .iam, "projects/p/roles") },
            { try await google.call(.secrets, "GET", "projects/p/secrets/a") },
            { try await google.call(.resourceManager, "POST", "projects/p:getIamPolicy") },
            { _ = try await ocean.list("droplets", "droplets") },
            { _ = try await ocean.image("a") },
            { _ = try await stack.list("servers", .compute, "servers/detail") },
            { _ = try await center.properties(["name"], of: [ManagedObject("VirtualMachine", "a")]) },
        ]
        for (number, read) in reads.enumerated() {
            let failure = await #expect(throws: Failure.self, "read \(number)") { try await read() }
            #expect(failure?.code.hasSuffix("-not-found") == false, "read \(number)")
        }
    }

    @Test func aLaterPageThatIsMissingIsNoMissingCollection() async throws {
        let first = #"{"domains": [{}], "links": {"pages": {"next": "https://a/?page=2"}}}"#
        let account = try digitalOcean(
            context { $0.url.hasSuffix("?page=2") ? (404, #"{"id": "not_found"}"#) : (200, first) }
        )
        await #expect(throws: Failure.self) { try await unlessHidden { try await account.list("domains", "domains") } }
    }
}
