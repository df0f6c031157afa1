// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI

/// The secrets with which one machine proves its name; see <doc:0006-machine-keys>.
///
/// - Shape: JSON; the cloud places it at ``path``, outside of user-data.
public struct MachineKey: Codable, Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    /// The machine's name.
    public let machine: String
    /// Authenticates its reports; 32 bytes, in Base64.
    let reportKey: Data
    /// A short-lived certificate for the machine's node and its private key, PEM; `nil` on the control plane.
    public var joinCertificate: String?

    /// Where a machine finds its key.
    public static let path = "/etc/kopslite/machine-key.json"

    /// The key's JSON.
    public func encoded() throws -> [UInt8] { try encodeForStore(self) }

    /// Never contains the key.
    public var description: String { "key of machine \(machine)" }
    /// Empty, since `dump` ignores `description`.
    public var customMirror: Mirror { Mirror(self, children: [:]) }
}

extension ReaderKey {
    /// The key that the operators or the control plane, whose reader key this is, issue to a machine.
    package func key(ofInstance name: String, with reader: ReaderKey) -> MachineKey {
        MachineKey(machine: name, reportKey: derivedKey(for: "reports \(reader.id) \(name)"))
    }
}

extension Keyring {
    /// The key of a machine that is launched with a reader key; revoking that one revokes this one too.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)``.
    public func key(ofMachine name: String, with reader: ReaderKey) throws(KeyringError) -> MachineKey {
        // Not the newest key of the operators, or its rotation would silence every machine.
        let issuer = try key(of: .admin).keys(named: reader.issuer.map { [$0] })[0]
        return issuer.key(ofInstance: name, with: reader)
    }

    /// The authenticators that a machine's reports may have been written with.
    ///
    /// The control plane issues the key of a machine that `isAdmitted`.
    ///
    /// - Throws: ``KeyringError/damaged(reason:)``.
    public func authenticators(ofMachine name: String, isAdmitted: Bool) throws -> [ObjectAuthenticator] {
        try authenticators(ofMachine: name, with: readers.filter { $0.reader != .admin }, isAdmitted: isAdmitted)
    }

    /// What is demanded of a machine's reports; their key also shows the role for which it was issued.
    package func authentication(ofMachine name: String, isAdmitted: Bool, isRequired: Bool) throws -> Authentication {
        func writers(as role: SecretReader) throws -> [ObjectAuthenticator] {
            try authenticators(ofMachine: name, with: readers.filter { $0.reader == role }, isAdmitted: isAdmitted)
        }
        let workers = try writers(as: .node)
        var authentication = Authentication(by: try writers(as: .controlPlane) + workers, isRequired: isRequired)
        authentication.workers = workers
        return authentication
    }

    private func authenticators(
        ofMachine name: String,
        with roles: [ReaderKey],
        isAdmitted: Bool
    ) throws -> [ObjectAuthenticator] {
        var keys = try roles.map { try key(ofMachine: name, with: $0) }
        if isAdmitted {
            keys += self.keys(of: .controlPlane).flatMap { issuer in
                roles.map { issuer.key(ofInstance: name, with: $0) }
            }
        }
        return keys.map { ObjectAuthenticator($0) }
    }
}
