// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import Testing

@testable import NodeBuilders

@Suite struct PodRouteTableTests {
    private let pods = IPv4CIDR(containing: IPv4Address(number: 0x6460_0000), prefix: 11)

    private func node(_ number: Int, _ range: IPv4CIDR, birth: Int = 0) -> JSONValue {
        let address: JSONValue = [
            "type": "InternalIP", "address": "\(IPv4Address(number: 0x0A00_0000 + UInt32(number)))",
        ]
        return [
            "metadata": ["name": "n\(number)", "creationTimestamp": "\(1000 + birth)"], "spec": ["podCIDR": "\(range)"],
            "status": ["addresses": number % 7 == 6 ? [] : [address]],
        ]
    }

    @Test(arguments: 0..<20 as Range<UInt64>) func theOldestClaimWinsInAnyOrderAndSurvivesPublishing(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let ranges = (0..<60).map { _ in
            let address = IPv4Address(number: pods.base.number + .random(in: 0..<1 << 17, using: &random))
            return IPv4CIDR(containing: address, prefix: [8, 19, 23, 24, 24, 26].randomElement(using: &random) ?? 24)
        }
        let expected = ranges.reduce(into: [IPv4CIDR]()) { taken, range in
            if pods.contains(range), !taken.contains(where: range.overlaps) { taken.append(range) }
        }
        let nodes = ranges.enumerated().map { node($0, $1, birth: $0) }.shuffled(using: &random)
        let table = PodRouteTable(nodes: nodes, in: pods)
        #expect(table.entries.map(\.range) == expected.sorted())
        var published = table.shards.mapValues { ["data": ["routes": .string($0)]] as JSONValue }
        #expect(PodRouteTable(published: published, in: pods) == nil)
        published[PodRouteTable.marker] = [:]
        #expect(PodRouteTable(published: published, in: pods) == table)
    }

    @Test(arguments: [5, 1000]) func aNewNodeChangesOneSmallShard(count: Int) {
        let nodes = (0...count).map { node($0, pods.subnet(addingBits: 13, number: $0) ?? pods) }
        let before = PodRouteTable(nodes: nodes.dropLast(), in: pods).shards
        let changed = PodRouteTable(nodes: nodes, in: pods).shards.filter { before[$0.key] != $0.value }
        #expect(changed.count == 1 && changed.values.allSatisfy { $0.utf8.count < 2000 })
    }
}
