// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import ObjectStores

/// The tokens that `toolbox store setup` has fetched for an operator, beside their keyrings.
package struct OperatorTokens {
    package let path: String

    /// Returns `nil` if the operator has no directory.
    package init?(in world: any World) {
        guard let directory = world.keyringDirectory else { return nil }
        path = "\(directory)/credentials"
    }

    /// Whether a store gets its token from this file; one that is of no use is chosen too, so that the error names it.
    func isChosen(for url: String) -> Bool {
        guard url.hasPrefix("https://") else { return false }
        do {
            guard let bytes = try PrivateFile(path).read() else { return false }
            if CredentialExtract.hasSection(for: url, in: bytes) { return true }
        } catch {}
        return !FileManager.default.isReadableFile(atPath: BootConfig.credentialsPath)
    }

    /// A later section replaces an earlier one of the same store.
    package func add(_ credentials: String) throws {
        try FileManager.default.createDirectory(
            at: URL(fileURLWithPath: path).deletingLastPathComponent(),
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        let file = PrivateFile(path)
        try file.write((file.read() ?? []) + Array("\n\(credentials)\n".utf8), isNew: false)
    }
}
