// SPDX-License-Identifier: Apache-2.0
import Foundation
import NodeTesting
import StateStore
import Testing

@testable import ObjectStores

/// Ceph's radosgw, which wants an ETag without quotes as Spaces does; `make soak` starts it.
@Suite(.enabled(if: ProcessInfo.processInfo.environment["REAL_CEPH"] != nil, "on request: make soak-servers"))
struct RealCephTests {
    @Test(arguments: ["s3", "do"]) func itKeepsTheLawsOfStores(scheme: String) async throws {
        for law in StoreContract.Law.allCases {
            try await StoreContract(openStore("\(scheme)://state/\(scheme)/\(law.rawValue)")).check(law)
        }
    }

    @Test func whatWorkersWriteIsInTheSecondBucket() async throws {
        let store = try openStore("do://state/split")
        let keys = try ["c/etcd/main/backups/a", "c/head", "c/join/node/a.json", "c/status/a/nodeup.json"].map {
            try StoreKey($0)
        }
        for key in keys { try await store.write([1], to: key, when: .absent) }
        let second = try openStore("s3://state-reports/split")
        #expect(try await second.list(StoreKey("c")) == Array(keys.suffix(2)))
        try await second.write([2], to: StoreKey("c/forged"), when: .absent)
        #expect(try await store.list(StoreKey("c")) == keys)
    }
}
