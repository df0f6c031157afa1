// SPDX-License-Identifier: Apache-2.0
import Core

/// The names of a cluster's kernel objects, which must be short and unique on the host.
///
/// They are all derived from the cluster's name, so that a deletion finds the objects even if every file is gone.
struct LocalNames: Sendable, Equatable {
    let clusterName: String
    /// Eight hexadecimal digits, unique to the cluster.
    let id: String

    /// - Throws: ``Failure`` `bad-name` if the name cannot be used for a directory.
    init(clusterName: String) throws {
        try Self.check(clusterName, "cluster name", maximum: 253, allowed: "abcdefghijklmnopqrstuvwxyz0123456789-.")
        self.clusterName = clusterName
        id = String(Self.digest("cluster", clusterName).prefix(8))
    }

    /// The bridge's name; interface names can have at most 15 characters.
    var bridge: String { "kl-" + id }
    /// The bridge's hardware address, locally administered.
    ///
    /// By default a bridge has the lowest address of its ports, which would change with every machine.
    var bridgeHardwareAddress: String {
        let digits = Array(Self.digest("bridge", clusterName).prefix(10))
        return (["02"] + stride(from: 0, to: 10, by: 2).map { String(digits[$0...($0 + 1)]) }).joined(separator: ":")
    }
    /// The comment that identifies the packet filter rules.
    var tag: String { "kopslite-" + id }
    var controlGroupPrefix: String { "kopslite-\(id)-" }

    /// A machine's name for systemd-nspawn, with at most 12 characters so that its `vb-` interface is not truncated.
    func container(_ address: IPv4Address) -> String { "\(id)-\(address.number & 0xFF)" }
    func controlGroup(_ address: IPv4Address) -> String { controlGroupPrefix + "\(address.number & 0xFF)" }
    /// A machine's `/etc/machine-id` (machine-id(5)), which is the same at every boot of an instance.
    func machineID(instanceID: String) -> String { String(Self.digest("machine", clusterName, instanceID).prefix(32)) }

    /// Checks a machine's name, which must be a valid host name (hostname(7)).
    static func check(machine name: String) throws {
        try check(name, "machine name", maximum: 63, allowed: "abcdefghijklmnopqrstuvwxyz0123456789-")
    }

    static func check(volume name: String) throws {
        try check(name, "volume name", maximum: 128, allowed: "abcdefghijklmnopqrstuvwxyz0123456789-.")
    }

    private static func check(_ name: String, _ what: String, maximum: Int, allowed: String) throws {
        let letters = CharacterSet(allowed)
        guard let first = name.first, let last = name.last, name.utf8.count <= maximum,
            name.allSatisfy(letters.contains),
            first != "-", first != ".", last != "-", last != "."
        else {
            throw Failure(
                .permanent,
                code: "bad-name",
                "the local cloud cannot use \(what) \"\(name.printable)\"",
                hint: "use 1 to \(maximum) of the characters a-z, 0-9 and -, with a letter or digit at both ends"
            )
        }
    }

    private typealias CharacterSet = Set<Character>

    private static func digest(_ parts: String...) -> String {
        // No part can contain NUL, so the joined text is unambiguous.
        (["kopslite local"] + parts).joined(separator: "\0").utf8.sha256
    }
}

extension String {
    /// The text for messages, truncated and without control characters.
    var printable: String {
        String(String.UnicodeScalarView(unicodeScalars.prefix(80).map { $0.value < 0x20 ? "\u{FFFD}" : $0 }))
    }
}
