// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// The inputs that were loaded last, kept on the machine so that the next run does not need the store.
struct SealedInputs {
    let node: any NodeWriter

    /// The sealed inputs; `nil` if there are none or this nodeup cannot parse them.
    func read() async throws -> NodeInputs? { try await Self.read(from: node) }

    /// The sealed inputs, for callers that must not change the machine.
    static func read(from node: any NodeReader) async throws -> NodeInputs? {
        guard try await node.status(of: NodeInputs.path) != nil else { return nil }
        guard let bytes = try? await node.read(NodeInputs.path) else { return nil }
        try StoredFormat.check(bytes, of: NodeInputs.path)
        return try? JSONDecoder().decode(NodeInputs.self, from: Data(bytes))
    }

    /// The sealed inputs, for a command of nodeup's that cannot work without them.
    ///
    /// - Throws: ``Failure`` `nothing-sealed`, or `no-boot-config` on a machine that belongs to no cluster.
    static func required(
        on node: any NodeReader,
        by command: String,
        for consequence: String
    ) async throws -> NodeInputs {
        if let inputs = try await read(from: node) { return inputs }
        let boot = FilePath(BootConfig.path)
        if try await node.status(of: NodeInputs.path) == nil, try await node.status(of: boot) == nil {
            throw Failure(
                .permanent,
                code: "no-boot-config",
                "`nodeup \(command)` works only on the machines of a cluster, and this one belongs to none: "
                    + "there is no \(boot)",
                hint: "without a cluster, use `nodeup plan --tasks FILE` and `nodeup apply --tasks FILE`"
            )
        }
        throw Failure(
            .permanent,
            code: "nothing-sealed",
            "\(NodeInputs.path) is missing or cannot be parsed, so \(consequence)",
            hint: "nodeup apply"
        )
    }

    /// Seals inputs, readable only by root, unless they are already sealed.
    func write(_ inputs: NodeInputs) async throws {
        let bytes = try [UInt8](JSONEncoder.sorted().encode(inputs))
        if try await node.readIfPresent(NodeInputs.path) == bytes { return }
        try await node.makeDirectory(NodeInputs.path.removingLastComponent(), attributes: FileAttributes(mode: 0o700))
        try await node.write(bytes, to: NodeInputs.path, attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0))
    }
}
