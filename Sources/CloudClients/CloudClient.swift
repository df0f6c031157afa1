// SPDX-License-Identifier: Apache-2.0

package import Core
package import HTTP

/// Makes calls to a cloud's API: it repeats what may be repeated, reads all pages, and waits for operations.
package struct CloudClient: Sendable {
    /// What a cloud's client makes of a response, or of its absence.
    package enum Verdict {
        case accept(HTTPResponse)
        /// The call may be made again; the failure is thrown once no attempt is left.
        case retry(Failure)
        case fail(Failure)
    }

    private static let backoff = Backoff(first: .milliseconds(250), longest: .seconds(10))

    private let http: any HTTPClient
    private let clock: any Clock<Duration>
    private let attempts: Int

    package init(http: any HTTPClient, clock: any Clock<Duration>, attempts: Int) {
        (self.http, self.clock, self.attempts) = (http, clock, attempts)
    }

    /// Sends a request, which is built anew for each attempt, since signatures and tokens expire.
    package func send(
        _ request: () async throws -> HTTPRequest,
        judging judge: (Result<HTTPResponse, FetchError>) -> Verdict
    ) async throws -> HTTPResponse {
        var attempt = 0
        var random = SystemRandomNumberGenerator()
        while true {
            attempt += 1
            let next = try await request()
            let outcome: Result<HTTPResponse, FetchError>
            do { outcome = .success(try await http.send(next)) } catch let error as FetchError {
                outcome = .failure(error)
            }
            switch judge(outcome) {
            case .accept(let response): return response
            case .retry where attempt < attempts:
                try await clock.sleep(for: Self.backoff.wait(after: attempt, using: &random))
            case .retry(let failure), .fail(let failure): throw failure
            }
        }
    }

    /// The members of all pages of a listing; `page` gets the token of the one before, and returns an empty one at the end.
    package func list<Member>(
        _ page: (_ token: String?) async throws -> (members: [Member], next: String)
    ) async throws -> [Member] {
        var (all, next) = try await page(nil)
        while !next.isEmpty {
            let found = try await page(next)
            all += found.members
            next = found.next
        }
        return all
    }

    /// Asks until `outcome` has a value, with growing pauses; `nil` once the pauses add up to the limit.
    package func wait<Value>(upTo limit: Duration, for outcome: () async throws -> Value?) async throws -> Value? {
        var round = 0
        var waited = Duration.zero
        while true {
            if let value = try await outcome() { return value }
            guard waited < limit else { return nil }
            round += 1
            waited += Self.backoff.wait(after: round)
            try await clock.sleep(for: Self.backoff.wait(after: round))
        }
    }

    /// Makes calls that may be repeated until their object is no longer busy, for up to ten minutes.
    @discardableResult
    package func whileBusy<Value>(_ calls: () async throws -> Value) async throws -> Value {
        let done = try await wait(upTo: .seconds(600)) { () -> Value? in
            do { return try await calls() } catch let failure as Failure where failure.kind == .waiting { return nil }
        }
        return if let done { done } else { try await calls() }
    }

    /// Starts a series of calls over when one has an unknown outcome; the series has to begin by looking at what is there.
    package func repeating(_ calls: () async throws -> Void) async throws {
        for attempt in 1..<12 {
            do { return try await calls() } catch let failure as Failure where failure.kind == .transient {
                try await clock.sleep(for: Self.backoff.wait(after: attempt))
            }
        }
        try await calls()
    }

    /// Waits for up to ten minutes until something has happened.
    package func wait(until event: String, _ hasHappened: () async throws -> Bool) async throws {
        guard try await wait(upTo: .seconds(600), for: { try await hasHappened() ? true : nil }) == nil else { return }
        throw Failure.cloudRefused(
            "ten minutes were not enough until \(event)",
            hint: "look at it in the cloud, and try again"
        )
    }
}
