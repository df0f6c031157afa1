// SPDX-License-Identifier: Apache-2.0

/// The kinds of objects in a ``ClusterLayout`` that carry an authentication code.
public enum ProtectedObject: Sendable, Equatable {
    /// A spec, or the record of what was last applied to it.
    case spec
    /// The public part of a keyset.
    case certificates
    /// A sealed secret or keyset, or the note that a secret was deleted.
    case secret
    /// Anything below `etcd/` except the chunks of a backup, whose digests are in its record.
    case etcdRecord
    /// The ``MachineAddresses``.
    case addresses
    /// The progress of a rolling update, or what a command notes about its writes.
    case rollout
    /// A machine's report, which is written with its ``MachineKey``.
    case report(machine: String)

    /// The kind of object at a place; `nil` if it carries no code.
    public init?(at key: StoreKey) {
        guard key.parts.count > 2 else { return nil }
        let layout = ClusterLayout(clusterName: key.parts[0])
        switch key.parts[1] {
        case "spec", "applied": self = .spec
        case "pki" where key != (try? layout.trust()): self = .certificates
        case "rollout": self = .rollout
        case "jobs" where ["pending", "races"].contains(key.parts[2]): self = .rollout
        case "status": self = .report(machine: key.parts[2])
        case "private" where key == (try? layout.addresses()): self = .addresses
        case "private" where key != (try? layout.keyring()): self = .secret
        case "etcd" where key.description.hasSuffix(".json") || key == (try? layout.changeMarker()): self = .etcdRecord
        default: return nil
        }
    }
}
