// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
import NodeAPI

/// A public key for SSH logins; `kind: SSHCredential` in kops' API.
package struct SSHCredential: Sendable, Equatable {
    /// The key's name, and the label with its cluster.
    package var metadata: ObjectMeta
    package var spec: SSHCredentialSpec { didSet { written = Written() } }
    var written = Written()

    package init(metadata: ObjectMeta, spec: SSHCredentialSpec) {
        self.metadata = metadata
        self.spec = spec
    }

    /// Creates the credential of a cluster, with the name that kops gives it.
    package init(publicKey: String, cluster: String) {
        self.init(metadata: ObjectMeta(name: "admin", labels: [ObjectMeta.clusterLabel: cluster]), spec: .init())
        spec.publicKey = publicKey
    }

    package var document: JSONValue { encoded }

    /// The key's line, without its line break.
    package var line: String {
        spec.publicKey.withoutByteOrderMark.split(whereSeparator: \.isNewline).joined(separator: " ")
    }

    /// The key in the encoding of RFC 4253; `nil` unless it is a single public key of a type that EC2 takes.
    package var keyBytes: [UInt8]? {
        let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
        guard spec.publicKey.split(whereSeparator: \.isNewline).count == 1, words.count > 1,
            ["ssh-ed25519", "ssh-rsa"].contains(words[0]), let bytes = Data(base64Encoded: words[1]), bytes.count > 50,
            bytes.dropFirst(4).starts(with: words[0].utf8)
        else { return nil }
        return Array(bytes)
    }
}

extension SSHCredential: TopLevelObject {
    static var kind: String { "SSHCredential" }
    static var schema: String { "sshCredential" }
    init() { self.init(metadata: ObjectMeta(), spec: SSHCredentialSpec()) }
}

/// The declared specification of a public key.
package struct SSHCredentialSpec: Sendable, Equatable {
    /// A line in the format of `authorized_keys`, sshd(8).
    package var publicKey: String = ""

    package init() {}
}

extension SSHCredentialSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) { fields.required("publicKey", &publicKey) }
}
