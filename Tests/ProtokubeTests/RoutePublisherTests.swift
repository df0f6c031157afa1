// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeBuilders
import Testing

@testable import KubeAPI
@testable import Protokube

@Suite struct RoutePublisherTests {
    /// ConfigMaps with the server's checks of versions.
    private actor Server: HTTPClient {
        var objects: [String: JSONValue] = [:]
        var writes: [String] = []
        var hasNamespace = true
        private var version = 100

        func loseNamespace() { hasNamespace = false }
        func send(_ request: HTTPRequest) throws -> HTTPResponse {
            guard hasNamespace else { return .absent }
            var object = try JSONValue(parsing: request.body)
            let name = object["metadata"]?["name"]?.string ?? ""
            let known = objects[name]?["metadata"]?["resourceVersion"]?.string
            guard known == object["metadata"]?["resourceVersion"]?.string else { return HTTPResponse(status: 409) }
            version += 1
            object["metadata"]?["resourceVersion"] = .string("\(version)")
            objects[name] = object
            writes.append(name)
            return HTTPResponse(status: 200, body: try object.encoded())
        }
    }

    private let server = Server()
    private let pods = IPv4CIDR(containing: IPv4Address(number: 0x6460_0000), prefix: 11)

    /// Publishes the nodes with these third bytes in their ranges, and returns those that machines then see.
    private func publish(_ numbers: [Int], at version: Int) async throws -> [String]? {
        let client = KubeClient(endpoint: "https://api", identity: TLSIdentity(authorities: ""), http: server)
        var nodes = Informer.Snapshot()
        nodes.version = "\(version)"
        for number in numbers {
            nodes.objects["n\(number)"] = [
                "metadata": ["name": "n\(number)"], "spec": ["podCIDR": "100.96.\(number).0/24"],
            ]
        }
        _ = try await ClusterWatches { client }.routes.publish(nodes, over: server.objects, in: pods)
        return PodRouteTable(published: await server.objects, in: pods)?.entries.map(\.node)
    }

    @Test func theMarkerComesLastAndOnlyChangesAreWritten() async throws {
        #expect(try await publish([0, 40], at: 10) == ["n0", "n40"])
        #expect(try await publish([0, 40], at: 11) == ["n0", "n40"])
        #expect(try await publish([0], at: 12) == ["n0"])
        #expect(await server.writes == ["routes-0", "routes-1", "complete", "routes-1"])
    }

    @Test func aMachineThatLagsTakesNothingBack() async throws {
        _ = try await publish([0, 1], at: 20)
        #expect(try await publish([0], at: 19) == ["n0", "n1"])
        #expect(try await publish([0], at: 21) == ["n0"])
    }

    @Test func aStampOfAnotherEtcdHoldsNothingUp() async throws {
        _ = try await publish([0, 1], at: 9000)
        #expect(try await publish([0], at: 150) == ["n0"])
    }

    @Test func withoutItsNamespaceThereIsNoTableAndNoFailure() async throws {
        await server.loseNamespace()
        #expect(try await publish([0], at: 1) == nil)
    }
}
