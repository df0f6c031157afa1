// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

/// What a new cluster's machines and volumes have, other than the defaults.
package struct MachineChoices {
    package var cloudLabels: [String: String] = [:]
    package var images: [InstanceRole: String] = [:]
    /// In GiB.
    package var rootVolumeSizes: [InstanceRole: Int] = [:]
    package var cluster = CloudSettings()
    /// The settings of each role's groups.
    package var groups: [InstanceRole: CloudSettings] = [:]
    /// The settings of every etcd member.
    package var etcd = CloudSettings()
}
