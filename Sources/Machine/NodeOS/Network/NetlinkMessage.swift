// SPDX-License-Identifier: Apache-2.0
import Glibc
package import SystemPackage

/// A request to the kernel: a header that depends on its type, and then attributes.
///
/// - Source: netlink(7).
package struct NetlinkMessage: Equatable, Sendable {
    package enum Flags: UInt16 {
        /// NLM_F_REQUEST and NLM_F_ACK.
        case change = 0x5
        /// The same with NLM_F_CREATE.
        case create = 0x405
        /// The same with NLM_F_REPLACE.
        case replace = 0x505
        /// NLM_F_REQUEST and NLM_F_DUMP.
        case list = 0x301
    }

    package let bytes: [UInt8]

    package init(type: UInt16, _ flags: Flags, header: [UInt8], attributes: KeyValuePairs<UInt16, [UInt8]> = [:]) {
        let body = header + Self.encode(attributes)
        // nlmsghdr: length, type, flags, sequence number, port.
        let start: [[UInt8]] = [UInt32(16 + body.count).native, type.native, flags.rawValue.native, UInt32(1).native]
        bytes = start.joined() + [0, 0, 0, 0] + body
    }

    /// Sends it, and returns the bodies of the answers.
    @discardableResult
    package func send(on socket: KernelSocket) throws(Errno) -> [[UInt8]] {
        try socket.send(bytes)
        var answers: [[UInt8]] = []
        // The kernel has the next part ready by the time that a call returns.
        while var rest = try socket.receive(upTo: 32768)?[...] {
            while rest.count >= 20 {
                let length = Int(rest.number(at: 0, as: UInt32.self))
                guard length >= 20 else { throw .badMessage }
                let body = rest.prefix(length).dropFirst(16)
                // NLMSG_ERROR, which also acknowledges, and NLMSG_DONE.
                if [2, 3].contains(rest.number(at: 4, as: UInt16.self)) {
                    let result = body.number(at: 0, as: Int32.self)
                    guard result == 0 else { throw Errno(rawValue: -result) }
                    return answers
                }
                answers.append(Array(body))
                rest = rest.dropFirst(Self.aligned(length))
            }
        }
        throw .noMessage
    }

    package static func encode(_ attributes: KeyValuePairs<UInt16, [UInt8]>) -> [UInt8] {
        attributes.flatMap { type, value -> [UInt8] in
            let padding = [UInt8](repeating: 0, count: aligned(value.count) - value.count)
            return UInt16(4 + value.count).native + type.native + value + padding
        }
    }

    static func decode(_ attributes: ArraySlice<UInt8>) -> [UInt16: ArraySlice<UInt8>] {
        var found: [UInt16: ArraySlice<UInt8>] = [:]
        var rest = attributes
        while rest.count >= 4 {
            let length = max(4, Int(rest.number(at: 0, as: UInt16.self)))
            // The two highest bits are flags.
            found[rest.number(at: 2, as: UInt16.self) & 0x3FFF] = rest.prefix(length).dropFirst(4)
            rest = rest.dropFirst(aligned(length))
        }
        return found
    }

    private static func aligned(_ length: Int) -> Int { (length + 3) & ~3 }
}

extension ArraySlice<UInt8> {
    fileprivate func number<Number: BitwiseCopyable>(at offset: Int, as type: Number.Type) -> Number {
        withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: type) }
    }
}
