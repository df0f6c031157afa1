// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// A packet that another machine's kernel answers by itself, so that no program has to run or to read for it.
enum ProbePacket: Hashable, Sendable {
    /// The start of a TCP connection.
    case connection(port: UInt16)
    /// A UDP packet for a closed port.
    case datagram
    /// An echo request of this many bytes in all.
    case ping(size: Int)

    /// The port of the service `discard`, on which nothing listens in the probe's namespace.
    static let port: UInt16 = 9
    static let knock = connection(port: port)
    static let kubelet = connection(port: 10250)
    static let service = connection(port: 443)
    static let smallPing = ping(size: 28)

    var transport: KernelSocket.Transport {
        switch self {
        case .connection: .tcp
        case .datagram: .udp
        case .ping: .icmp
        }
    }

    /// What follows the header of IP; a new `sourcePort` makes it the first packet of a connection for every firewall.
    func bytes(from source: IPv4Address, sourcePort: UInt16, to destination: IPv4Address) -> [UInt8] {
        let own = sourcePort.bigEndian.native
        switch self {
        case .connection(let port):
            // The sequence numbers, the header's length with the flag SYN, the window, the checksum and the urgent pointer.
            let rest: [UInt8] = [0, 0, 0, 1, 0, 0, 0, 0, 0x50, 0x02, 0xFF, 0xFF, 0, 0, 0, 0]
            let pseudoHeader = source.bytes + destination.bytes + [0, transport.rawValue, 0, 20]
            return Self.summed(own + port.bigEndian.native + rest, at: 16, after: pseudoHeader)
        case .datagram: return own + Self.port.bigEndian.native + [0, 8, 0, 0]
        case .ping(let size):
            return Self.summed([8, 0, 0, 0] + own + [UInt8](repeating: 0, count: size - 26), at: 2, end: 6)
        }
    }

    /// Fills in the checksum of RFC 1071; only zeros follow `end`.
    private static func summed(_ packet: [UInt8], at offset: Int, end: Int = 20, after start: [UInt8] = []) -> [UInt8] {
        let covered = start + packet[..<end]
        var sum = stride(from: 0, to: covered.count, by: 2).reduce(0) { $0 + covered.word(at: $1) }
        while sum > 0xFFFF { sum = sum & 0xFFFF + sum >> 16 }
        var packet = packet
        packet.replaceSubrange(offset..<offset + 2, with: (~UInt16(sum)).bigEndian.native)
        return packet
    }
}

/// A packet that has arrived for the probe.
enum Sighting: Hashable, Sendable {
    case answer(to: ProbePacket, from: IPv4Address)
    /// Another machine's probe, which shows that new connections get in.
    case probe(ProbePacket, from: IPv4Address)

    /// How many bytes of a packet are read.
    static let length = 48

    /// Reads the start of a packet of IPv4; `nil` for any that is no part of a probe, such as a firewall's refusal.
    init?(_ start: [UInt8]) {
        // No probe has options.
        guard start.count >= 28, start[0] == 0x45 else { return nil }
        let source = IPv4Address(number: UInt32(start.word(at: 12) << 16 | start.word(at: 14)))
        let isForProbe = start.word(at: 22) == ProbePacket.port
        switch KernelSocket.Transport(rawValue: start[9]) {
        case .tcp where start.count >= 40:
            let sourcePort = UInt16(start.word(at: 20))
            // SYN, SYN with ACK, and RST with ACK; only the Service has to take the connection.
            switch start[33] & 0x17 {
            case 0x02 where isForProbe: self = .probe(.knock, from: source)
            case 0x12: self = .answer(to: .connection(port: sourcePort), from: source)
            case 0x14 where .connection(port: sourcePort) != ProbePacket.service:
                self = .answer(to: .connection(port: sourcePort), from: source)
            default: return nil
            }
        case .udp where isForProbe: self = .probe(.datagram, from: source)
        case .icmp where start[20] == 0: self = .answer(to: .ping(size: start.word(at: 2)), from: source)
        // "Port unreachable" quotes the packet, and counts only if its destination has sent it.
        case .icmp where start.count >= 48 && start.word(at: 20) == 0x0303 && start[44..<48] == start[12..<16]:
            self = .answer(to: .datagram, from: source)
        default: return nil
        }
    }
}

extension [UInt8] {
    /// Two bytes in network order.
    func word(at offset: Int) -> Int { Int(self[offset]) << 8 | Int(self[offset + 1]) }
}
