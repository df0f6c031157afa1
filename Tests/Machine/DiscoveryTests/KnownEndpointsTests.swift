// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import NodeTesting
import StateStore
import Testing

@testable import Discovery

/// Signs the records of a test.
struct Signer {
    static let start = Date(timeIntervalSince1970: 1_800_000_000)
    let key = ReaderKey(reader: .controlPlane)

    var keys: [Data] { get throws { [try key.endpointKey] } }

    func record(_ machine: String, _ host: Int, at second: Int, port: Int = 443) throws -> EndpointRecord {
        try key.signing(
            EndpointRecord(address: "10.0.0.\(host)", port: port, updated: Self.start + TimeInterval(second)),
            of: machine
        )
    }
}

struct KnownEndpointsTests {
    private let signer = Signer()
    private let stranger = Signer()
    private let now = Signer.start + 200

    @Test(
        "gossip in any order, repeated and among forgeries, ends with each machine's last word",
        arguments: Seeded.seeds(200, sample: 10)
    )
    func lastWord(seed: UInt64) throws {
        var random = Seeded(seed)
        var (sent, truth) = ([(String, EndpointRecord)](), [String: String]())
        for second in 1...20 {
            let (machine, leaves) = ("m\(random.next() % 4)", random.next() % 4 == 0)
            let record = try signer.record(machine, second, at: second, port: leaves ? 0 : 443)
            truth[machine] = leaves ? nil : record.address
            var altered = record
            (altered.address, altered.updated) = ("192.0.2.1", now)
            sent += [
                (machine, record), (machine, record), (machine, altered), ("other", record),
                (machine, try stranger.record(machine, 99, at: 100)),
            ]
        }
        var known = KnownEndpoints()
        for (machine, record) in sent.shuffled(using: &random) {
            known.take(gossiped: record, of: machine, keys: try signer.keys, now: now)
        }
        #expect(known.records.mapValues(\.address) == truth, "\(random)")
    }

    @Test func gossipCannotBringBackWhatTheStoreHasDropped() throws {
        let (a, b, keys) = (try signer.record("a", 1, at: 1), try signer.record("b", 2, at: 2), try signer.keys)
        var known = KnownEndpoints()
        known.take(stored: ["a": a, "b": b], keys: keys, now: now)
        known.take(stored: ["a": a], keys: keys, now: now)
        known.take(gossiped: b, of: "b", keys: keys, now: now)
        known.take(gossiped: try signer.record("c", 3, at: -400), of: "c", keys: keys, now: now)
        #expect(known.addresses == ["10.0.0.1"])
        known.take(gossiped: try signer.record("b", 2, at: 17), of: "b", keys: keys, now: now)
        #expect(known.addresses == ["10.0.0.1", "10.0.0.2"])
    }

    @Test func anEmptyForgedOrOlderStoreChangesNothing() throws {
        var known = KnownEndpoints()
        known.take(stored: ["a": try signer.record("a", 2, at: 2)], keys: try signer.keys, now: now)
        for stored in [[:], ["a": try stranger.record("a", 3, at: 3)], ["a": try signer.record("a", 1, at: 1)]] {
            known.take(stored: stored, keys: try signer.keys, now: now)
            #expect(known.addresses == ["10.0.0.2"])
        }
    }

    @Test func aClockThatWasAheadKeepsNoSuccessorOut() throws {
        var known = KnownEndpoints()
        for record in [try signer.record("a", 1, at: 999_999), try signer.record("a", 2, at: 190)] {
            known.take(stored: ["a": record], keys: try signer.keys, now: now)
        }
        #expect(known.addresses == ["10.0.0.2"])
    }
}
