// SPDX-License-Identifier: Apache-2.0

/// The kinds of objects in a ``ClusterLayout`` that carry an authentication code.
public enum ProtectedObject: Sendable {
    case spec
    /// The public part of a keyset.
    case certificates
    /// A sealed secret or keyset, or the note that a secret was deleted.
    case secret
    /// Anything below `etcd/` except the chunks of a backup, whose digests are in its record.
    case etcdRecord

    /// The kind of object at a place; `nil` if it carries no code.
    public init?(at key: StoreKey) {
        guard key.parts.count > 2 else { return nil }
        let layout = ClusterLayout(clusterName: key.parts[0])
        switch key.parts[1] {
        case "spec": self = .spec
        case "pki" where key != (try? layout.trust()): self = .certificates
        case "private" where key != (try? layout.keyring()): self = .secret
        case "etcd" where key.description.hasSuffix(".json"): self = .etcdRecord
        default: return nil
        }
    }

    /// Whose key it takes to write one; operators have all keys.
    public var writer: SecretReader { self == .etcdRecord ? .controlPlane : .admin }

    func authenticator(_ key: ReaderKey?) -> ObjectAuthenticator? {
        guard let key, self != .etcdRecord || key.authenticatesEtcd == true else { return nil }
        return ObjectAuthenticator(key)
    }
}
