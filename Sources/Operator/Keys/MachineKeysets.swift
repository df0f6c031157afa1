// SPDX-License-Identifier: Apache-2.0
package import Clouds
import ClusterState
import Foundation
import NodeBuilders
import PKI

/// The keysets with private keys that nodeup keeps on a control-plane machine.
package struct MachineKeysets {
    /// The source of the keysets, for messages.
    let origin: String
    private let keysets: [String: Keyset]

    /// Reads a copy of the machine's file.
    ///
    /// - Throws: ``CommandFailure``, which never quotes the file.
    package init(bytes: [UInt8], origin: String) throws {
        struct Inputs: Decodable { let keysets: [String: Keyset] }
        guard let inputs = try? JSONDecoder().decode(Inputs.self, from: Data(bytes)) else {
            throw CommandFailure(
                "\(origin) does not contain keysets saved by nodeup",
                remedy: "use \(NodeInputs.path) from a control-plane machine"
            )
        }
        self.origin = origin
        keysets = inputs.keysets
    }

    /// Reads the keysets from a machine through its cloud.
    package init(of machine: String, in cluster: String, on cloud: any Cloud) async throws {
        let byHand = "copy \(NodeInputs.path) from the machine, and pass the copy with -f FILE"
        guard let control = cloud as? any MachineControl,
            try await cloud.inventory(of: cluster).machines.contains(where: { $0.name == machine })
        else { throw CommandFailure("the cloud \(cloud.name) has no machine \(machine)", remedy: byHand) }
        let end = try await control.execute(["cat", "\(NodeInputs.path)"], in: machine, of: cluster)
        guard end.status == 0 else {
            let reason = String(decoding: end.standardError, as: UTF8.self).trimmingCharacters(
                in: .whitespacesAndNewlines
            )
            throw CommandFailure("cannot read the keysets of machine \(machine): \(reason)", remedy: byHand)
        }
        try self.init(bytes: end.standardOutput, origin: "machine \(machine)")
    }

    /// The published keyset, completed with the machine's private keys.
    ///
    /// - Parameters:
    ///   - name: The keyset.
    ///   - published: Its public part in the store; `nil` if that is lost too.
    ///   - revision: The newest revision that machines use.
    ///   - cluster: The cluster, for the remedy.
    /// - Returns: The published keypairs; those without a private key stay trusted.
    /// - Throws: ``CommandFailure`` if the machine does not have the key that signs, or has only an older keyset.
    func keyset(_ name: String, published: Keyset?, revision: Int, of cluster: String) throws -> Keyset {
        let elsewhere =
            "try another control-plane machine; if none has it, create a new keypair with kopslite create keypair"
            + " \(name) --force --name \(cluster)"
        guard let held = keysets[name] else {
            throw CommandFailure("\(origin) has no keyset \(name)", remedy: elsewhere)
        }
        var keyset = published ?? held
        // An older copy of the store has an older public part as well.
        if held.succeeds(keyset) { keyset = held }
        guard keyset.revision ?? 0 >= revision else {
            throw CommandFailure("\(origin) has an older keyset \(name) than other machines", remedy: elsewhere)
        }
        for index in keyset.pairs.indices {
            let found = held.pairs.first { $0.hasKey(of: keyset.pairs[index]) }
            keyset.pairs[index].privateKey = found?.isWhole == true ? found?.privateKey : nil
        }
        guard keyset.primaryPair?.privateKey != nil else {
            throw CommandFailure(
                "\(origin) does not have the private key of keypair \(keyset.primary), which signs for keyset \(name)",
                remedy: elsewhere
            )
        }
        return keyset
    }
}

extension Keyset {
    /// Whether the keyset is a later state of another one: a keypair may be distrusted, but never removed.
    fileprivate func succeeds(_ other: Keyset) -> Bool {
        revision ?? 0 > other.revision ?? 0
            && other.pairs.allSatisfy { pair in pairs.contains { $0.hasKey(of: pair) } }
    }
}

extension Keyset.Pair {
    fileprivate func hasKey(of other: Self) -> Bool {
        certificate == other.certificate && publicKey == other.publicKey
    }
}
