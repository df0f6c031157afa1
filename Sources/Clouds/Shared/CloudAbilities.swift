// SPDX-License-Identifier: Apache-2.0

package import CloudObjects
package import ClusterAPI
package import Core
package import Platform

/// A cloud in which operators reach API servers at other addresses than machines do.
package protocol APIAddressing: Cloud {
    /// The DNS name or address of the API servers' load balancer; `nil` before it exists.
    func apiBalancer(of clusterName: String) async throws -> String?
    /// The machines with their public addresses, at less cost than a snapshot.
    func machines(of clusterName: String) async throws -> [CloudInventory.Machine]
}

/// A cloud that shows the consoles of machines, although it cannot enter them.
package protocol MachineConsole: Cloud {
    func console(of machine: String, of clusterName: String) async throws -> [UInt8]
}

/// A cloud that publishes the keys of service accounts, so that others can verify their tokens.
package protocol TokenKeyPublishing: Cloud {
    /// Where they are, and the IDs that anybody finds there; `nil` if the cluster publishes none.
    func publishedKeys(of cluster: Cluster) async throws -> (place: String, ids: Set<String>)?
}

/// A cloud with a DNS service.
package protocol DNSHosting: Cloud {
    /// The zone that a cluster's `dnsZone` names; throws if there is none.
    func dnsZone(of cluster: Cluster) async throws -> any DNSZone
    /// A zone that has been found before.
    func dnsZone(id: String, name: String, of clusterName: String) async throws -> any DNSZone
}

/// A cloud that can tell in which of the account's public zones a name belongs.
package protocol ZoneFinding: DNSHosting {
    /// Whether it is also asked for a cluster that lacks kops' defaults.
    var offersZones: Bool { get }
    /// The zone with the longest name that contains the cluster's, as `dnsZone` names it; `nil` if there is none.
    func zone(containing clusterName: String, isPrivate: Bool) async throws -> String?
}

/// A cloud in which a machine's type limits the addresses that its pods can have in the machines' network.
package protocol PodLimiting: Cloud {
    /// The most pods for a machine of each group, by the group's name.
    func podLimits(of cluster: ResolvedCluster) async throws -> [String: Int]
}

/// A cloud in which a machine's architecture follows from its image.
package protocol ImageInspecting: Cloud {
    /// By the images' names in the specs; one that the cloud lacks is left out, since running machines do not need it.
    func imageArchitectures(of cluster: ResolvedCluster) async throws -> [String: Architecture]
}

/// A cloud in which a spec may name an image by an ID that says nothing about it.
package protocol ImageNaming: Cloud {
    /// The cloud's own names of the images, by instance group.
    func imageNames(of cluster: ResolvedCluster) async throws -> [String: String]
}

/// A cloud in which no two networks of an account may overlap.
package protocol NetworkListing: Cloud {
    func networks() async throws -> [IPv4CIDR]
}

/// A snapshot of a cloud that knows things which add-ons need and specs do not say.
package protocol AddonInforming: CloudSnapshot {
    /// What entries of the catalogue find below `cloud`, besides ``CloudRules/addonParameters(of:account:)``.
    func addonParameters(of cluster: ResolvedCluster) async throws -> [String: String]
}

/// A snapshot whose resources say who manages them.
package protocol OwnedSnapshot: CloudSnapshot {
    var ownership: Ownership { get }
}
