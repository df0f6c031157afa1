// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import NodeOS
import SystemPackage

/// The kernel's table of IP addresses (rtnetlink(7)).
struct RouteSocket {
    /// Sends one message and reads the kernel's answer.
    ///
    /// - Throws: ``Failure`` with the errno(3) that the kernel reports.
    func send(_ message: RouteMessage) throws {
        do { try message.request.send(on: KernelSocket(.route)) } catch {
            guard message.forgives.contains(error.rawValue) else {
                throw Failure.network(message.attempt, error.rawValue)
            }
        }
    }
}

/// An rtnetlink message about an address of an interface.
struct RouteMessage: Equatable {
    let request: NetlinkMessage
    /// The error message if it fails.
    let attempt: String
    /// Errors that mean there was nothing to do.
    var forgives: [Int32] = []

    /// Adds an address for a number of seconds, or restarts the count if it is there.
    static func add(_ address: IPv4Address, interface: UInt32, seconds: UInt32) -> RouteMessage {
        // ifa_cacheinfo: preferred and valid for so many seconds, and two times that the kernel fills in.
        let lifetime = seconds.native + seconds.native + UInt32(0).native + UInt32(0).native
        // IFA_ADDRESS and IFA_LOCAL are equal without a peer.
        let attributes: KeyValuePairs<UInt16, [UInt8]> = [1: address.bytes, 2: address.bytes, 6: lifetime]
        return RouteMessage(
            // RTM_NEWADDR.
            request: NetlinkMessage(type: 20, .replace, header: header(interface), attributes: attributes),
            attempt: "\(address) could not be added to interface \(interface)"
        )
    }

    static func remove(_ address: IPv4Address, interface: UInt32) -> RouteMessage {
        let attributes: KeyValuePairs<UInt16, [UInt8]> = [1: address.bytes, 2: address.bytes]
        return RouteMessage(
            // RTM_DELADDR.
            request: NetlinkMessage(type: 21, .change, header: header(interface), attributes: attributes),
            attempt: "\(address) could not be removed from interface \(interface)",
            forgives: [EADDRNOTAVAIL]
        )
    }

    /// ifaddrmsg: family, prefix length 32, flags, scope global, interface.
    private static func header(_ interface: UInt32) -> [UInt8] { [UInt8(AF_INET), 32, 0, 0] + interface.native }
}

/// A datagram for a raw socket, with its destination.
struct RawDatagram {
    private let bytes: [UInt8]
    private let target: [UInt8]

    init(_ bytes: [UInt8], to target: [UInt8]) {
        self.bytes = bytes
        self.target = target
    }

    func send(on descriptor: Int32, _ attempt: String) throws {
        let sent = target.withUnsafeBytes { target in
            sendto(
                descriptor,
                bytes,
                bytes.count,
                0,
                target.baseAddress?.assumingMemoryBound(to: sockaddr.self),
                socklen_t(target.count)
            )
        }
        guard sent == bytes.count else { throw Failure.network(attempt) }
    }
}
