// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import KubeAPI
import TestSupport
import Testing

@testable import CommandTesting
@testable import Nodeup

/// A machine's conditions on a real API server.
@Suite(.tier(.addons))
struct RealConditionTests {
    private static let path = "/api/v1/nodes/a"
    private static let node: JSONValue = [
        "metadata": ["name": "a"], "status": ["conditions": [["type": "Ready", "status": "True"]]],
    ]

    @Test func onlyChangesAreWritten() async throws {
        try await RealAPIServer.run { server in
            let client = server.client
            var (writer, clients) = (ConditionWriter(of: "a"), 0)
            func keep(_ problem: String?, at seconds: Int) async throws -> [String] {
                let (conditions, date) = (
                    [NodeCondition("Bad", problem, else: "Good", "fine")], Date() + Double(seconds)
                )
                try await writer.keep(conditions, at: date, elapsed: .seconds(seconds)) {
                    clients += 1
                    return client
                }
                let found = try await client.get(Self.path)?["status"]?["conditions"]?.array ?? []
                return found.map { "\($0["type"]?.string ?? "")=\($0["status"]?.string ?? "")" }.sorted()
            }
            await #expect(throws: KubeError.self) { try await keep(nil, at: 0) }
            try await client.create(Self.node, in: "/api/v1/nodes")
            #expect(try await keep(nil, at: 10) == ["Bad=False", "Ready=True"])

            let written = try await client.get(Self.path)
            for seconds in stride(from: 20, through: 610, by: 10) { _ = try await keep(nil, at: seconds) }
            #expect(try await client.get(Self.path) == written)
            #expect(clients == 3)

            #expect(try await keep("it is \"bad\"", at: 620) == ["Bad=True", "Ready=True"])
            #expect(try await keep(nil, at: 630) == ["Bad=False", "Ready=True"])
            let events = try await client.list("/api/v1/events?fieldSelector=involvedObject.uid%3Da")
            #expect(events.compactMap { $0["reason"]?.string }.sorted() == ["Bad", "Good"])

            try await client.delete(Self.path)
            try await client.create(Self.node, in: "/api/v1/nodes")
            #expect(try await keep(nil, at: 1230) == ["Bad=False", "Ready=True"])

            try await client.delete(Self.path)
            writer.note(kubeletStart: .seconds(1235), elapsed: .seconds(1240))
            await #expect(throws: KubeError.self) { try await keep(nil, at: 1240) }
            try await client.create(Self.node, in: "/api/v1/nodes")
            #expect(try await keep(nil, at: 1250) == ["Bad=False", "Ready=True"])
        }
    }
}
