// SPDX-License-Identifier: Apache-2.0

/// What a machine cannot change once it is launched, in parts that a plan can name.
///
/// A machine is outdated if a part differs from what it would be launched with today. Clouds keep the parts with their
/// machines, so a release that changes a part's name, or how it is computed, replaces every machine.
package struct LaunchDigest: Sendable, Equatable {
    package enum Part: String, Sendable {
        case additionalUserData, disk, image, nodeup, setting, zone
        case machineType = "machine type"
        case readerKey = "reader key"
        case sshKey = "SSH key"
        /// Tells an image that its group names from the default one.
        case chosenImage = "chosen image"
    }

    /// The parts by their names, with any that another release has added.
    package var parts: [String: String]

    package init(_ parts: [String: String] = [:]) { self.parts = parts }

    package subscript(part: Part) -> String? {
        get { parts[part.rawValue] }
        set { parts[part.rawValue] = newValue }
    }

    /// The sorted names of the parts that an older digest has with other values; one that it lacks is not known to differ.
    package func differences(from old: LaunchDigest) -> [String] {
        parts.filter { old.parts[$0] ?? $1 != $1 }.keys.sorted()
    }
}
