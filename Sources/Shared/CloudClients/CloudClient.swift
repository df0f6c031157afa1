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
        let pauses = Wait(on: clock)
        while true {
            attempt += 1
            let next = try await request()
            try await WriteFence.check()
            let outcome: Result<HTTPResponse, FetchError>
            let silence = "\(next.method) \(FetchError.shown(next.url)) has not been answered yet"
            do { outcome = .success(try await Activity.watching(silence) { try await http.send(next) }) } catch let
                error as FetchError
            {
                outcome = .failure(error)
            }
            switch judge(outcome) {
            case .accept(let response): return response
            case .retry(let failure) where attempt < attempts:
                try await pauses.pause(for: Self.backoff.wait(after: attempt, using: &random), because: failure.message)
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
            do {
                let found = try await page(next)
                all += found.members
                next = found.next
            } catch var failure as Failure where failure.isCloudDenial || failure.code.hasSuffix("-not-found") {
                // Callers take those for a collection that does not exist.
                failure.code = "cloud-unavailable"
                throw failure
            }
        }
        return all
    }

    /// Asks until `outcome` has a value, with growing pauses; `nil` once the pauses add up to the limit.
    ///
    /// `reason` is worked out before each pause, so it can quote the last answer.
    package func wait<Value>(
        upTo limit: Duration,
        because reason: @autoclosure () -> String,
        startingWith first: Duration? = nil,
        for outcome: () async throws -> Value?
    ) async throws -> Value? {
        let backoff = first.map { Backoff(first: $0, longest: Self.backoff.longest) } ?? Self.backoff
        let pauses = Wait(on: clock)
        var (round, waited) = (0, Duration.zero)
        while true {
            if let value = try await outcome() { return value }
            guard waited < limit else { return nil }
            round += 1
            waited += backoff.wait(after: round)
            try await pauses.pause(for: backoff.wait(after: round), because: reason())
        }
    }

    /// Makes calls that may be repeated until their object is no longer busy, for up to ten minutes.
    @discardableResult
    package func whileBusy<Value>(_ calls: () async throws -> Value) async throws -> Value {
        var refusal = ""
        let done = try await wait(upTo: .seconds(600), because: refusal) { () -> Value? in
            do { return try await calls() } catch let failure as Failure where failure.kind == .waiting {
                refusal = failure.message
                return nil
            }
        }
        return if let done { done } else { try await calls() }
    }

    /// Starts a series of calls over when one has an unknown outcome; the series has to begin by looking at what is there.
    package func repeating(_ calls: () async throws -> Void) async throws {
        let pauses = Wait(on: clock)
        for attempt in 1..<12 {
            do { return try await calls() } catch let failure as Failure where failure.kind == .transient {
                try await pauses.pause(for: Self.backoff.wait(after: attempt), because: failure.message)
            }
        }
        try await calls()
    }

    /// Waits for up to two minutes until a listing names none of the objects that were deleted.
    package func awaitAbsence(of listing: () async throws -> [String]) async throws {
        var said = ""
        let isGone = try await wait(upTo: .seconds(120), because: said) { () -> Bool? in
            let left = try await listing()
            said = "the cloud still lists \(left.sorted().joined(separator: ", "))"
            return left.isEmpty ? true : nil
        }
        if isGone == nil { throw Failure.cloudUnavailable(said) }
    }

    /// Waits for up to ten minutes until something has happened.
    package func wait(until event: String, _ hasHappened: () async throws -> Bool) async throws {
        let happened = try await wait(upTo: .seconds(600), because: "until \(event)") {
            try await hasHappened() ? true : nil
        }
        guard happened == nil else { return }
        throw Failure.cloudRefused(
            "ten minutes were not enough until \(event)",
            hint: "look at it in the cloud, and try again"
        )
    }
}
