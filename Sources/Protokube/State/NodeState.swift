// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage

/// The files that nodeup leaves on this machine for protokube.
struct NodeState: Sendable {
    let node: any NodeWriter
    /// What was parsed last, as steps ask for the inputs all the time.
    private let parsed = SharedValue<(bytes: [UInt8], inputs: NodeInputs)>()

    /// The current sealed inputs, which nodeup may replace at any time.
    ///
    /// - Throws: ``Failure`` `not-sealed` (waiting), `inputs-damaged`, `not-control-plane` (permanent).
    func inputs() async throws -> NodeInputs {
        guard try await node.status(of: NodeInputs.path) != nil else {
            throw Failure(
                .waiting,
                code: "not-sealed",
                "\(NodeInputs.path) does not exist: nodeup has not acquired this machine's inputs yet",
                hint: "nodeup status"
            )
        }
        let bytes = try await node.read(NodeInputs.path)
        if let parsed = parsed.value, parsed.bytes == bytes { return parsed.inputs }
        try StoredFormat.check(bytes, of: NodeInputs.path)
        let inputs: NodeInputs
        do {
            inputs = try JSONDecoder().decode(NodeInputs.self, from: Data(bytes))
        } catch is DecodingError {
            // The decoder's message could quote a key.
            throw Failure(
                .permanent,
                code: "inputs-damaged",
                "\(NodeInputs.path) cannot be parsed",
                hint: "run `nodeup apply` with the nodeup of this release"
            )
        }
        guard inputs.config.controlPlane != nil else {
            throw Failure(
                .permanent,
                code: "not-control-plane",
                "instance group \(inputs.config.instanceGroup) is not a control plane, and protokube runs only there",
                hint: "systemctl disable --now protokube"
            )
        }
        parsed.value = (bytes, inputs)
        return inputs
    }

    /// The number of declared control-plane machines.
    func controlPlaneCount() async throws -> Int {
        try await inputs().config.controlPlane?.etcdClusters.first?.members.count ?? 1
    }

    /// The keys of control planes' endpoint records, of which the first one signs.
    func endpointKeys() async throws -> [ReaderKey] {
        try await readerKey()?.keys(named: inputs().config.readerKeys) ?? []
    }

    /// The key for data that is sealed to the control plane; `nil` on a machine that was not given one.
    ///
    /// - Throws: ``Failure`` `reader-key-damaged` (permanent).
    func readerKey() async throws -> ReaderKey? {
        let path = FilePath(ReaderKey.path)
        guard try await node.status(of: path) != nil else { return nil }
        return try await ReaderKey(in: path, on: node)
    }
}

extension NodeState: AuthenticationKeys {
    func authentication(toRead kind: ProtectedObject, of cluster: String) async throws -> Authentication? {
        guard kind == .etcdRecord || kind == .addresses, let key = try await readerKey() else { return nil }
        let isRequired =
            if kind == .addresses || key.authenticatesEtcd == true { true } else {
                try await inputs().config.hasMachineKeys == true
            }
        return Authentication(by: try await authenticators(from: key), isRequired: isRequired)
    }

    func authenticator(
        toWrite kind: ProtectedObject,
        of cluster: String,
        in _: any StateStore
    ) async throws -> ObjectAuthenticator? {
        guard kind == .etcdRecord || kind == .addresses, let key = try await readerKey() else { return nil }
        return try await authenticators(from: key).first
    }

    /// After a rotation, the generation says which of this machine's keys count.
    private func authenticators(from key: ReaderKey) async throws -> [ObjectAuthenticator] {
        let named = key.former == nil ? nil : try await inputs().config.readerKeys
        return key.keys(named: named).map { ObjectAuthenticator($0) }
    }
}
