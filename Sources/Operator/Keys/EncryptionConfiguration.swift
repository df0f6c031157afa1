// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Crypto
import CryptoExtras
import FoundationEssentials
package import StateStore

/// An API server's file with the keys for what it stores, which has come from kops.
///
/// - Source: "Encrypting Confidential Data at Rest" in Kubernetes' documentation.
package struct EncryptionConfiguration: Sendable {
    private static let ciphers = ["aescbc", "aesgcm", "secretbox"]
    /// How every object begins that an API server has encoded.
    private static let magic = Array("k8s\0".utf8)

    /// The keys by the prefix of the values that they have encrypted.
    private var keys: [String: [(cipher: String, secret: [UInt8])]] = [:]

    /// That of a cluster which encrypts nothing.
    package init() {}

    /// - Throws: ``CommandFailure``, which never quotes the file.
    package init(_ bytes: [UInt8]) throws {
        let document = try? YamlDocument.all(in: String(decoding: bytes, as: UTF8.self), file: "").first?.value
        let providers = (document?["resources"]?.array ?? []).flatMap { $0["providers"]?.array ?? [] }
        guard !providers.isEmpty else {
            throw CommandFailure(
                "the EncryptionConfiguration is no YAML with resources and providers",
                remedy: "correct it"
            )
        }
        for (cipher, settings) in providers.flatMap({ $0.object ?? [:] }) where cipher != "identity" {
            guard Self.ciphers.contains(cipher) else {
                throw CommandFailure(
                    "the EncryptionConfiguration has the provider \(cipher), which control planes do not run",
                    remedy: "move the data to one of \(Self.ciphers.joined(separator: ", ")) first"
                )
            }
            for key in settings["keys"]?.array ?? [] {
                let name = key["name"]?.scalarText ?? ""
                guard let secret = key["secret"]?.string.flatMap({ Data(base64Encoded: $0) }) else {
                    throw CommandFailure(
                        "the key \(name) of the EncryptionConfiguration is not Base64",
                        remedy: "correct it"
                    )
                }
                keys["k8s:enc:\(cipher):v1:\(name):", default: []].append((cipher, [UInt8](secret)))
            }
        }
    }

    /// That of a cluster whose API servers derive their keys from the control plane's.
    package init(derivedFrom key: ReaderKey) {
        for (index, key) in key.lineage.enumerated() {
            let secret = [UInt8](key.encryptionKey)
            keys["k8s:enc:secretbox:v1:\(index == 0 ? "kopslite" : key.id):"] = [("secretbox", secret)]
        }
    }

    package static func isEncrypted(_ value: [UInt8]) -> Bool { value.starts(with: "k8s:enc:".utf8) }

    /// Whether one of the keys decrypts the value that etcd has at a path.
    package func opens(_ value: [UInt8], at path: String) -> Bool {
        keys.contains { prefix, candidates in
            value.starts(with: prefix.utf8)
                && candidates.contains { cipher, secret in
                    let plain = try? Self.start(of: Array(value.dropFirst(prefix.utf8.count)), cipher, secret, path)
                    return plain?.starts(with: Self.magic) == true || plain?.starts(with: #"{"kind""#.utf8) == true
                }
        }
    }

    /// At least the first bytes of the plain text.
    private static func start(of data: [UInt8], _ cipher: String, _ secret: [UInt8], _ path: String) throws -> [UInt8] {
        let key = SymmetricKey(data: secret)
        switch cipher {
        case "aescbc":
            return try [UInt8](
                AES._CBC.decrypt(Array(data.dropFirst(16)), using: key, iv: .init(ivBytes: Array(data.prefix(16))))
            )
        case "aesgcm":
            return try [UInt8](AES.GCM.open(.init(combined: data), using: key, authenticating: Array(path.utf8)))
        default:
            // A nonce of 24 bytes and a tag of 16 come first.
            guard secret.count == 32, data.count > 40 else { return [] }
            return zip(
                data.dropFirst(40),
                XSalsa20.firstBlock(key: secret, nonce: Array(data.prefix(24))).dropFirst(32)
            ).map { $0 ^ $1 }
        }
    }
}

/// Just enough of the cipher of `secretbox`, which swift-crypto lacks, to tell whether a key fits.
///
/// - Source: Bernstein, "Extending the Salsa20 nonce".
private enum XSalsa20 {
    static func firstBlock(key: [UInt8], nonce: [UInt8]) -> [UInt8] {
        let mixed = rounds(state(key: words(key), input: words(Array(nonce.prefix(16)))))
        let start = state(
            key: [0, 5, 10, 15, 6, 7, 8, 9].map { mixed[$0] },
            input: words(Array(nonce.suffix(8))) + [0, 0]
        )
        return zip(start, rounds(start)).flatMap { before, after -> [UInt8] in
            let sum = before &+ after
            return (0..<4).map { UInt8(truncatingIfNeeded: sum >> UInt32(8 * $0)) }
        }
    }

    private static func words(_ bytes: [UInt8]) -> [UInt32] {
        stride(from: 0, to: bytes.count, by: 4).map { start in
            bytes[start..<start + 4].reversed().reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        }
    }

    private static func state(key: [UInt32], input: [UInt32]) -> [UInt32] {
        let constant = words(Array("expand 32-byte k".utf8))
        let parts: [[UInt32]] = [
            [constant[0]], Array(key[..<4]), [constant[1]], input, [constant[2]], Array(key[4...]), [constant[3]],
        ]
        return parts.flatMap(\.self)
    }

    private static func rounds(_ start: [UInt32]) -> [UInt32] {
        let columns = [[0, 4, 8, 12], [5, 9, 13, 1], [10, 14, 2, 6], [15, 3, 7, 11]]
        let rows = [[0, 1, 2, 3], [5, 6, 7, 4], [10, 11, 8, 9], [15, 12, 13, 14]]
        var state = start
        for _ in 1...10 {
            for places in columns + rows {
                for (step, shift) in [UInt32(7), 9, 13, 18].enumerated() {
                    let sum = state[places[step]] &+ state[places[(step + 3) % 4]]
                    state[places[(step + 1) % 4]] ^= sum << shift | sum >> (32 - shift)
                }
            }
        }
        return state
    }
}
