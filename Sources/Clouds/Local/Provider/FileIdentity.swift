// SPDX-License-Identifier: Apache-2.0

/// Identifies a file independently of its path.
struct FileIdentity: Hashable, Sendable {
    var device: UInt64
    var inode: UInt64

    /// The device as `major:minor`, in the format of losetup(8).
    var deviceNumbers: String {
        // See makedev(3) for the layout.
        let major = (device >> 8 & 0xFFF) | (device >> 32 & ~0xFFF)
        let minor = (device & 0xFF) | (device >> 12 & 0xFFFF_FF00)
        return "\(major):\(minor)"
    }
}
