// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import Clouds
@testable import LocalProvider

@Suite("Names in the kernel")
struct LocalNamesTests {
    @Test("fit into the 15 characters of interface names, and are unique to each cluster")
    func short() throws {
        var random = SeededGenerator(seed: 7)
        var bridges: Set<String> = []
        for _ in 0..<500 {
            let names = try LocalNames(clusterName: random.dnsName())
            #expect(names.bridge.utf8.count <= 15)
            let container = names.container(IPv4Address(number: UInt32.random(in: 0...UInt32.max, using: &random)))
            #expect(("vb-" + container).utf8.count <= 15)
            #expect(names.bridgeHardwareAddress.split(separator: ":").map(\.count) == [2, 2, 2, 2, 2, 2])
            bridges.insert(names.bridge)
        }
        #expect(bridges.count > 490)
    }

    @Test("are stable, and a machine's ID is specific to the instance")
    func stable() throws {
        let one = try LocalNames(clusterName: "a.example.com")
        #expect(try one == LocalNames(clusterName: "a.example.com"))
        #expect(one.machineID(instanceID: "i-1") == one.machineID(instanceID: "i-1"))
        #expect(one.machineID(instanceID: "i-1") != one.machineID(instanceID: "i-2"))
        #expect(one.machineID(instanceID: "i-1").count == 32)
    }

    @Test(
        "cannot lead out of the cluster's directory or name space",
        arguments: [
            "", ".", "..", "../x", "a/b", "-rf", "a b", "a\nb", "a\0b", "A", "é", ".a", "a.", "$(id)", "{{ADDRESS}}",
        ]
    )
    func hostile(name: String) {
        #expect(throws: Failure.self) { try LocalNames(clusterName: name) }
        #expect(throws: Failure.self) { try LocalNames.check(machine: name) }
        #expect(throws: Failure.self) { try LocalNames.check(volume: name) }
    }

    @Test("can be as long as host names and file names")
    func long() throws {
        try LocalNames.check(machine: String(repeating: "a", count: 63))
        #expect(throws: Failure.self) { try LocalNames.check(machine: String(repeating: "a", count: 64)) }
        #expect(throws: Failure.self) { try LocalNames(clusterName: String(repeating: "a", count: 254)) }
        #expect(throws: Failure.self) { try LocalNames.check(machine: "a.b") }
    }
}

@Suite("Addresses")
struct IPv4Tests {
    @Test(
        "are refused in networks that are not suitable for machines",
        arguments: [
            "", "10.0.0.0", "10.0.0.1/24", "10.0.0.0/15", "10.0.0.0/29", "10.0.0.0/a", "10.0.0.0/24/1", "fd00::/64",
        ]
    )
    func badNetwork(text: String) { #expect(throws: Failure.self) { try IPv4CIDR(ofMachines: text) } }

    @Test("are kept, unique, inside the network, and deterministic", arguments: 0..<50)
    func allocation(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let length = Int.random(in: 16...28, using: &random)
        let base = UInt32.random(in: 0...UInt32.max, using: &random) & ~(UInt32.max >> UInt32(length))
        let subnet = try IPv4CIDR(ofMachines: "\(IPv4Address(number: base))/\(length)")
        var kept: [String: IPv4Address] = [:]
        for round in 0..<4 {
            let names = (0..<Int.random(in: 0...4, using: &random)).map { "m\(round)-\($0)" }
            guard kept.count + names.count <= subnet.machineAddresses.count else { break }
            let all = try subnet.allocate(names, keeping: kept)
            #expect(try all == subnet.allocate(names, keeping: kept))
            #expect(all.count == kept.count + names.count)
            #expect(Set(all.values).count == all.count)
            #expect(
                Set(all.values.map { $0.number & 0xFF }).count == all.count,
                "objects on the host are named after the last byte"
            )
            for (name, address) in kept { #expect(all[name] == address) }
            let reserved = subnet.lastUsable?.description
            for address in all.values {
                #expect(address.description != reserved, "reserved for the API servers")
                #expect(subnet.contains(address))
                #expect(address > subnet.gateway)
                #expect(address.number & (UInt32.max >> UInt32(length)) != UInt32.max >> UInt32(length), "broadcast")
            }
            kept = all.filter { _ in Bool.random(using: &random) }
        }
    }

    @Test("run out with a clear error")
    func full() throws {
        let subnet = try IPv4CIDR(ofMachines: "10.0.0.0/28")
        let names = subnet.machineAddresses.map { "m\($0)" }
        let all = try subnet.allocate(names, keeping: [:])
        #expect(throws: Failure.self) { try subnet.allocate(["more"], keeping: all) }
    }
}

/// Reproducible random numbers (SplitMix64).
struct SeededGenerator: RandomNumberGenerator {
    private var state: UInt64

    init(seed: UInt64) { state = seed }
    init(seed: Int) { state = UInt64(seed) }

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var value = state
        value = (value ^ (value >> 30)) &* 0xBF58_476D_1CE4_E5B9
        value = (value ^ (value >> 27)) &* 0x94D0_49BB_1331_11EB
        return value ^ (value >> 31)
    }

    mutating func dnsName() -> String {
        let letters = Array("abcdefghijklmnopqrstuvwxyz0123456789")
        return (0..<Int.random(in: 1...5, using: &self)).map { _ in
            String(
                (0..<Int.random(in: 1...20, using: &self)).map { _ in letters[Int.random(in: 0..<36, using: &self)] }
            )
        }.joined(separator: ".")
    }
}
