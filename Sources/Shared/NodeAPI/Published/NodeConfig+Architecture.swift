// SPDX-License-Identifier: Apache-2.0
package import Core

extension NodeConfig {
    /// The architectures for which it has files; the first is the one that a cloud launches.
    package var publishedArchitectures: [Architecture] { architectures ?? [.amd64] }

    /// The configuration as a machine of one architecture applies it, with that architecture's files in ``assets``.
    ///
    /// It stays the same when another architecture joins or leaves the group. `nil` stands for amd64, as in reports.
    package func narrowed(to architecture: Architecture?) -> NodeConfig {
        var config = self
        if architecture == .arm64 { config.assets = arm64Assets ?? [:] } else { config.containerd?.removeArm64() }
        (config.architectures, config.arm64Assets) = (nil, nil)
        config.nodeup = nodeup?.filter { $0.key == (architecture ?? .amd64).rawValue }
        return config
    }

    /// The nodeup of a configuration that has been narrowed to one architecture.
    package var ownNodeup: Asset? { nodeup?.values.first }

    /// The configuration of the group's new machines.
    package var ofNewMachines: NodeConfig { narrowed(to: architectures?.first) }
}
