// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeTesting
import Synchronization
import Testing

@testable import KubeAPI

@Suite struct InformerTests {
    /// Answers each request with the next of some bodies, which a watch receives in pieces of any size.
    private final class Server: HTTPClient {
        let urls = Mutex<[String]>([])
        private let script: Mutex<[(status: Int, body: String)]>
        private let piece: Int
        let exhausted = AsyncStream.makeStream(of: Void.self)

        init(_ script: [(Int, String)], piece: Int) {
            self.script = Mutex(script)
            self.piece = piece
        }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            urls.withLock { $0.append(request.url) }
            guard let next = script.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) else {
                exhausted.continuation.yield()
                for await _ in AsyncStream<Void>(bufferingPolicy: .unbounded, { _ in }) {}
                throw CancellationError()
            }
            guard next.status > 0 else { throw FetchError(.transient, code: "connection-refused", "refused") }
            return HTTPResponse(status: next.status, body: Array(next.body.utf8))
        }

        func stream(
            _ request: HTTPRequest,
            keepAlive: Duration,
            to receive: @escaping @Sendable ([UInt8]) -> Void
        ) async throws -> HTTPResponse {
            let response = try await send(request)
            guard response.status == 200 else { return response }
            receive([])
            for start in stride(from: 0, to: response.body.count, by: piece) {
                receive(Array(response.body[start...].prefix(piece)))
            }
            return HTTPResponse(status: 200)
        }
    }

    private struct Outcome {
        var snapshot: Informer.Snapshot?
        var changes: Int
        /// Each is `list`, or the version from which a watch was asked for.
        var requests: [String]
        var pauses: [Duration]
    }

    private static func node(_ name: String, _ version: Int, range: String = "a", beat: Int = 0) -> String {
        #"{"metadata":{"name":"\#(name)","resourceVersion":"\#(version)"},"spec":{"podCIDR":"\#(range)"},"status":{"beat":\#(beat)}}"#
    }
    private static func list(_ version: Int, _ nodes: String..., more: String = "") -> (Int, String) {
        (
            200,
            #"{"metadata":{"resourceVersion":"\#(version)","continue":"\#(more)"},"items":[\#(nodes.joined(separator: ","))]}"#
        )
    }
    private static func event(_ type: String, _ object: String) -> String {
        #"{"type":"\#(type)","object":\#(object)}"# + "\n"
    }

    private func run(_ script: [(Int, String)], piece: Int = 4096) async -> Outcome {
        let (server, clock, changes) = (Server(script, piece: piece), SimulatedClock(), Counter())
        let client = KubeClient(endpoint: "https://api", identity: TLSIdentity(authorities: ""), http: server)
        let informer = Informer("/api/v1/nodes", fields: ["spec": ["podCIDR": .all]]) { client }
        let backoff = Backoff(first: .seconds(1), longest: .seconds(16))
        async let _ = informer.run(on: clock, backoff: backoff) { changes.value.withLock { $0 += 1 } }
        for await _ in server.exhausted.stream { break }
        let requests = server.urls.withLock { $0 }.map { url in
            url.split(separator: "&").first { $0.hasPrefix("resourceVersion=") }.map { String($0.dropFirst(16)) }
                ?? "list"
        }
        return Outcome(
            snapshot: informer.last,
            changes: changes.value.withLock { $0 },
            requests: requests,
            pauses: clock.sleeps
        )
    }

    private final class Counter: Sendable { let value = Mutex(0) }

    @Test(arguments: [1, 7, 4096]) func oneListAndAWatchKeepTheChosenFields(piece: Int) async throws {
        let events =
            Self.event("MODIFIED", Self.node("a", 6, beat: 1)) + Self.event("ADDED", Self.node("c", 7, range: "c"))
            + Self.event("DELETED", Self.node("b", 8))
            + Self.event("BOOKMARK", #"{"metadata":{"resourceVersion":"20"}}"#)
        let script = [Self.list(5, Self.node("a", 1), more: "next"), Self.list(5, Self.node("b", 2)), (200, events)]
        let outcome = await run(script, piece: piece)
        #expect(outcome.requests == ["list", "list", "5", "20"])
        #expect(outcome.snapshot?.objects.keys.sorted() == ["a", "c"])
        let kept: JSONValue = ["metadata": ["name": "a", "resourceVersion": "6"], "spec": ["podCIDR": "a"]]
        #expect(outcome.snapshot?.objects["a"] == kept)
        #expect(outcome.changes == 3, "a heartbeat and a bookmark are no changes")
    }

    @Test(arguments: [
        (200, InformerTests.event("ERROR", #"{"kind":"Status","code":410,"reason":"Expired"}"#)), (410, "{}"),
        (200, "<html>\n" + InformerTests.event("ADDED", InformerTests.node("x", 99))),
    ])
    func aGapIsClosedByAnotherList(status: Int, body: String) async {
        let outcome = await run([Self.list(5, Self.node("a", 1)), (status, body), Self.list(9, Self.node("b", 8))])
        #expect(outcome.requests == ["list", "5", "list", "9"])
        #expect(outcome.snapshot?.objects.keys.sorted() == ["b"])
    }

    @Test func aLineThatBreaksOffIsAskedForAgain() async {
        let half = String(Self.event("ADDED", Self.node("b", 6)).prefix(60))
        #expect(await run([Self.list(5), (200, half)]).requests == ["list", "5", "5"])
    }

    @Test func anOutageKeepsTheCopyAndSpreadsTheClients() async {
        let script = [Self.list(5, Self.node("a", 1))] + Array(repeating: (0, ""), count: 8)
        let (first, second) = await (run(script), run(script))
        #expect(first.requests == ["list"] + Array(repeating: "5", count: 9))
        #expect(first.snapshot?.objects.count == 1)
        #expect(first.pauses.suffix(3).allSatisfy { $0 >= .seconds(8) && $0 <= .seconds(16) })
        #expect(first.pauses != second.pauses)
    }
}
