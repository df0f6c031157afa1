// SPDX-License-Identifier: Apache-2.0
import SystemPackage

/// A copy of the hosts file that a running container can follow.
///
/// A mount stays with the file that it was made of, so the copy is overwritten where the original is replaced.
struct HostsCopy {
    let path: FilePath

    /// Readers may briefly see the end of the previous text as well, but never an empty file.
    func write(_ bytes: [UInt8]) throws {
        let file = try FileDescriptor.open(
            path,
            .writeOnly,
            options: [.create, .noFollow, .closeOnExec],
            permissions: .ownerReadWrite
        )
        try file.closeAfter {
            try file.writeAll(bytes)
            try file.resize(to: Int64(bytes.count))
        }
    }
}
