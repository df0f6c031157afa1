// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import StateStore

/// Puts the keyring of a deleted cluster aside, so that the next cluster of that name does not sign with it.
struct KeyringRetirement {
    private let location: KeyringLocation
    private let isOptional: Bool
    private var entry: VaultEntry?
    private var warning: String?

    /// Reads the vault, and throws if a keyring may be there that cannot be read, unless that `isOptional`.
    init(of location: KeyringLocation, isOptional: Bool) async throws {
        (self.location, self.isOptional) = (location, isOptional)
        guard let shared = location.shared else { return }
        do {
            entry = try await shared.entry()
        } catch {
            let own = try await unlessDamaged { try await location.readOwn()?.keyring }
            // Whoever has never shared a keyring needs no access to the vault.
            let isDenied = (error as? Failure)?.kind == .permanent && own?.isShared != true
            guard isDenied || isOptional || shared.isHelper else { throw refusal(after: error) }
            if own == nil || !isDenied { warning = "Not deleted, if there is one: \(SharedKeyring.refusal(error))" }
        }
    }

    /// Returns where a shared keyring is kept from now on, or why it stays.
    func run() async throws -> String? {
        var line = warning
        if let entry {
            do { line = try await location.shared?.retire(entry) } catch {
                guard isOptional else { throw refusal(after: error) }
                line = "Not deleted: the shared keyring: \(CommandFailure.reason(of: error))"
            }
        }
        try location.own?.retire()
        return line
    }

    private func refusal(after error: any Error) -> CommandFailure {
        CommandFailure(
            reasons: ["the shared keyring cannot be put aside: \(CommandFailure.reason(of: error))"],
            details: [
                "run the command again; to leave the keyring for the next cluster of this name:"
                    + " kopslite delete cluster \(location.layout.clusterName) --without-keyring"
            ]
        )
    }
}
