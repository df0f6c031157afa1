// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import Crypto
import Foundation
import SystemPackage

/// The key with which an operator signs each file of a bundle; see <doc:0006-mirrors-need-a-witness>.
///
/// - Shape: beside a file, `PATH.sig` has a line with an Ed25519 signature in Base64.
package struct BundleKey {
    private let key: Curve25519.Signing.PrivateKey

    /// The operator's key, which is made when it is first needed.
    package init(of world: any World) throws {
        let path = "\(world.keyringDirectory ?? world.userCache.string)/bundle-key"
        guard let bytes = try PrivateFile(path).read() else {
            key = Curve25519.Signing.PrivateKey()
            try FileManager.default.createDirectory(
                at: URL(fileURLWithPath: path).deletingLastPathComponent(),
                withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700]
            )
            try PrivateFile(path).write(Array("\(key.rawRepresentation.base64EncodedString())\n".utf8), isNew: true)
            return
        }
        do { key = try Curve25519.Signing.PrivateKey(rawRepresentation: Self.decoded(bytes)) } catch {
            throw CommandFailure(
                "\(path) is not a key for bundles",
                remedy: "put it back, or delete it to get a new one"
            )
        }
    }

    /// As `spec.assets.bundleKeys` lists it.
    package var publicKey: String { key.publicKey.rawRepresentation.base64EncodedString() }

    package func signature(of entry: AssetLock.Entry) throws -> [UInt8] {
        Array("\(try key.signature(for: Self.statement(of: entry)).base64EncodedString())\n".utf8)
    }

    package static func isValid(_ signature: [UInt8], of entry: AssetLock.Entry, by publicKey: String) -> Bool {
        let key = try? Curve25519.Signing.PublicKey(rawRepresentation: decoded(publicKey.utf8))
        return key?.isValidSignature(decoded(signature), for: statement(of: entry)) == true
    }

    /// The path has the name, the release and the architecture.
    private static func statement(of entry: AssetLock.Entry) -> Data {
        Data("kopslite-bundle 1\n\(entry.path)\n\(entry.sha256)\n".utf8)
    }

    private static func decoded(_ text: some Sequence<UInt8>) -> Data {
        Data(base64Encoded: Data(text), options: .ignoreUnknownCharacters) ?? Data()
    }
}
