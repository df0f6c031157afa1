// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import HTTP
import ObjectStores
import Synchronization
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// What keeps a resource of EC2 from being created twice when listings do not show it.
struct CreationTests {
    /// Lets the first creation time out, and lists an address from the third listing on.
    private final class EC2: HTTPClient {
        private let requests = Mutex<[HTTPRequest]>([])

        var actions: [String] { requests.withLock { $0 }.map { AWSWire.action(of: $0) } }
        var tokens: [Substring] {
            let fields = requests.withLock { $0 }.flatMap {
                String(decoding: $0.body, as: UTF8.self).split(separator: "&")
            }
            return fields.filter { $0.hasPrefix("ClientToken=") }
        }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            requests.withLock { $0.append(request) }
            if actions == ["CreateVolume"] { throw FetchError(.transient, code: "timeout", "no response") }
            let tags =
                "<item><key>kopslite.io/cluster/demo</key><value>a</value></item>"
                + "<item><key>KubernetesCluster</key><value>demo</value></item>"
            let address = "<item><allocationId>eipalloc-1</allocationId><tagSet>\(tags)</tagSet></item>"
            let xml = "<Response><addressesSet>\(actions.count < 3 ? "" : address)</addressesSet></Response>"
            return HTTPResponse(status: 200, body: Array(xml.utf8))
        }
    }

    private let ec2 = EC2()
    private let address = ElasticIP(name: "a", tags: Tags(["Name": "a"]))

    private func newRun() -> AWSAccount {
        let environment = ["AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing"]
        let context = StoreContext(http: ec2, environment: environment, clock: TestClock())
        return AWSAccount(client: AWSClient(region: "us-east-1", context: context), cluster: "demo")
    }

    private func createVolume(_ name: String, in account: AWSAccount) async throws {
        try await account.create("volume", "CreateVolume", ["Size": 1], tags: Tags(["Name": name]))
    }

    @Test("an unanswered call is repeated with its token, which no other object or run has")
    func tokens() async throws {
        let account = newRun()
        await #expect(throws: Failure.self) { try await createVolume("a", in: account) }
        try await createVolume("a", in: account)
        try await createVolume("b", in: account)
        try await createVolume("a", in: newRun())
        let tokens = ec2.tokens
        try #require(tokens.count == 4)
        #expect(tokens[0] == tokens[1] && Set(tokens).count == 3)
    }

    @Test("an answered call is not repeated, and a first run lists nothing before it")
    func answered() async throws {
        let account = newRun()
        for _ in 1...2 { try await address.write(["tags"], over: nil, in: account) }
        #expect(ec2.actions == ["AllocateAddress"])
        #expect(ec2.tokens.isEmpty)
    }

    @Test("a rerun does not create what appears late")
    func rerun() async throws {
        let account = newRun()
        await account.doubtAbsences()
        await #expect(throws: Failure.self) { try await address.write(["tags"], over: nil, in: account) }
        #expect(ec2.actions == ["DescribeAddresses", "DescribeAddresses", "DescribeAddresses"])
    }
}
