// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeOS

/// Changes the flags of an existing mount; flags that are not declared stay.
///
/// Other options belong to the file system, which may report them differently or not at all, so they are applied only
/// when mounting.
public struct Remount: Sendable, Equatable {
    /// The declared flags.
    let options: [String]
    private let from: MountFlags
    private let to: MountFlags

    /// `nil` if the mount already has all declared flags.
    init?(_ found: MountEntry, declared: [String]) {
        from = MountFlags(shown: found.options)
        to = from.applying(declared)
        options = declared.filter(MountFlags.isFlag)
        if from == to { return nil }
    }

    /// All flags before and after, as the first line in a plan.
    var change: Change {
        Change("options", from: .text(from.words.joined(separator: ",")), to: .text(to.words.joined(separator: ",")))
    }
}
