// SPDX-License-Identifier: Apache-2.0
import CloudClients
package import Core

/// The names and labels of a cluster's resources on GCE, by which the CLI and the agents find them.
///
/// - Source: kops `upup/pkg/fi/cloudup/gce/utils.go` and `labels.go`.
package struct GCENames: Sendable {
    package static let clusterLabel = "k8s-io-cluster-name"
    package static let groupLabel = "k8s-io-instance-group"
    /// The label of a machine that has been taken out of its group.
    package static let detachedLabel = "kopslite-detached"
    /// How long names and the values of labels may be.
    package static let limit = 63

    package let cluster: String

    package init(_ cluster: String) { self.cluster = cluster }

    /// The cluster's name without dots, which is also that of its network.
    package var plain: String { cluster.replacing(".", with: "-") }

    /// The description of everything that the cluster creates; most resources cannot have labels.
    package var mark: String { "kopslite.io/cluster=\(cluster)" }

    package func owns(_ resource: JSONValue) -> Bool { resource.text("description") == mark }

    /// The filter of a listing for what has the cluster's label.
    package var labelFilter: String { "labels.\(Self.clusterLabel) = \"\(plain)\"" }

    /// The name of the secret with the roles' reader keys.
    package var keys: String { "keys-\(plain)" }

    /// A name that ends with the cluster's, which is shortened as far as necessary and possible.
    package func suffixed(_ start: String, limit: Int = limit) -> String {
        "\(start)-\(shortened(to: limit - start.count - 1))"
    }

    /// The network tag of a role's machines.
    package func tag(_ role: String) -> String {
        let end = "-k8s-io-role-\(role)"
        return shortened(to: Self.limit - end.count) + end
    }

    private func shortened(to room: Int) -> String {
        plain.count <= room
            ? plain
            : [String(plain.prefix(max(0, room - 7))), plain.shortHash].filter { !$0.isEmpty }.joined(separator: "-")
    }

    /// The label of a role, whose value is the role too.
    package static func label(of role: String) -> String { "k8s-io-role-\(role)" }

    /// The label of the disks of an etcd cluster.
    package static func label(ofEtcd name: String) -> String { "k8s-io-etcd-\(name)" }

    /// A text as the value of a label: all but small letters and digits become a dash and two hex digits.
    package static func escaped(_ text: String) -> String {
        text.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            return character.isASCII && (character.isLowercase || character.isNumber)
                ? "\(character)" : "-" + String(Int(byte) | 0x100, radix: 16).dropFirst()
        }.joined()
    }

    static func unescaped(_ value: String) -> String {
        let parts = value.split(separator: "-", omittingEmptySubsequences: false)
        let rest = parts.dropFirst().flatMap { [UInt8($0.prefix(2), radix: 16) ?? 0x3F] + $0.dropFirst(2).utf8 }
        return String(decoding: parts[0].utf8 + rest, as: UTF8.self)
    }

    private static let areas: Set<Substring> = [
        "africa", "asia", "australia", "europe", "me", "northamerica", "southamerica", "us",
    ]

    /// The region of a zone such as `us-central1-a`; `nil` for other names.
    package static func region(ofZone zone: String) -> String? {
        let parts = zone.split(separator: "-")
        guard DNSName.isLabel(zone), parts.count == 3, areas.contains(parts[0]),
            parts[1].first?.isLetter == true,
            parts[1].last?.isNumber == true, parts[2].count == 1, parts[2].allSatisfy(\.isLetter)
        else { return nil }
        return String(zone.dropLast(2))
    }
}
