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

    private struct Keys: AuthenticationKeys {
        let authenticator = ObjectAuthenticator(ReaderKey(reader: .controlPlane))
        func authentication(toRead kind: ProtectedObject, of cluster: String) -> Authentication? {
            Authentication(by: [authenticator])
        }
        func authenticator(
            toWrite kind: ProtectedObject,
            of cluster: String,
            in store: any StateStore
        ) -> ObjectAuthenticator? { authenticator }
    }

    @Test func stampsRiseWhateverTheWritersClocksSay() async throws {
        let (base, keys, place) = (MemoryStore(), Keys(), try StoreKey("a/etcd/main/lease.json"))
        let original = Array(#"{"a" : 1}"#.utf8)
        var stamps: [Int] = []
        for time in [5000, 10, 10, 9000, 0] {
            let store = AuthenticatedStore(base, keys: keys, witness: StoreWitness { time })
            let found = try await store.read(place)
            try await store.write(original, to: place, when: found.map { .version($0.version) } ?? .absent)
            let written = try #require(await store.read(place))
            #expect(written.bytes == original && store.witness.stamps == [place: written.stamp])
            stamps.append(written.stamp)
        }
        #expect(stamps == [5000, 5001, 5002, 9000, 9001])
    }

    @Test(arguments: ["", "@", "1@2@3", "@-5", "@9223372036854775807", "x@y"])
    func aStampOutOfBoundsIsNone(text: String) async throws {
        let (base, place) = (MemoryStore(), try StoreKey("a/status/nodes-1/nodeup.json"))
        let code = Array(repeating: "A", count: 43).joined() + "="
        try await base.write(
            Array(#"{"mac" : "\#(code)","after" : "\#(text)","a" : 1}"#.utf8),
            to: place,
            when: .absent
        )
        struct None: AuthenticationKeys {
            func authentication(toRead kind: ProtectedObject, of cluster: String) -> Authentication? { nil }
            func authenticator(
                toWrite kind: ProtectedObject,
                of cluster: String,
                in store: any StateStore
            ) -> ObjectAuthenticator? { nil }
        }
        let object = try await AuthenticatedStore(base, keys: None()).read(place)
        #expect(object?.stamp == 0 && object?.bytes == Array(#"{"a" : 1}"#.utf8))
    }
}
