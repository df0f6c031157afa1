// SPDX-License-Identifier: Apache-2.0
package import Core

/// The annotations of Nodes by which the CLI, protokube and nodeup take machines out of service.
package enum NodeAnnotation {
    /// Marks a node that a rolling update has cordoned, so that an operator's own cordon stays.
    package static let updateCordon = "kopslite.io/cordoned-for-update"
    /// Has the cause for which protokube has cordoned a node.
    package static let eventCordon = "kopslite.io/cordoned-for-event"
    /// Tells a drained machine to reboot; it has the ID of the boot to end, so that it works only once.
    package static let reboot = "kopslite.io/reboot"
    /// Has the public half of the key with which a worker asks for a certificate after its own have ended.
    package static let renewalKey = "kopslite.io/renewal-key"
    /// Lists a node's replicas of DNS whose successors would get better name servers, for protokube to replace.
    package static let staleDNS = "kopslite.io/stale-dns"

    /// The patch that sets ``staleDNS``, or removes it.
    package static func naming(staleDNS pods: [String]) -> JSONValue {
        ["metadata": ["annotations": .object([staleDNS: pods.isEmpty ? .null : .string(pods.joined(separator: ","))])]]
    }

    /// The patch that sets ``reboot``, or removes it.
    package static func ordering(rebootOf boot: String?) -> JSONValue {
        ["metadata": ["annotations": .object([reboot: boot.map(JSONValue.string) ?? .null])]]
    }
}

/// The cause with which protokube cordons a node for an unattended reboot.
package struct RebootCordon: Equatable, CustomStringConvertible {
    package let boot: String
    package let turn: Int

    package init(boot: String, turn: Int) {
        self.boot = boot
        self.turn = turn
    }

    /// Returns `nil` if the node has no such cordon.
    package init?(of node: JSONValue) {
        guard let words = node.annotation(NodeAnnotation.eventCordon)?.split(separator: " "), words.count == 3,
            words[0] == "reboot",
            let turn = Int(words[2])
        else { return nil }
        self.init(boot: String(words[1]), turn: turn)
    }

    package var description: String { "reboot \(boot) \(turn)" }
}
