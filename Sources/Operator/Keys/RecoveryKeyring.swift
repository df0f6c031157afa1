// SPDX-License-Identifier: Apache-2.0
import ClusterState
import NodeAPI
import StateStore

/// The file of the keyring that is kept offline, which cannot derive a new key of the operators and has to be given it.
struct RecoveryKeyring {
    private let file: PrivateFile
    private let content: Keyring

    /// Returns `nil` if the cluster has none; throws if it has one and this is not it.
    init?(at path: String?, of keyring: Keyring) throws {
        guard let id = keyring.recovery?.id else { return nil }
        guard let path else {
            throw CommandFailure(
                "the recovery keyring of \(keyring.cluster) would be useless without the operators' new key",
                remedy: "pass its file with --recovery FILE, which is then updated"
            )
        }
        guard let bytes = try PrivateFile(path).read(),
            let content = try? Keyring(decoding: bytes, for: keyring.cluster),
            content.isRecovering, content.recovery?.id == id
        else {
            throw CommandFailure(
                "\(path) is not the recovery keyring of \(keyring.cluster)",
                remedy: "pass the file whose name ended in .recovery-\(id.prefix(8)) when it was created"
            )
        }
        file = PrivateFile(path)
        self.content = content
    }

    func adoptReaders(of keyring: Keyring) throws {
        var content = content
        content.adoptReaders(of: keyring)
        try file.write(content.encoded(), isNew: false)
    }
}
