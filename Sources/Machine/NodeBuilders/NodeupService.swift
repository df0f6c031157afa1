// SPDX-License-Identifier: Apache-2.0

/// The unit that runs nodeup at every boot; user-data, a package or `nodeup join` installs it.
package enum NodeupService {
    package static let name = "nodeup.service"
    /// The unit as shipped in `systemd/`.
    package static let definition = String(decoding: PackageResources.nodeup_service, as: UTF8.self)
    package static let monitor = "nodeup-monitor.service"
    package static let network = "nodeup-network.service"
    package static let follow = FollowBuilder.service
    package static let followTimer = FollowBuilder.timer
    package static let protokube = ProtokubeBuilder.service
    /// The services that run an agent all the time.
    package static let agents = [monitor, network, DiscoveryBuilder.service, protokube]
    package static let repair = "nodeup-repair.service"
    package static let disks = "nodeup-disks.service"
}
