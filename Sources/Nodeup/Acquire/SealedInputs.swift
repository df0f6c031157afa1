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

    static let damageCode = "inputs-damaged"

    /// The sealed inputs; `nil` if there are none.
    ///
    /// - Throws: ``Failure`` `inputs-damaged`, or the reason why the file cannot be read.
    static func read(from node: any NodeReader) async throws -> NodeInputs? {
        try await node.record(at: NodeInputs.path).map(decode)
    }

    private static func decode(_ bytes: [UInt8]) throws -> NodeInputs {
        try StoredFormat.check(bytes, of: NodeInputs.path)
        // The decoder's message could quote a secret.
        if let inputs = try? JSONDecoder().decode(NodeInputs.self, from: Data(bytes)) { return inputs }
        throw Failure(
            .permanent,
            code: "inputs-damaged",
            "\(NodeInputs.path) cannot be parsed, so nodeup cannot tell what a generation would change",
            hint: "drain the node and run nodeup apply on it, or publish a generation with \(Urgency.option)"
        )
    }

    /// Waits until the sealed inputs meet a condition; those that cannot be read change nothing.
    static func wait(on node: any NodeReader, until isMet: (NodeInputs) -> Bool) async throws {
        var known: [UInt8] = []
        var said = ""
        while true {
            try await ContinuousClock().sleep(for: .seconds(2))
            do {
                guard let bytes = try await node.record(at: NodeInputs.path), bytes != known else { continue }
                known = bytes
                if isMet(try decode(bytes)) { return }
            } catch let failure as Failure where failure.code != "format-newer" {
                if exchange(&said, with: failure.code) != failure.code { Console.warn(failure) }
            }
        }
    }

    /// The sealed inputs, for a command of nodeup's that cannot work without them.
    ///
    /// - Throws: ``Failure`` `nothing-sealed`, `inputs-damaged`, or `no-boot-config` on a machine that belongs to no cluster.
    static func required(
        on node: any NodeReader,
        by command: String,
        for consequence: String
    ) async throws -> NodeInputs {
        if let inputs = try await read(from: node) { return inputs }
        let boot = FilePath(BootConfig.path)
        if try await node.status(of: boot) == nil {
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
            "\(NodeInputs.path) is missing, so \(consequence)",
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
