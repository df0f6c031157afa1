// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import FoundationEssentials
import HTTP
import KubeAPI
import Platform
import Synchronization
import Testing

@testable import AWSMachine
@testable import Protokube

@Suite struct TerminationHandlerTests {
    private static let worker = "i-0000000000000000a"
    private static let stopped = "i-0000000000000000b"
    private static let stranger = "i-0000000000000000c"

    /// A queue that hands out its messages once, one at a time, and notes all that is done.
    private final class Account: NoticeSource {
        private let messages: Mutex<[QueuedMessage]>
        private let notes = Mutex<[String]>([])

        init(_ bodies: [String]) {
            let sent = Date(timeIntervalSince1970: 0)
            messages = Mutex(bodies.enumerated().map { QueuedMessage(body: $1, receipt: "\($0)", sent: sent) })
        }

        var done: [String] { notes.withLock { $0 } }
        func note(_ action: String) { notes.withLock { $0.append(action) } }

        func receive(briefly: Bool) -> [QueuedMessage] {
            messages.withLock { (queue: inout [QueuedMessage]) -> [QueuedMessage] in
                queue.isEmpty ? [] : [queue.removeFirst()]
            }
        }

        func delete(_ message: QueuedMessage) { note("delete \(message.receipt)") }
        func release(_ machine: NoticedMachine) { note("release \(machine.id)") }

        func notice(in message: QueuedMessage) -> TerminationNotice? {
            QueuedEvent(parsing: message.body).map { $0.notice(for: machines(among: $0.instances)) }
        }

        private func machines(among instances: [String]) -> [NoticedMachine] {
            instances.filter { $0 != TerminationHandlerTests.stranger }.map { id in
                let isRunning = id == TerminationHandlerTests.worker
                return NoticedMachine(id: id, autoscalingGroup: "nodes.a", hook: "ours", isRunning: isRunning)
            }
        }
    }

    private static func lifecycle(_ instance: String, hook: String = "ours") -> String {
        event(.lifecycle, #""EC2InstanceId": "\#(instance)", "LifecycleHookName": "\#(hook)""#)
    }

    private static func event(_ cause: QueuedEvent.Cause, _ detail: String) -> String {
        #"{"detail-type": "\#(cause.rawValue)", "detail": {\#(detail)}}"#
    }

    /// What is done about some messages, followed by the code of the failure.
    private func handle(
        _ bodies: [String],
        age: Double = 0,
        notingCordons: Bool = false,
        notingDeadlines: Bool = false,
        cordonsOnAdvice: Bool = false,
        drain: @escaping @Sendable () throws -> String? = { nil }
    ) async -> [String] {
        let account = Account(bodies)
        let handler = TerminationHandler(
            source: account,
            cordon: { node, _ in if notingCordons { account.note("cordon \(node)") } },
            drain: { machine, _, deadline in
                account.note("drain \(machine.id)")
                if notingDeadlines { account.note("by \(Int(deadline.timeIntervalSince1970))") }
                return try drain()
            },
            uncordon: { node, _ in account.note("uncordon \(node)") },
            now: { Date(timeIntervalSince1970: age) },
            log: { _ in },
            cordonsOnAdvice: cordonsOnAdvice
        )
        do { try await handler.run() } catch { account.note((error as? Failure)?.code ?? "\(error)") }
        return account.done
    }

    @Test("a machine passes its hook once it is drained, and only then does the message go") func drained() async {
        let (id, message) = (Self.worker, Self.lifecycle(Self.worker))
        #expect(await handle([message]) == ["drain \(id)", "release \(id)", "delete 0"])
        #expect(await handle([message], drain: { "a budget" }) == ["drain \(id)"])
    }

    @Test func aSpotNoticeGivesItsDrainTwoMinutes() async {
        let spot = Self.event(.spotInterruption, #""instance-id": "\#(Self.worker)""#)
        #expect(await handle([spot], age: 30, notingDeadlines: true).contains("by 120"))
        let hook = await handle([Self.lifecycle(Self.worker)], notingDeadlines: true)
        #expect(hook.contains("by \(Int(TerminationHandler.patience))"))
    }

    @Test("all machines that go are cordoned before any is drained, and each is drained once") func together() async {
        let (first, second) = (Self.worker, Self.stopped)
        let messages = [Self.lifecycle(first), Self.lifecycle(second), Self.lifecycle(second)]
        let cordons = ["cordon \(first)", "cordon \(second)", "cordon \(second)"]
        let drains = [
            "drain \(first)", "release \(first)", "delete 0", "drain \(second)", "release \(second)", "delete 2",
        ]
        #expect(await handle(messages, notingCordons: true) == cordons + drains)
    }

    @Test("a machine is put back if it runs again, whichever event comes last") func restarted() async {
        for state in ["running", "stopping"] {
            let back = Self.event(.stateChange, #""instance-id": "\#(Self.worker)", "state": "\#(state)""#)
            #expect(await handle([back]) == ["uncordon \(Self.worker)", "delete 0"])
            let down = Self.event(.stateChange, #""instance-id": "\#(Self.stopped)", "state": "\#(state)""#)
            #expect(await handle([down]) == ["drain \(Self.stopped)", "delete 0"])
        }
    }

    @Test("a warning drains a machine, which has no hook to pass") func warnings() async {
        let id = Self.worker
        let entities = #"[{"entityValue": "vol-1"}, {"entityValue": "\#(Self.stranger)"}, {"entityValue": "\#(id)"}]"#
        let messages = [
            Self.event(.spotInterruption, #""instance-id": "\#(id)""#),
            Self.event(.rebalance, #""instance-id": "\#(id)""#),
            Self.event(.scheduledChange, #""affectedEntities": \#(entities)"#),
        ]
        for message in messages { #expect(await handle([message]) == ["drain \(id)", "delete 0"]) }
    }

    @Test("where recommendations are only monitored, they cordon and do not drain") func monitored() async {
        let message = Self.event(.rebalance, #""instance-id": "\#(Self.worker)""#)
        #expect(
            await handle([message], notingCordons: true, cordonsOnAdvice: true) == [
                "cordon \(Self.worker)", "delete 0",
            ]
        )
    }

    @Test("the end of maintenance puts a machine back, instead of draining it again") func cleared() async {
        let (id, other) = (Self.worker, Self.stopped)
        let all = #""statusCode": "closed", "affectedEntities": [{"entityValue": "\#(id)"}]"#
        #expect(await handle([Self.event(.scheduledChange, all)]) == ["uncordon \(id)", "delete 0"])
        let one =
            #""affectedEntities": [{"entityValue": "\#(id)", "status": "RESOLVED"}, {"entityValue": "\#(other)"}]"#
        let done = await handle([Self.event(.scheduledChange, one)])
        #expect(done == ["uncordon \(id)", "drain \(other)", "delete 0"])
    }

    @Test("nobody waits for the pods of a machine that has stopped") func stoppedMachine() async {
        let id = Self.stopped
        #expect(await handle([Self.lifecycle(id)], drain: { "a pod" }) == ["drain \(id)", "release \(id)", "delete 0"])
    }

    @Test("what is malformed, too large or somebody else's is only deleted") func ignored() async {
        let messages = [
            "", "[]", "{", Self.lifecycle("../../secrets"), Self.lifecycle(Self.stranger),
            Self.lifecycle(Self.worker, hook: "theirs"),
            Self.lifecycle(Self.worker) + String(repeating: " ", count: 70_000),
        ]
        for message in messages { #expect(await handle([message]) == ["delete 0"], "\(message.prefix(200))") }
    }

    @Test("a failure is reported, holds up no other message, and is not tried for ever") func failures() async {
        let (id, message) = (Self.worker, Self.lifecycle(Self.worker))
        let failing: @Sendable () throws -> String? = { throw Failure(.transient, code: "down", "no answer") }
        #expect(await handle([message, "junk"], drain: failing) == ["delete 1", "drain \(id)", "down"])
        let givenUp = ["drain \(id)", "release \(id)", "delete 0", "termination-not-drained"]
        #expect(await handle([message], age: TerminationHandler.patience, drain: failing) == givenUp)
        #expect(await handle([message], age: TerminationHandler.patience, drain: { "a budget" }) == givenUp)
    }

    /// An API server with the ready node `a`, which has one pod.
    private final class Server: HTTPClient {
        private let writes = Mutex<[String]>([])

        var written: [String] { writes.withLock { $0 } }

        func send(_ request: HTTPRequest) -> HTTPResponse {
            if request.method != "GET" { writes.withLock { $0.append("\(request.method) \(request.url)") } }
            let pods = #"{"items": [{"metadata": {"name": "web", "namespace": "default"}}]}"#
            let node = #"{"metadata": {}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}"#
            let cordoned = #"{"metadata": {"annotations": {"kopslite.io/cordoned-for-event": "a test"}}}"#
            let object = request.url.hasSuffix("/nodes/cordoned") ? cordoned : node
            let isObject = request.url.contains("/nodes/")
            let body = request.url.contains("fieldSelector") ? pods : isObject ? object : #"{"items": []}"#
            return request.url.hasSuffix("/nodes/gone") ? .absent : HTTPResponse(status: 200, body: Array(body.utf8))
        }
    }

    @Test("a node is cordoned before its pods are evicted") func cordon() async throws {
        let server = Server()
        let identity = TLSIdentity(authorities: "", certificate: "", privateKey: "")
        let client = KubeClient(endpoint: "https://api", identity: identity, http: server)
        #expect(try await client.drain(for: "a test").advance(["gone"]) == .done(warnings: []))
        #expect(try await client.drain(for: "a test").advance(["a"]) == .blocked("pod default/web on a is terminating"))
        let eviction = "POST https://api/api/v1/namespaces/default/pods/web/eviction"
        #expect(server.written == ["PATCH https://api/api/v1/nodes/a", eviction])
    }

    @Test("only the cordon for the same cause is undone") func uncordon() async throws {
        let server = Server()
        let identity = TLSIdentity(authorities: "", certificate: "", privateKey: "")
        let client = KubeClient(endpoint: "https://api", identity: identity, http: server)
        try await client.drain(for: "another").takeBack("cordoned")
        for node in ["gone", "a", "cordoned"] { try await client.drain(for: "a test").takeBack(node) }
        #expect(server.written == ["PATCH https://api/api/v1/nodes/cordoned"])
    }
}
