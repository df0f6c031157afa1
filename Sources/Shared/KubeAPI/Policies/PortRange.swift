// SPDX-License-Identifier: Apache-2.0
package import Core

/// A protocol that has ports.
package enum Transport: String, CaseIterable, Codable, Sendable {
    case tcp, udp, sctp

    /// Reads the port of a policy or a container.
    package init?(of port: JSONValue) { self.init(rawValue: port["protocol"]?.string?.lowercased() ?? "tcp") }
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
package struct PortName: Hashable, Sendable {
    let transport: Transport
    let name: String

    package init(transport: Transport, name: String) { (self.transport, self.name) = (transport, name) }
}

extension JSONValue {
    package var portNumber: UInt16? { wholeNumber.flatMap { UInt16(exactly: $0) } }
}
