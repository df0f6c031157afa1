// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
public import NodeProtocols
public import StateStore
import SystemPackage

/// The key that this machine was launched with; an `AuthenticatedStore` writes the machine's reports with it.
public struct MachineKeyFile: AuthenticationKeys {
    private let node: any NodeReader

    /// Refers to the file on a machine.
    public init(on node: any NodeReader) { self.node = node }

    /// The key; `nil` on a machine that an older release has launched.
    ///
    /// - Throws: `Failure` `machine-key-damaged` (permanent).
    public func read() async throws -> MachineKey? {
        let path = FilePath(MachineKey.path)
        guard let bytes = try await node.readIfPresent(path) else { return nil }
        try StoredFormat.check(bytes, of: path)
        guard let key = try? JSONDecoder().decode(MachineKey.self, from: Data(bytes)) else {
            throw Failure(.permanent, code: "machine-key-damaged", "\(path) cannot be parsed", hint: Self.remedy)
        }
        return key
    }

    /// How a machine gets a new key.
    public static let remedy =
        "replace the machine, or save the output of `kopslite toolbox machine-key NAME --machine MACHINE --address"
        + " ADDRESS` as \(MachineKey.path)"

    /// Checks nothing, since machines do not read reports.
    public func authentication(toRead kind: ProtectedObject, of cluster: String) -> Authentication? { nil }

    /// The authenticator for reports.
    public func authenticator(
        toWrite kind: ProtectedObject,
        of cluster: String,
        in store: any StateStore
    ) async throws -> ObjectAuthenticator? {
        guard case .report = kind else { return nil }
        return try await read().map(ObjectAuthenticator.init)
    }
}
