// SPDX-License-Identifier: Apache-2.0
import StateStore
import Testing

@Suite struct AuthenticatorTests {
    @Test func onlyTheSameBytesAtTheSamePlaceWithTheSameKeyAreAccepted() throws {
        let authenticator = ObjectAuthenticator(ReaderKey(reader: .admin))
        let (place, original) = (try StoreKey("a/spec/cluster.json"), Array(#"{"a" : 1}"#.utf8))
        let written = authenticator.adding(to: original, at: place)
        #expect(authenticator.accepts(written, at: place))
        #expect(ObjectAuthenticator.removingCode(from: written) == original)
        #expect(!authenticator.accepts(original, at: place))
        #expect(!authenticator.accepts(written, at: try StoreKey("b/spec/cluster.json")))
        #expect(!ObjectAuthenticator(ReaderKey(reader: .admin)).accepts(written, at: place))
        for index in written.indices {
            #expect(!authenticator.accepts(Array(written[..<index]), at: place))
            for bit in 0..<8 {
                var altered = written
                altered[index] ^= 1 << bit
                #expect(!authenticator.accepts(altered, at: place))
            }
        }
    }
}
