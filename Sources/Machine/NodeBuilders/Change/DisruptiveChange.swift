// SPDX-License-Identifier: Apache-2.0
package import Core
package import NodeAPI

/// A change that a machine does not make by itself, because its running pods would not survive it.
package enum DisruptiveChange: Sendable, Equatable {
    /// The node has to be drained first, for this reason.
    case drain(String)
    /// The machine has to be replaced, for this reason.
    case replacement(String)

    /// The failure code of a generation that waits for an operator because of such a change.
    package static let code = "waits-for-operator"

    /// Finds such a change between the old and the new configuration; `nil` if the machine can follow by itself.
    ///
    /// A new patch release only restarts kubelet, which containers survive, and kernel settings can be changed at any
    /// time.
    package init?(from old: NodeConfig, to new: NodeConfig) {
        if let reason = Aspect.reason(for: .replace, from: old, to: new) {
            self = .replacement(reason)
        } else if let reason = Aspect.reason(for: .drain, from: old, to: new) {
            self = .drain(reason)
        } else {
            return nil
        }
    }

    /// Whether a machine makes the change by itself if its generation is urgent.
    ///
    /// A control plane does not go back to a minor that may be unable to read what is stored.
    package func yieldsToUrgency(from old: NodeConfig, to new: NodeConfig) -> Bool {
        guard case .drain = self else { return false }
        return new.role == .node || new.minor ?? 0 >= old.minor ?? 0
    }

    /// The reason why a machine stays as it is, with those commands that change it which work in its cloud.
    package func failure(of machine: String, in cluster: String, generation: Int, cloud: CloudFacts?) -> Failure {
        let advice = MachineAdvice(for: cluster, cloud)
        let shortcut = advice.entersMachines ? " (\(advice.running("nodeup apply", on: machine)))" : ""
        let (reason, hint) =
            switch self {
            case .drain(let reason):
                (
                    "the node has to be drained first, because \(reason)",
                    "kubectl drain \(machine) --ignore-daemonsets --delete-emptydir-data; then run nodeup apply on it"
                        + "\(shortcut); then kubectl uncordon \(machine)"
                )
            case .replacement(let reason):
                (
                    "the machine has to be replaced, because \(reason)",
                    "kubectl drain \(machine) --ignore-daemonsets --delete-emptydir-data; then kopslite delete instance"
                        + " \(machine) --name \(cluster); then kopslite update cluster \(cluster) --yes"
                        + "; on bare metal, reset and enroll it again instead of updating"
                )
            }
        return Failure(
            .waiting,
            code: Self.code,
            "\(machine) cannot follow generation \(generation) by itself: \(reason)",
            hint: "kopslite rolling-update cluster \(cluster) --yes; or by hand: \(hint)"
        )
    }
}
