// SPDX-License-Identifier: Apache-2.0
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

    func hasToken(for url: String) -> Bool {
        guard url.hasPrefix("https://"), let bytes = try? PrivateFile(path).read() else { return false }
        return (try? CredentialExtract.file(for: url, from: bytes, named: path)) != nil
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
