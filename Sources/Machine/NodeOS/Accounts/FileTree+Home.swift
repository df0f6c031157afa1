// SPDX-License-Identifier: Apache-2.0
import Core
import HostFiles
import SystemPackage

extension FileTree {
    /// Gives what a user owns in the home directory to the user's new number, as usermod(8) does.
    ///
    /// A home that belongs to somebody else, such as `/`, is left alone.
    func transferHome(_ home: FilePath, from old: UInt32, to new: UInt32) throws(Failure) {
        guard old != new, old != 0, home.isAbsolute, let owner = try status(of: home)?.uid,
            owner == old || owner == new
        else { return }
        var waiting = [home]
        while let path = waiting.popLast() {
            guard let found = try status(of: path) else { continue }
            if found.uid == old {
                // As with chown(2), a program does not keep its set-ID bits.
                let mode = found.kind == .regular ? found.mode & 0o1777 : nil
                try setAttributes(FileAttributes(mode: mode, uid: new), of: path)
            }
            if found.kind == .directory { waiting += try list(path).map { path.appending($0) } }
        }
    }
}
