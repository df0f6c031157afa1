// SPDX-License-Identifier: Apache-2.0
import CLinux
import CSystemd
package import Core
import Glibc
import Processes
package import SystemPackage

/// A network namespace without a process, which lasts for as long as its sockets do.
///
/// Only making it takes the capability CAP_SYS_ADMIN. So a step before a service's start does that, and leaves the sockets
/// with systemd (sd_notify(3), FDSTORE), which passes them to the service.
package struct NetworkNamespace: Sendable {
    /// The index of its only link.
    private static let index: UInt32 = 2

    private let netlink: KernelSocket
    package let sockets: [KernelSocket.Transport: KernelSocket]

    /// Makes a new one, on a thread that then ends.
    package static func make() async throws(Failure) -> Self {
        try await BlockingThread.run { (_) throws(Failure) in
            do throws(Errno) {
                try KernelSocket.check(kopslite_unshare_network())
                var sockets: [KernelSocket.Transport: KernelSocket] = [:]
                for transport in KernelSocket.Transport.allCases { sockets[transport] = try KernelSocket(transport) }
                return Self(netlink: try KernelSocket(.route), sockets: sockets)
            } catch {
                throw .system(error.rawValue, "cannot make", "a network namespace")
            }
        }
    }

    /// Leaves it with systemd, in the place of the one that the service has had before.
    package func store() throws(Errno) {
        let descriptors = ([netlink] + sockets.values).map(\.descriptor)
        sd_notify(0, "FDSTOREREMOVE=1\nFDNAME=namespace")
        let state = "FDSTORE=1\nFDNAME=namespace\nFDPOLL=0"
        let result = sd_pid_notify_with_fds(0, 0, state, descriptors, UInt32(descriptors.count))
        guard result > 0 else { throw result == 0 ? .socketNotConnected : Errno(rawValue: -result) }
    }

    /// The one that systemd has passed to this process; `nil` if there is none, or it has been taken.
    package static func take() throws(Errno) -> Self? {
        var passed: [Int32: KernelSocket] = [:]
        for offset in 0..<max(0, sd_listen_fds(1)) {
            let socket = KernelSocket(owning: SD_LISTEN_FDS_START + offset)
            passed[try socket.protocolNumber()] = socket
        }
        var sockets: [KernelSocket.Transport: KernelSocket] = [:]
        for transport in KernelSocket.Transport.allCases {
            guard let socket = passed[Int32(transport.rawValue)] else { return nil }
            sockets[transport] = socket
        }
        return passed[KernelSocket.Netlink.route.rawValue].map { Self(netlink: $0, sockets: sockets) }
    }

    /// Gives it a link as a pod has one, whose other end appears beside this process.
    ///
    /// - Source: rtnetlink(7), linux/if_link.h and linux/veth.h.
    package func addLink(
        to outer: String,
        hardware: [UInt8],
        mtu: Int,
        address: IPv4Address,
        prefix: Int,
        gateway: IPv4Address
    ) throws(Errno) {
        // ifinfomsg: family, type, index, flags, and which of these to change. IFF_UP is 1.
        func link(index: UInt32, flags: UInt32) -> [UInt8] {
            [0, 0, 0, 0] + index.native + flags.native + flags.native
        }
        let size = UInt32(mtu).native
        // IFLA_ADDRESS is 1, IFNAME 3, MTU 4, LINKINFO 18 and NET_NS_PID 19.
        let peer =
            link(index: 0, flags: 0) + NetlinkMessage.encode([3: outer.utf8 + [0], 4: size, 19: getpid().native])
        let kind = NetlinkMessage.encode([1: Array("veth".utf8), 2: NetlinkMessage.encode([1: peer])])
        let newLink = NetlinkMessage(
            type: 16,
            .create,
            header: link(index: Self.index, flags: 1),
            attributes: [1: hardware, 3: "eth0".utf8 + [0], 4: size, 18: kind]
        )
        // ifaddrmsg: family, length of the prefix, flags, scope and link; then IFA_ADDRESS and IFA_LOCAL.
        let newAddress = NetlinkMessage(
            type: 20,
            .create,
            header: [UInt8(AF_INET), UInt8(prefix), 0, 0] + Self.index.native,
            attributes: [1: address.bytes, 2: address.bytes]
        )
        // rtmsg of a default route in the main table; then RTA_GATEWAY.
        let newRoute = NetlinkMessage(
            type: 24,
            .create,
            header: [UInt8(AF_INET), 0, 0, 0, 254, 3, 0, 1, 0, 0, 0, 0],
            attributes: [5: gateway.bytes]
        )
        for message in [newLink, newAddress, newRoute] { try message.send(on: netlink) }
    }
}
