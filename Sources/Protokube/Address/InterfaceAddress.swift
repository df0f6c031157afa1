// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import SystemPackage

/// An additional address on the interface that has the machine's own address.
///
/// It talks to the kernel directly, because a bare machine may have no other tools.
struct InterfaceAddress: AddressLink {
    let address: IPv4Address
    /// The machine's own address.
    let own: IPv4Address

    /// - Throws: ``Failure`` `bad-address` if either text is not an IPv4 address.
    init(_ address: String, besides own: String) throws {
        self.address = try IPv4Address(parsing: address)
        self.own = try IPv4Address(parsing: own)
    }

    func hold(seconds: Int) throws {
        try RouteSocket().send(.add(address, interface: try interface().index, seconds: UInt32(seconds)))
    }

    func drop() throws {
        // On any interface: the machine's own address may have moved since.
        for interface in try NetworkInterface.all() where interface.addresses.contains(address) {
            try RouteSocket().send(.remove(address, interface: interface.index))
        }
    }

    func announce() throws {
        let interface = try interface()
        try ARPAnnouncement(address: address, hardware: interface.hardware).send(on: interface.index)
    }

    private func interface() throws -> NetworkInterface {
        if let found = try NetworkInterface.all().first(where: { $0.addresses.contains(own) }) { return found }
        throw Failure(
            .transient,
            code: "own-address-missing",
            "no interface has this machine's own address \(own), next to which \(address) belongs",
            hint: "ip address show"
        )
    }
}

extension IPv4Address {
    /// - Throws: ``Failure`` `bad-address`.
    init(parsing text: String) throws {
        guard let address = IPv4Address(text) else {
            throw Failure(.permanent, code: "bad-address", "\"\(text)\" is not an IPv4 address")
        }
        self = address
    }
}

/// A network interface.
struct NetworkInterface: Sendable, Equatable {
    var name: String
    var index: UInt32
    var addresses: [IPv4Address] = []
    /// Its hardware address; all zeros if it has none.
    var hardware = [UInt8](repeating: 0, count: 6)

    static func all() throws -> [NetworkInterface] {
        var first: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&first) == 0 else { throw Failure.network("the network interfaces could not be listed") }
        defer { freeifaddrs(first) }
        var found: [String: NetworkInterface] = [:]
        for entry in sequence(first: first, next: { $0?.pointee.ifa_next }) {
            guard let entry = entry?.pointee, let address = entry.ifa_addr else { continue }
            let name = String(cString: entry.ifa_name)
            var interface = found[name] ?? NetworkInterface(name: name, index: if_nametoindex(name))
            let raw = UnsafeRawPointer(address)
            switch Int32(address.pointee.sa_family) {
            case AF_INET:
                let number = UInt32(bigEndian: raw.loadUnaligned(fromByteOffset: 4, as: UInt32.self))
                interface.addresses.append(IPv4Address(number: number))
            // packet(7), sockaddr_ll: the length of the hardware address at 11, the address from 12 on.
            case AF_PACKET where raw.load(fromByteOffset: 11, as: UInt8.self) == 6:
                interface.hardware = (12..<18).map { raw.load(fromByteOffset: $0, as: UInt8.self) }
            default: break
            }
            found[name] = interface
        }
        return found.values.sorted { $0.index < $1.index }
    }
}

extension Failure {
    /// A failed network call, with errno(3) as the cause.
    static func network(_ message: String, _ number: Int32 = errno) -> Failure {
        let isForbidden = number == EPERM || number == EACCES
        return Failure(
            isForbidden ? .permanent : .transient,
            code: isForbidden ? "permission-denied" : "network-error",
            message,
            hint: isForbidden ? "run protokube as nodeup's unit, which has CAP_NET_ADMIN and CAP_NET_RAW" : nil,
            cause: Errno(rawValue: number)
        )
    }
}
