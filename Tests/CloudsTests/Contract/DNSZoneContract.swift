// SPDX-License-Identifier: Apache-2.0
import Core
import Discovery
import NodeTesting
import Platform
import Testing

/// The laws that hold in every provider's zone `example.com`, which starts without records.
struct DNSZoneContract {
    let zone: any DNSZone
    /// Stops the server while something runs, and starts it again; `nil` if it cannot be stopped.
    var whileDown: (@Sendable (() async throws -> Void) async throws -> Void)?

    private static let cluster = "law.example.com"
    private static let names = [
        "api", "api.internal", "a.etcd-main.internal", "b.etcd-main.internal", "c.etcd-main.internal",
    ].map { "\($0).\(cluster)" }

    /// A zone whose change is refused, or takes effect without an answer.
    private struct Faulty: DNSZone {
        let base: any DNSZone
        let takesEffect: Bool
        var name: String { base.name }
        var id: String { base.id }

        func records(named names: [String]) async throws -> [RecordSet] { try await base.records(named: names) }

        func replace(_ old: [RecordSet], with new: [RecordSet]) async throws {
            if takesEffect { try await base.replace(old, with: new) }
            throw Failure(.transient, code: "timeout", "no answer")
        }
    }

    private func records(in zone: any DNSZone, owner: String = "ours", adopts: Bool = false) -> OwnedRecords {
        OwnedRecords(in: zone, of: Self.cluster, owner: owner, adopts: adopts)
    }

    private func all(besides others: [RecordSet] = []) async throws -> Set<RecordSet> {
        Set(
            try await zone.records(
                named: Self.names + Self.names.map { "a-\($0)" } + ["kopslite-names.\(Self.cluster)"]
                    + others.map(\.name).filter { !Self.names.contains($0) }
            )
        )
    }

    /// After each seeded change of membership the zone has exactly the right records, and those of others as they were.
    func checkChanges() async throws {
        let others = [
            RecordSet(name: "www.\(Self.cluster)", type: "A", ttl: 300, values: ["192.0.2.1"]),
            RecordSet(name: Self.names[0], type: "TXT", values: ["\"v=spf1 -all\""]),
        ]
        try await zone.replace([], with: others)
        var random = Seeded(1)
        for change in 1...(Seeded.isThorough ? 200 : 8) {
            var wanted: [String: [String]] = [:]
            for name in Self.names.dropFirst(2) where random.next() % 4 != 0 {
                wanted[name] = ["10.0.\(random.next() % 3).\(name.utf8.first ?? 0)"]
            }
            let members = wanted.values.flatMap(\.self)
            if !members.isEmpty { (wanted[Self.names[0]], wanted[Self.names[1]]) = (members, members) }
            let (before, fault) = (try await all(besides: others), change % 4)
            if fault == 3, let whileDown {
                try await whileDown {
                    await #expect(throws: Failure.self) { try await records(in: zone).converge(to: wanted) }
                }
            } else if fault > 0 {
                try? await records(in: Faulty(base: zone, takesEffect: fault == 1)).converge(to: wanted)
            }
            if fault != 1 { #expect(try await all(besides: others) == before, "change \(change)") }
            try await records(in: zone).converge(to: wanted)
            var expected =
                others
                + wanted.flatMap { name, addresses in
                    [
                        RecordSet(name: name, type: "A", values: addresses),
                        RecordSet(
                            name: "a-\(name)",
                            type: "TXT",
                            values: ["\"heritage=external-dns,external-dns/owner=ours\""]
                        ),
                    ]
                }
            if !wanted.isEmpty {
                expected.append(
                    RecordSet(
                        name: "kopslite-names.\(Self.cluster)",
                        type: "TXT",
                        values: (wanted.keys + ["owner=ours"]).map { "\"\($0)\"" }
                    )
                )
            }
            #expect(try await all(besides: others) == Set(expected), "change \(change)")
        }
        try await records(in: zone).converge(to: [:])
        #expect(try await all(besides: others) == Set(others))
        try await zone.replace(others, with: [])
    }

    /// A record of somebody else's stays, one of kops is adopted on request, and a second cluster of the name and a delegated name are refused.
    func checkOwnership() async throws {
        let left = RecordSet(name: Self.names[0], type: "A", values: ["203.0.113.123"])
        let theirs = [
            RecordSet(name: Self.names[2], type: "A", values: ["192.0.2.1"]),
            RecordSet(
                name: "a-\(Self.names[2])",
                type: "TXT",
                values: ["\"heritage=external-dns,external-dns/owner=theirs\""]
            ),
            RecordSet(name: Self.names[4], type: "A", values: ["192.0.2.2"]),
            RecordSet(name: Self.names[4], type: "TXT", values: ["\"heritage=external-dns,external-dns/owner=older\""]),
        ]
        let alias = RecordSet(name: Self.names[3], type: "CNAME", values: ["www.example.org."])
        try await zone.replace([], with: theirs + [left, alias])
        let wanted = Self.names.reduce(into: [String: [String]]()) { $0[$1] = ["10.0.0.1"] }
        for (adopts, kept) in [(false, theirs + [left, alias]), (true, theirs + [alias])] {
            let failure = await #expect(throws: Failure.self) {
                try await records(in: zone, adopts: adopts).converge(to: wanted)
            }
            #expect(failure?.code == "dns-name-taken")
            #expect(try await all().isSuperset(of: kept))
            #expect(try await records(in: zone).addresses().keys.sorted() == Self.names[(adopts ? 0 : 1)...1].sorted())
        }
        let before = try await all()
        let twin = await #expect(throws: Failure.self) {
            try await records(in: zone, owner: "twin", adopts: true).converge(to: wanted)
        }
        #expect(twin?.message.hasPrefix("another cluster") == true)
        #expect(try await all() == before)
        try await records(in: zone).converge(to: [:])
        #expect(try await all() == Set(theirs + [alias]))

        let cut = RecordSet(name: "cut.\(Self.cluster)", type: "NS", values: ["ns.example.org."])
        try await zone.replace([], with: [cut])
        let delegated = await #expect(throws: Failure.self) { try await records(in: zone).check(["api.\(cut.name)"]) }
        #expect(delegated?.code == "dns-name-outside")
    }
}
