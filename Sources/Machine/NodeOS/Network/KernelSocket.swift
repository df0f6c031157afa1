// SPDX-License-Identifier: Apache-2.0
package import Core
import Glibc
package import SystemPackage

/// A raw socket of IPv4, or one of netlink, that never waits; it stays in the network namespace in which it was opened.
///
/// - Source: raw(7), netlink(7).
package final class KernelSocket: Sendable {
    package enum Transport: UInt8, CaseIterable, Sendable {
        case icmp = 1
        case tcp = 6
        case udp = 17
    }
    package enum Netlink: Int32 {
        case route = 0
        case netfilter = 12
    }

    let descriptor: Int32

    init(owning descriptor: Int32) { self.descriptor = descriptor }

    deinit { close(descriptor) }

    package convenience init(_ netlink: Netlink) throws(Errno) {
        self.init(owning: try Self.open(AF_NETLINK, netlink.rawValue))
    }

    /// Routers may fragment what it sends.
    package convenience init(_ transport: Transport) throws(Errno) {
        self.init(owning: try Self.open(AF_INET, Int32(transport.rawValue)))
        var mode = IP_PMTUDISC_DONT
        try Self.check(setsockopt(descriptor, Int32(IPPROTO_IP), IP_MTU_DISCOVER, &mode, 4))
    }

    /// Limits it to the packets between two addresses.
    package func connect(_ source: IPv4Address, to destination: IPv4Address) throws(Errno) {
        try Self.check(Self.withAddress(source) { bind(descriptor, $0, $1) })
        try Self.check(Self.withAddress(destination) { Glibc.connect(descriptor, $0, $1) })
    }

    /// Sends what follows the header of IP, or without a destination a message to the kernel.
    package func send(_ bytes: [UInt8], to destination: IPv4Address? = nil) throws(Errno) {
        guard let destination else { return try Self.check(Glibc.send(descriptor, bytes, bytes.count, 0)) }
        try Self.check(Self.withAddress(destination) { sendto(descriptor, bytes, bytes.count, 0, $0, $1) })
    }

    /// The start of the next packet, whose rest is discarded; `nil` if none has arrived.
    package func receive(upTo limit: Int) throws(Errno) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: limit)
        let count = recv(descriptor, &bytes, limit, 0)
        if count < 0, errno == EAGAIN { return nil }
        try Self.check(count)
        bytes.removeLast(limit - count)
        return bytes
    }

    /// The number of its protocol within its family.
    func protocolNumber() throws(Errno) -> Int32 {
        var number: Int32 = 0
        var length: socklen_t = 4
        try Self.check(getsockopt(descriptor, SOL_SOCKET, SO_PROTOCOL, &number, &length))
        return number
    }

    static func check(_ result: some SignedInteger) throws(Errno) {
        if result < 0 { throw Errno(rawValue: errno) }
    }

    private static func open(_ family: Int32, _ number: Int32) throws(Errno) -> Int32 {
        let type = Int32(SOCK_RAW.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        let descriptor = socket(family, type, number)
        try check(descriptor)
        return descriptor
    }

    private static func withAddress<Value>(
        _ address: IPv4Address,
        _ body: (UnsafePointer<sockaddr>, socklen_t) -> Value
    ) -> Value {
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_addr.s_addr = address.number.bigEndian
        return withUnsafePointer(to: &place) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
    }
}

extension FixedWidthInteger {
    /// The bytes in this machine's byte order.
    package var native: [UInt8] { withUnsafeBytes(of: self) { Array($0) } }
}

extension IPv4Address {
    /// The four bytes in network order.
    package var bytes: [UInt8] { number.bigEndian.native }
}
