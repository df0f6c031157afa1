// SPDX-License-Identifier: Apache-2.0
import Core
import HostFiles
import SystemPackage

/// The running processes of a user, because of which userdel(8) and usermod(8) refuse to change the account.
struct UserProcesses: Sendable, CustomStringConvertible {
    /// Ascending.
    let pids: [Int32]

    /// How many a message names.
    private static let limit = 5

    /// Finds them in `/proc`, leaving out processes that end meanwhile.
    init(of uid: UInt32) {
        let files = FileTree(root: "/")
        let all = (forHint { try files.list("/proc") } ?? []).compactMap { name in name.text.flatMap { Int32($0) } }
        pids = all.sorted().filter { pid in
            guard let status = forHint({ try files.read(FilePath("/proc/\(pid)/status")) }) else { return false }
            // The real, effective, saved and file system uid.
            let numbers = LineFile(status).lines.first { $0.hasPrefix("Uid:") }?.split(separator: "\t") ?? []
            return numbers.contains { $0.number == uid }
        }
    }

    /// Each with its command, such as `process 412 (sleep 600)`.
    var description: String {
        let named = pids.prefix(Self.limit).map { LockFile.Owner(pid: $0).description }
        let others = pids.count - named.count
        return (named + (others > 0 ? ["\(others) more"] : [])).joined(separator: ", ")
    }
}
