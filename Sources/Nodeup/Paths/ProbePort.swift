// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS
import SystemPackage

/// Where the probe sits in the pod network.
struct ProbePlace: Equatable, Sendable {
    let range: IPv4CIDR
    let address: IPv4Address
    let mtu: Int

    /// The bridge's address, as the CNI plugin chooses it.
    var gateway: IPv4Address { IPv4Address(number: range.base.number + 1) }
}

/// A place among this machine's pods from which packets can be sent.
protocol ProbeLink {
    /// Joins the pods in a range, or mends what has changed since.
    mutating func attach(in range: IPv4CIDR) async throws -> ProbePlace
    /// A packet that cannot be sent is lost like any other.
    func send(_ packet: ProbePacket, to destination: IPv4Address)
    /// Connects to the place from the machine itself, as kubelet does to a pod.
    mutating func knockFromMachine()
    /// What has arrived since the last call; `nil` if it is so much that answers may have been lost.
    mutating func receive() throws -> Set<Sighting>?
}

/// A network namespace on the pods' bridge, which is a pod as far as routes and firewalls can tell.
struct ProbePort: ProbeLink {
    /// The name of the link's end on the bridge, and of the holder of its address.
    static let link = "kopslite-probe"

    let node: any NodeWriter
    let runner: any CommandRunner
    /// `nil` if it could not be made.
    let namespace: NetworkNamespace?
    private let leases = CNIConfiguration.leases
    private var place: ProbePlace?
    private var machineSocket: KernelSocket?

    init(in namespace: NetworkNamespace?, node: any NodeWriter, runner: any CommandRunner) {
        (self.namespace, self.node, self.runner) = (namespace, node, runner)
    }

    mutating func attach(in range: IPv4CIDR) async throws -> ProbePlace {
        guard let namespace else { throw Self.failure("its network namespace has not been made") }
        let wanted: ProbePlace
        do {
            wanted = ProbePlace(range: range, address: try await lease(in: range), mtu: try await podMTU())
        } catch {
            // A pod may get the address that the link still has.
            if exchange(&place, with: nil) != nil { try await runner.succeeds("ip", "link", "delete", Self.link) }
            throw error
        }
        let bridge = CNIConfiguration.bridge
        if try await !exists(bridge) {
            // Without an address of its own, a bridge changes it with its ports. The plugin may just be making it too.
            let hardware = Self.hardwareAddress(of: wanted.gateway).map { [$0].hex }.joined(separator: ":")
            try await runner.succeeds("ip", "link", "add", bridge, "address", hardware, "type", "bridge")
        }
        let hasLink = try await exists(Self.link)
        if !hasLink || wanted != place {
            place = nil
            if hasLink { try await runner.succeeds("ip", "link", "delete", Self.link) }
            try namespace.addLink(
                to: Self.link,
                hardware: Self.hardwareAddress(of: wanted.address),
                mtu: wanted.mtu,
                address: wanted.address,
                prefix: range.prefix,
                gateway: wanted.gateway
            )
        }
        let states = try await [exists("\(bridge)/brif/\(Self.link)"), isUp(Self.link), isUp(bridge)]
        if states.contains(false) {
            for arguments in [
                ["address", "replace", "\(wanted.gateway)/\(range.prefix)", "broadcast", "+", "dev", bridge],
                ["link", "set", Self.link, "master", bridge, "up"], ["link", "set", bridge, "up"],
            ] { try await runner.run(Command("ip", arguments)) }
        }
        place = wanted
        return wanted
    }

    func send(_ packet: ProbePacket, to destination: IPv4Address) {
        guard let place else { return }
        let bytes = packet.bytes(from: place.address, sourcePort: Self.newPort(), to: destination)
        try? namespace?.sockets[packet.transport]?.send(bytes, to: destination)
    }

    mutating func knockFromMachine() {
        guard let place else { return }
        machineSocket = try? KernelSocket(.tcp)
        let bytes = ProbePacket.knock.bytes(from: place.gateway, sourcePort: Self.newPort(), to: place.address)
        do {
            try machineSocket?.connect(place.gateway, to: place.address)
            try machineSocket?.send(bytes, to: place.address)
        } catch {
            machineSocket = nil
        }
    }

    mutating func receive() throws -> Set<Sighting>? {
        var sightings: Set<Sighting> = []
        var isFlooded = false
        for socket in namespace?.sockets.values.map(\.self) ?? [] {
            // A socket's buffer holds about twice as much, and charges each packet with a share for its upkeep.
            var room = 100_000
            for _ in 0..<512 {
                guard let start = try socket.receive(upTo: Sighting.length) else { break }
                room -= start.word(at: 2) + 500
                if let sighting = Sighting(start) { sightings.insert(sighting) }
            }
            if room < 0 { isFlooded = true }
        }
        // A connected socket reports a firewall's refusal as an error, which is no answer.
        do {
            let start = try exchange(&machineSocket, with: nil)?.receive(upTo: Sighting.length)
            if let sighting = start.flatMap(Sighting.init) { sightings.insert(sighting) }
        } catch {}
        return isFlooded ? nil : sightings
    }

    /// Takes the highest address that no pod has, in the way of the plugin host-local, which then passes over it.
    private func lease(in range: IPv4CIDR) async throws -> IPv4Address {
        let holder = Array("\(Self.link)\r\neth0".utf8)
        if let place, place.range == range, try await node.readIfPresent(path(of: place.address)) == holder {
            return place.address
        }
        let candidates = (2..<max(2, Int(range.count) - 1)).reversed().lazy.compactMap(range.address)
        let taken = Set(try await node.list(leases).compactMap { $0.text.flatMap(IPv4Address.init) })
        for address in candidates where taken.contains(address) {
            if try await node.readIfPresent(path(of: address)) == holder { return address }
        }
        guard let free = candidates.first(where: { !taken.contains($0) }) else {
            throw Self.failure("every address of \(range) has a lease in \(leases)")
        }
        try await node.makeDirectory(leases, attributes: FileAttributes(mode: 0o755))
        let options: FileDescriptor.OpenOptions = [.create, .exclusiveCreate, .closeOnExec]
        let file = try FileDescriptor.open(path(of: free), .writeOnly, options: options, permissions: .ownerReadWrite)
        do { _ = try file.closeAfter { try file.writeAll(holder) } } catch {
            // On a full disk, each attempt would otherwise use up another address.
            try await runner.run(Command("rm", [path(of: free).string]))
            throw error
        }
        return free
    }

    /// That of the running pod with the largest packets, or else that which the next pod will get.
    private func podMTU() async throws -> Int {
        if let mtu = try await PodBridge.podMTUs(on: node).max() { return mtu }
        let configuration = try JSONValue(parsing: try await node.read(CNIConfiguration.path))
        guard case .int(let mtu)? = configuration["plugins"]?[0]?["mtu"] else { return 1500 }
        return mtu
    }

    private func path(of lease: IPv4Address) -> FilePath { leases.appending("\(lease)") }

    private func exists(_ link: String) async throws -> Bool {
        try await node.status(of: FilePath("/sys/class/net/\(link)")) != nil
    }

    private func isUp(_ link: String) async throws -> Bool {
        try await node.table(FilePath("/sys/class/net/\(link)/operstate")) == [["up"]]
    }

    /// It follows from the address, so that what neighbours have cached stays true.
    private static func hardwareAddress(of address: IPv4Address) -> [UInt8] { [0x02, 0x58] + address.bytes }

    private static func newPort() -> UInt16 { .random(in: 32768...60999) }

    private static func failure(_ reason: String) -> Failure { Failure(.transient, code: "probe-unavailable", reason) }
}
