// SPDX-License-Identifier: Apache-2.0
/// A place outside of the state store in which operators share a cluster's keyring.
package protocol KeyringVault: Sendable {
    /// The place, for messages.
    func place() async throws -> String
    /// What it holds; `nil` if it does not exist.
    func read() async throws -> VaultEntry?
    /// Replaces what was read, and returns `false` if somebody else has been faster.
    func write(_ bytes: [UInt8], replacing entry: VaultEntry?) async throws -> Bool
}

/// A secret in a cloud's secret manager, whose place no writer of the state store can change.
package protocol CloudVault: KeyringVault {
    /// Another secret beside it.
    func sibling(_ suffix: String) -> any CloudVault
    /// The command that prints a secret which was written only once.
    func readCommand() async throws -> String
    func remove() async throws
}

/// One version of what a vault holds.
package struct VaultEntry: Sendable, Equatable {
    /// What stands in a secret that has no keyring.
    package static let placeholder = Array("{}".utf8)

    package let bytes: [UInt8]
    package let version: String

    package init(bytes: [UInt8], version: String) {
        self.bytes = bytes
        self.version = version
    }

    package var isEmpty: Bool { bytes == Self.placeholder }
}
