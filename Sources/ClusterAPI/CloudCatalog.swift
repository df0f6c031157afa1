// SPDX-License-Identifier: Apache-2.0
public import Core

/// The known clouds, with the facts about them that do not require a request.
public struct CloudCatalog: Sendable, Equatable {
    /// The name in specifications.
    public let name: String
    /// The default zones.
    public let zones: [String]
    /// The default network for machines; `nil` if the operator has to name it.
    public let networkCIDR: IPv4CIDR?
    /// The image that is written into the specs of new groups; `nil` if they name none.
    package var imageOfNewGroups: String?

    /// Runs machines as containers on this host.
    public static let local = Self(
        name: "local",
        zones: ["local-a", "local-b", "local-c"],
        networkCIDR: IPv4CIDR(containing: IPv4Address(number: 10 << 24 | 64 << 16), prefix: 24)
    )

    /// The images of the local cloud, by their Debian suites; the first is the default.
    public static let localImages = ["trixie", "bookworm"]

    /// Machines that exist already, and that an operator enrolls one by one.
    public static let metal = Self(name: "metal", zones: ["a", "b", "c"], networkCIDR: nil)

    /// Amazon Web Services, where autoscaling groups launch the machines.
    public static let aws = Self(
        name: "aws",
        zones: ["us-east-1a"],
        networkCIDR: IPv4CIDR("172.20.0.0/16"),
        imageOfNewGroups: "136693071363/debian-13-amd64-*"
    )

    /// Whether the cloud may have a zone; on bare metal, operators name their own.
    public func hasZone(_ zone: String) -> Bool {
        if self == .aws { return AWSNames.region(ofZone: zone) != nil }
        return self == .metal ? DNSName.isLabel(zone) : zones.contains(zone)
    }

    /// The supported clouds.
    public static let supported = [local, metal, aws]
    /// The names of clouds that kops supports, or that are planned here.
    public static let reserved = [
        "alicloud", "azure", "baremetal", "digitalocean", "gce", "hetzner", "openstack", "scaleway", "vsphere",
    ]

    /// The supported cloud with a name; `nil` if there is none.
    public static func named(_ name: String) -> Self? { supported.first { $0.name == name } }

    /// Whether clusters in this cloud can be declared although they cannot be created yet.
    public static func isPlanned(_ name: String) -> Bool { named(name) == nil && reserved.contains(name) }

    /// Why a cloud is not supported, with the remedy.
    public static func refusal(of name: String) -> (message: String, remedy: String) {
        let names = supported.map(\.name)
        if reserved.contains(name) {
            return ("the cloud \(name) is not supported by this version", "supported: \(names.joined(separator: ", "))")
        }
        let near = Spelling.nearest(to: name, in: names)
        return (
            "\"\(name)\" is not a cloud",
            near.map { "did you mean \($0)?" } ?? "supported: \(names.joined(separator: ", "))"
        )
    }
}
