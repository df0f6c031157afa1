// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import Testing

@testable import KopsLite

struct DurationTests {
    @Test(arguments: [
        ("2d", "48h"), ("1d12h", "36h"), ("1.5d", "36h"), ("0.1d", "2h24m"), ("1d90s", "24h1m30s"), ("0d", "0s"),
        ("-1d", "-24h"), ("1d5ms", "24h5000us"), ("106751d", "2562024h"),
    ])
    func daysAreHandedOnAsHours(text: String, handed: String) {
        #expect(GoText.withoutDays(text) == handed)
        #expect(GoText.isDuration(.string(handed)) && !GoText.isDuration(.string(text)))
    }

    @Test(arguments: ["48h0m0s", "90m", "1.50h", "+5s", "0", "", "d", "2days", "1d1", "disabled", "106752d"])
    func anyOtherTextStays(_ text: String) { #expect(GoText.withoutDays(text) == text) }

    @Test(arguments: [("2d", 172_800), ("1d12h", 129_600), ("1.5m", 90), ("1073741823h", 3_865_470_562_800)])
    func flagsTakeWhatSpecsTake(text: String, seconds: Int) {
        #expect(DurationArgument(argument: text)?.duration == .seconds(seconds))
    }

    @Test(arguments: ["1w", "2 d", "1e3s", "1..5h", "106752d", "9999999999h", String(repeating: "9", count: 400) + "s"])
    func badAndHugeValuesAreRefused(_ text: String) {
        #expect(DurationArgument(argument: text) == nil)
        #expect(!GoText.isDuration(.string(GoText.withoutDays(text))))
    }
}
