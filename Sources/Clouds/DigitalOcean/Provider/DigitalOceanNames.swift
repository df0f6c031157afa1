// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import ObjectStores

/// The names of a cluster's resources, which are those of kops, and its tags.
struct DigitalOceanNames {
    let cluster: String

    var dashed: String { cluster.replacing(".", with: "-") }
    var kopsTag: String { "KubernetesCluster:\(dashed)" }
    /// No other cluster's name gives the same.
    var tag: String { "kopslite:\(cluster.replacing(".", with: "_"))" }

    func tag(of role: InstanceRole) -> String { "\(tag):\(role.rawValue)" }

    /// Those that all droplets of a role have.
    func tags(of role: InstanceRole) -> [String] { [tag, kopsTag, tag(of: role)] }

    /// It tells which machine a droplet is, whatever that is renamed to; no two launches share one.
    func tag(of machine: DesiredMachine) -> String {
        "\(tag):\(machine.name):\(UInt16.random(in: 0...UInt16.max)):\(LaunchedMachine.mark(of: machine))"
    }

    /// The name and the mark in such a tag; `nil` for any other.
    func machine(in text: String) -> (name: String, mark: String)? {
        let parts = text.trimmingPrefix("\(tag):").split(separator: ":", maxSplits: 2).map(String.init)
        return text.hasPrefix("\(tag):") && parts.count == 3 ? (parts[0], parts[2]) : nil
    }

    func firewall(of role: InstanceRole) -> String { "\(role == .node ? "nodes" : "masters").\(cluster)" }

    /// At most 64 characters.
    func volume(_ name: String) -> String {
        let whole = "kops-\(name).\(cluster)".replacing(".", with: "-")
        return whole.count <= 64 ? whole : "\(whole.prefix(57))-\(whole.shortHash)"
    }
}
