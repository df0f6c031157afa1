// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import CommandTesting

struct BackoffTests {
    @Test("only failures that may pass are retried, and no more often than allowed") func retries() async {
        let backoff = Backoff(first: .seconds(1), longest: .seconds(2))
        for (kind, expected) in [(Failure.Class.permanent, [false]), (.waiting, [false, true, true])] {
            var seen: [Bool] = []
            let result: Int? = try? await backoff.retry(attempts: 3, on: TestClock()) { isRetry -> Int in
                seen.append(isRetry)
                throw Failure(kind, code: "test", "no")
            }
            #expect(result == nil && seen == expected)
        }
    }
}
