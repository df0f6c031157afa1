// SPDX-License-Identifier: Apache-2.0
import Core

/// A protocol that has ports.
package enum Transport: String, CaseIterable, Codable, Sendable {
    case tcp, udp, sctp

    /// Reads the port of a policy or a container.
    init?(of port: JSONValue) { self.init(rawValue: port["protocol"]?.string?.lowercased() ?? "tcp") }
}

/// Ports of one protocol.
package struct PortRange: Hashable, Codable, Sendable {
    package let transport: Transport
    package let first, last: UInt16

    package init(_ transport: Transport, _ first: UInt16, through last: UInt16) {
        (self.transport, self.first, self.last) = (transport, first, last)
    }
}

/// The name that a container gives to one of its ports.
struct PortName: Hashable {
    let transport: Transport
    let name: String
}

extension JSONValue {
    var portNumber: UInt16? { wholeNumber.flatMap { UInt16(exactly: $0) } }
}
