// SPDX-License-Identifier: Apache-2.0
/// The ports on which a machine's own programs can be reached from outside, such as `tcp/22`.
package enum ListeningPorts {
    /// The annotation in which nodeup lists them on its Node, separated by commas.
    package static let annotation = "kopslite.io/listening"
    /// The condition in which protokube lists the ports that it has given a Service, or says why it waits.
    package static let serviceCondition = "kopslite.io/NodeAddresses"
    /// The kernel's tables of sockets, each of which begins with the name of its protocol.
    package static let tables = ["tcp", "tcp6", "udp", "udp6"]

    /// Whether a port may be that of a client of UDP, which comes and goes.
    package static func mayBeEphemeral(_ port: String) -> Bool {
        port.hasPrefix("udp/") && Int(port.dropFirst("udp/".count)) ?? 0 >= 32768
    }

    /// Those in one of the ``tables``.
    ///
    /// - Source: proc_net(5). Addresses are words in the host's byte order, 0A is LISTEN, and 07 is not connected.
    package static func parse(_ text: String, of table: String, withLoopback: Bool = false) -> Set<String> {
        let isTCP = table.hasPrefix("tcp")
        var ports: Set<String> = []
        for line in text.split(separator: "\n") {
            let fields = line.split(separator: " ")
            guard fields.count > 3, fields[3] == (isTCP ? "0A" : "07"), let port = Int(fields[1].suffix(4), radix: 16)
            else { continue }
            let address = fields[1].dropLast(5)
            let isIPv4 = address.count == 8 || address.hasPrefix("0000000000000000FFFF0000")
            let isLoopback = isIPv4 ? address.hasSuffix("7F") : address == "00000000000000000000000001000000"
            if withLoopback || !isLoopback { ports.insert("\(table.prefix(3))/\(port)") }
        }
        return ports
    }
}
