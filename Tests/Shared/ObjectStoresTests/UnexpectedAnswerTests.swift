// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP
import NodeTesting
import StateStore
import Synchronization
import Testing

@testable import ObjectStores

/// What a gateway says in a store's place is neither absence, nor damage, nor success.
@Suite struct UnexpectedAnswerTests {
    private static let buckets = ["s3://bucket?region=eu-west-1", "gs://bucket"]
    private static let page = "<!DOCTYPE html><html><body>We will be back soon.</body></html>"

    private func store(_ url: String, _ http: ScriptedHTTP) throws -> any StateStore {
        let variables = MotoServer.anybody.merging(["CLOUDSDK_AUTH_ACCESS_TOKEN": "t"]) { $1 }
        let context = StoreContext(http: http, environment: variables, clock: SimulatedClock())
        if url.hasPrefix("https:") { return try HTTPSStore(url: url, context: context) }
        return url.hasPrefix("s3:") ? try S3Store(url: url, context: context) : try GCSStore(url: url, context: context)
    }

    private static func answer(_ status: Int, _ body: String, _ headers: (String, String)...) -> HTTPResponse {
        HTTPResponse(status: status, headers: headers, body: Array(body.utf8))
    }

    @Test(
        arguments: buckets,
        [answer(200, page, ("etag", "\"1\"")), answer(200, ""), answer(200, "{}"), answer(404, page)]
    )
    func inABucket(_ url: String, _ answer: HTTPResponse) async throws {
        let (store, key) = (try store(url, ScriptedHTTP { _ in answer }), try StoreKey("a"))
        let errors = await [
            #expect(throws: StoreError.self) { try await store.read(key) },
            #expect(throws: StoreError.self) { try await store.list(key) },
            #expect(throws: StoreError.self) { try await store.write([1], to: key, when: .always) },
            #expect(throws: StoreError.self) { try await store.remove(key, when: .always) },
        ]
        #expect(errors.allSatisfy { $0?.code == "store-unreadable" })
    }

    @Test func onAWebServer() async throws {
        let store = try store("https://host", ScriptedHTTP { _ in Self.answer(200, Self.page, ("etag", "\"1\"")) })
        let error = await #expect(throws: StoreError.self) { try await store.read(StoreKey("a")) }
        #expect(error?.code == "store-unreadable")
    }

    @Test func aListingThatIsCutIsAnError() async throws {
        let cut = Self.answer(200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>")
        let store = try store(Self.buckets[0], ScriptedHTTP { _ in cut })
        await #expect(throws: StoreError.self) { try await store.list(StoreKey("a")) }
    }

    /// Otherwise a worker could make the store unreachable with its report.
    @Test func aPageThatWasStoredIsAnObject() async throws {
        let stored = Self.answer(200, Self.page, ("etag", "\"1\""), ("x-amz-request-id", "1"))
        #expect(try await store(Self.buckets[0], ScriptedHTTP { _ in stored }).read(StoreKey("a")) != nil)
    }

    @Test(arguments: buckets, [429, 500]) func equalBytesAreOnesOwnOnlyAfterALostAnswer(
        _ url: String,
        _ first: Int
    ) async throws {
        let isFirst = Mutex(true)
        let http = ScriptedHTTP { request in
            if request.method == "GET" { return Self.answer(200, "a", ("etag", "1"), ("x-goog-generation", "1")) }
            return Self.answer(isFirst.withLock { exchange(&$0, with: false) } ? first : 412, "")
        }
        let version = try? await store(url, http).write(Array("a".utf8), to: StoreKey("a"), when: .absent)
        #expect((version != nil) == (first == 500))
    }
}
