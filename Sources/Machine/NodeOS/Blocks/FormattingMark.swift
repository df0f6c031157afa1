// SPDX-License-Identifier: Apache-2.0
import Core
import HostFiles
import SystemPackage

/// Records that a blank device is being formatted, so that a half-made file system is known to be ours after a crash.
struct FormattingMark: Sendable {
    private let directory: FilePath
    private let path: FilePath
    private let text: [UInt8]
    private let files: FileTree

    /// The mark for a device; valid only for a device of the same size.
    init(device: FilePath, size: Int64, in directory: FilePath, files: FileTree) {
        self.directory = directory
        path = directory.appending(String(device.string.map { $0 == "/" ? "-" : $0 }))
        text = Array("\(device) \(size)\n".utf8)
        self.files = files
    }

    func isSet() throws(Failure) -> Bool {
        try files.readIfPresent(path) == text
    }

    func set() throws(Failure) {
        try files.makeDirectory(directory, FileAttributes(mode: 0o700))
        try files.write(text, to: path, FileAttributes(mode: 0o600))
    }

    func clear() throws(Failure) { try files.remove(path) }
}
