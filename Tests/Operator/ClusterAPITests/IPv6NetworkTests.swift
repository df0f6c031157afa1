// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import ClusterAPI

struct IPv6NetworkTests {
    @Test("only the shortest spelling of a network is taken") func spellings() {
        for text in [
            "::/0", "::1/128", "2001:db8::/32", "1:0:0:2::/64", "1::2:0:0:3:4/128", "1:0:2:3:4:5:6:7/128",
            "::ffff:0:0/96", "::1:0/112",
        ] {
            #expect(IPv6Network.isCanonical(text), "\(text)")
        }
        for text in [
            "::", "::/129", "::1/127", "2001:DB8::/32", "2001:0db8::/32", "1:0::/32", "x:y::/0", "1.0.0.0/8",
            "::ffff:0.0.0.0/96",
        ] {
            #expect(!IPv6Network.isCanonical(text), "\(text)")
        }
    }
}
