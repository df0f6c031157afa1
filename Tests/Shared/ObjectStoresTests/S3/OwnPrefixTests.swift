// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ObjectStores
import Testing

@testable import StateStore

/// What instances write under their user IDs, everybody else finds under the keys of the layout.
@Suite struct OwnPrefixTests {
    private static let worker = "i-0123456789abcdef0"
    private static let other = "i-0123456789abcdef1"
    private let layout = ClusterLayout(clusterName: "a.example.com")
    private let bucket = MemoryStore()

    /// The worker's store, with its role's policy as IAM applies it.
    private func machine(role: String = "AROA1") -> OwnPrefixStore {
        let userID = "\(role):\(Self.worker)"
        let access = StoreAccess(ofAutoscaled: .node, in: layout, userID: userID)
        return OwnPrefixStore(MergedPrefixStore(RestrictedStore(bucket, to: access))) { userID }
    }

    private func controlPlane() -> MergedPrefixStore {
        MergedPrefixStore(
            RestrictedStore(bucket, to: StoreAccess(ofAutoscaled: .controlPlane, in: layout, userID: "*"))
        )
    }

    private func objects(of instance: String) throws -> [StoreKey] {
        try [layout.admission(of: instance), layout.drift(on: instance), layout.status(of: "nodeup", on: instance)]
    }

    @Test func aWorkerWritesNothingButItsOwnObjects() async throws {
        let access = StoreAccess(ofAutoscaled: .node, in: layout, userID: "AROA1:\(Self.worker)")
        for key in try objects(of: Self.other) + [layout.status(of: "protokube", on: Self.worker)] {
            await #expect(throws: StoreError.self) { try await machine().write([1], to: key, when: .always) }
            #expect(!access.allows(.write, key))
        }
        #expect(try await bucket.list(layout.root()).isEmpty)
    }

    @Test func readersFindThemWithOrWithoutListing() async throws {
        let (own, plain) = (try objects(of: Self.worker), try layout.status(of: "nodeup", on: Self.other))
        for key in own { try await machine().write([1], to: key, when: .always) }
        try await bucket.write([1], to: plain, when: .always)
        for key in own + [plain] { #expect(try await MergedPrefixStore(bucket).read(key)?.bytes == [1]) }
        let reader = MergedPrefixStore(bucket)
        #expect(try await reader.list(layout.root()) == own + [plain])
        #expect(try await reader.list(layout.statuses(on: Self.worker)) == Array(own.dropFirst()))
        #expect(try await reader.read(layout.drift(on: Self.other)) == nil)
    }

    @Test func theControlPlaneAnswersWhereTheWorkerLooks() async throws {
        let (key, server) = (try layout.admission(of: Self.worker), controlPlane())
        try await machine().write([1], to: key, when: .always)
        #expect(try await server.list(layout.admissions()) == [key])
        try await server.write([2], to: key, when: .always)
        #expect(try await machine().read(key)?.bytes == [2])
    }

    @Test(arguments: [["AROA1", "AROA2"], ["AROA2", "AROA1"]])
    func afterAChangeOfRoleTheNewestCountsAndAllAreRemoved(roles: [String]) async throws {
        let key = try layout.status(of: "nodeup", on: Self.worker)
        var newest: [UInt8] = []
        for (index, role) in roles.enumerated() {
            newest = ObjectAuthenticator(ReaderKey(reader: .node), stamp: index + 1)
                .adding(to: Array(#"{"a" : 1}"#.utf8), at: key)
            try await machine(role: role).write(newest, to: key, when: .always)
        }
        #expect(try await MergedPrefixStore(bucket).read(key)?.bytes == newest)
        try await controlPlane().remove(key, when: .always)
        #expect(try await bucket.list(layout.root()).isEmpty)
    }
}
