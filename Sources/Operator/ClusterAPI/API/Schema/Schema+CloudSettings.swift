// SPDX-License-Identifier: Apache-2.0

extension Schema {
    /// The names of clouds that kops supports, or that are planned here.
    package static let cloudNames = [
        "alicloud", "aws", "azure", "baremetal", "digitalocean", "gce", "hetzner", "openstack", "scaleway", "vsphere",
    ]

    /// The fields of a cluster, of an etcd member and of an instance group that are ``CloudSettings``.
    static let clusterSettings = names(in: "cluster", for: .cloud)
    static let etcdMemberSettings = names(in: "etcdMember", for: .cloud)
    static let groupSettings = names(in: "instanceGroup", for: .cloud)

    /// The fields of a cluster, of its `kubeDNS` and of its `networking` whose meaning is the catalogue's to say.
    package static let addonSettings = names(in: "cluster", for: .addon)
    static let dnsSettings = names(in: "kubeDNS", for: .addon)
    static let podNetworks = names(in: "networking", for: .addon)

    private static func names(in type: String, for reader: Field.Reader) -> [String] {
        (kops.rows[type] ?? []).filter { $0.field.reader == reader }.map(\.name)
    }
}
