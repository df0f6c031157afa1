// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

struct IPv6SliceTests {
    @Test("the number is hexadecimal, as in kops") func parsing() {
        #expect(IPv6Slice("/64#1a")?.number == 26)
        for text in ["/64#", "/64#100", "/64#+1", "/60#1", "2001:db8::/64"] { #expect(IPv6Slice(text) == nil) }
    }

    @Test("a slice is placed in its block, however short that is written") func networks() {
        let slice = IPv6Slice(number: 26)
        #expect(slice.network(in: "2001:db8:1:a00::/56") == "2001:db8:1:a1a::/64")
        #expect(slice.network(in: "2001:db8::/56") == "2001:db8:0:1a::/64")
        #expect(IPv6Slice(of: "2001:db8:1:a1a::/64") == slice)
        #expect(IPv6Slice(of: "2001:db8:1::/64").number == 0)
    }
}
