// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import FoundationEssentials
import Logging
import NodeOS
import StateStore
import SystemPackage

/// `discovery` spreads the addresses of servers that need not belong to a cluster.
struct DiscoveryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "discovery",
        abstract: "Publish and follow the signed addresses of servers, without a cluster.",
        subcommands: [DiscoveryRunCommand.self, DiscoveryKeyCommand.self]
    )
}

/// `discovery key` makes the key with which servers sign their records.
struct DiscoveryKeyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "key",
        abstract: "Create the servers' signing key unless it exists, and print its public half for --trust."
    )

    @Argument(help: "The key's file.") var file: String

    func run() async throws {
        try await Signals.until(Logger(label: "protokube", factory: { _ in ConsoleLog() })) { [file] in
            let (node, path) = (LiveNode(), FilePath(absolute: file))
            if try await node.status(of: path) == nil {
                try await node.write(
                    ReaderKey(reader: .controlPlane).encoded(),
                    to: path,
                    attributes: FileAttributes(mode: 0o600)
                )
            }
            print(try await ReaderKey(in: path, on: node).endpointKey.base64EncodedString())
            return .converged
        }
    }
}

extension FilePath {
    /// A path from the command line.
    init(absolute text: String) { self = FilePath(FileManager.default.currentDirectoryPath).pushing(FilePath(text)) }
}

extension ReaderKey {
    /// Reads a key's file, and throws `reader-key-damaged` if it has none.
    init(in path: FilePath, on node: any NodeReader) async throws {
        let bytes = try await node.read(path)
        try StoredFormat.check(bytes, of: path)
        do { try self.init(decoding: bytes) } catch {
            throw Failure(.permanent, code: "reader-key-damaged", "\(path) cannot be used", cause: error)
        }
    }
}
