// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS

extension ImageReceipt {
    /// Removes a receipt that no longer holds, with the archives, whose contents tasks would take on trust.
    ///
    /// - Returns: Whether there was such a receipt.
    static func discardIfAltered(on node: any NodeWriter) async throws -> Bool {
        do {
            try await read(on: node)?.verifyFiles(on: node)
            return false
        } catch let failure as Failure where failure.code == "image-altered" {
            // Not the receipt's own paths, since nobody may have signed them.
            for link in [NodePaths.cniBinaries, NodePaths.etcd] {
                let kind = try await node.status(of: link)?.kind
                if kind == nil || kind == .symlink { try await Baseline.Original.noArchive.restore(link, on: node) }
            }
            for file in [path, signaturePath] { try await node.remove(file) }
            return true
        }
    }
}
