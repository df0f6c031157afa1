// SPDX-License-Identifier: Apache-2.0
public import Core

/// A public key for SSH logins; `kind: SSHCredential` in kops' API.
public struct SSHCredential: Sendable, Equatable {
    /// The key's name, and the label with its cluster.
    public var metadata: ObjectMeta
    /// The declared specification.
    public var spec: SSHCredentialSpec { didSet { written = Written() } }
    var written = Written()

    /// Creates a credential from its parts.
    public init(metadata: ObjectMeta, spec: SSHCredentialSpec) {
        self.metadata = metadata
        self.spec = spec
    }

    /// The object as it is stored and shown.
    public var document: JSONValue { encoded }
}

extension SSHCredential: TopLevelObject {
    static var kind: String { "SSHCredential" }
    static var schema: String { "sshCredential" }
    init() { self.init(metadata: ObjectMeta(), spec: SSHCredentialSpec()) }
}

/// The declared specification of a public key.
public struct SSHCredentialSpec: Sendable, Equatable {
    /// A line in the format of `authorized_keys`, sshd(8).
    public var publicKey: String = ""

    /// Creates a specification without any field set.
    public init() {}
}

extension SSHCredentialSpec: SpecObject {
    mutating func walk(_ fields: inout FieldWalker) { fields.required("publicKey", &publicKey) }
}
