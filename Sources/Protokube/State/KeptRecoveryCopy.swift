// SPDX-License-Identifier: Apache-2.0
import NodeOS
import StateStore
import SystemPackage

/// The operators' sealed copy of the specs and keys on this machine's disk, beside its receipt.
struct KeptRecoveryCopy: Sendable {
    private static let directory: FilePath = "/var/lib/kopslite/recovery"
    private static let receiptName = "receipt.json"

    let node: any NodeWriter

    /// `nil` if there is no copy, or an earlier release has kept it, which believed any name.
    func receipt() async throws -> RecoveryReceipt? {
        let files = try await files()
        guard files.contains(Self.receiptName) else { return nil }
        let receipt = RecoveryReceipt(decoding: try await node.read(Self.directory.appending(Self.receiptName)))
        return receipt.flatMap { files.contains("\($0.name)") ? $0 : nil }
    }

    /// The newest copy, with a receipt or without.
    func newest() async throws -> RecoveryCopyName? { try await files().compactMap { RecoveryCopyName($0) }.max() }

    func read(_ name: RecoveryCopyName) async throws -> [UInt8] {
        try await node.read(Self.directory.appending("\(name)"))
    }

    /// Whether an authentic copy of that name is to take this one's place.
    func yields(to name: RecoveryCopyName) async throws -> Bool {
        if let receipt = try await receipt() { return receipt.name < name }
        return try await newest()?.generation ?? 0 <= name.generation
    }

    func replace(by copy: [UInt8], with receipt: RecoveryReceipt) async throws {
        let former = try await files().filter { RecoveryCopyName($0).map { $0 != receipt.name } == true }
        let attributes = FileAttributes(mode: 0o600)
        try await node.makeDirectory(Self.directory, attributes: FileAttributes(mode: 0o700))
        try await node.write(copy, to: Self.directory.appending("\(receipt.name)"), attributes: attributes)
        try await node.write(receipt.encoded(), to: Self.directory.appending(Self.receiptName), attributes: attributes)
        for file in former { try await node.remove(Self.directory.appending(file)) }
    }

    private func files() async throws -> [String] {
        try await node.status(of: Self.directory) == nil ? [] : node.list(Self.directory).compactMap(\.text)
    }
}
