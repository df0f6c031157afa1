// SPDX-License-Identifier: Apache-2.0
package import Core
public import FoundationEssentials

/// The part of a node's configuration that only control-plane machines have.
public struct ControlPlaneConfig: Codable, Sendable, Equatable {
    /// The etcd clusters, `main` first; every control-plane machine runs a member of each.
    public var etcdClusters: [EtcdClusterConfig]
    /// Additional names and addresses in the API server's certificate.
    public var apiServerNames: [String]
    /// The keys of the generation's add-on objects, in the order in which they are applied.
    public var addons: [String]
    /// The settings of the cluster's DNS; `nil` if written by an older kopslite.
    public var dns: ClusterDNSConfig?
    /// The labels and taints of nodes, by instance group; `nil` if written by an older kopslite.
    public var nodeMarks: [String: NodeAttributes]?
    /// Whether API servers encrypt the Secrets that they write to etcd; `nil` means no.
    public var encryptsSecrets: Bool?
    /// The declared requests and limits, by component; `nil` if there are none.
    public var resources: [String: PodResources]?
    /// Whether kube-proxy is left out of the add-ons; `nil` means no.
    public var omitsKubeProxy: Bool?
    /// The queue in which the cloud announces that it takes machines away; `nil` if there is none.
    public var terminationQueue: String?
    /// Whether the cluster has begun with groups that keep machines with local claims in their zones; `nil` means no.
    package var pinsLocalClaims: Bool?
    /// Whether protokube resolves NetworkPolicies for the machines; `nil` means no.
    package var publishesPolicies: Bool?
    /// How the machines that the cloud takes away are treated; `nil` for the defaults.
    package var termination: TerminationSettings?
    /// Further variables of the components' containers, by component; `nil` if there are none.
    package var variables: [String: [JSONValue]]?
    /// The add-on that API servers ask about tokens; `nil` if there is none.
    package var tokenWebhook: TokenWebhook?
    /// Where control planes keep the cluster's names; `nil` if they do not.
    public var names: PublishedNames?
    /// Whether the cluster's data comes from a takeover, so that a machine offers no API before that; `nil` means no.
    package var awaitsSnapshot: Bool?
    /// `nil` if machines are neither rebooted nor repaired.
    package var maintenance: MaintenanceConfig?
    /// `nil` if the spec states no waits for load balancers.
    package var drain: DrainSettings?
    /// The members of etcd whose groups have no machine; `nil` if there are none.
    package var parkedMembers: [String]?

    /// Creates a configuration from its parts.
    public init(
        etcdClusters: [EtcdClusterConfig],
        apiServerNames: [String],
        addons: [String],
        nodeMarks: [String: NodeAttributes]? = nil
    ) {
        self.etcdClusters = etcdClusters
        self.apiServerNames = apiServerNames
        self.addons = addons
        self.nodeMarks = nodeMarks
    }

    /// The TCP port at which control planes ask each other; kops' etcd-manager uses the same.
    package static let peerPort = 3996

    /// The etcd cluster with a name.
    public func etcd(_ name: String) -> EtcdClusterConfig? { etcdClusters.first { $0.name == name } }
}

/// The settings of the cluster's DNS server.
public struct ClusterDNSConfig: Codable, Sendable, Equatable {
    /// The number of replicas.
    public var replicas: Int
    /// The servers that resolve names outside the cluster, as `address` or `address:port`; empty for those of the
    /// machines.
    public var upstreamNameservers: [String]

    /// Creates settings from their parts.
    public init(replicas: Int = 2, upstreamNameservers: [String] = []) {
        self.replicas = replicas
        self.upstreamNameservers = upstreamNameservers
    }
}

/// The labels and taints of an instance group's nodes.
public struct NodeAttributes: Codable, Sendable, Equatable {
    /// Label values by name, including the labels of the role.
    public var labels: [String: String]
    /// Taints, each as `key=value:Effect`.
    public var taints: [String]

    /// Creates a value from its parts.
    public init(labels: [String: String], taints: [String]) {
        self.labels = labels
        self.taints = taints
    }
}

/// An etcd cluster in the configuration of its machines; the volume's label determines which member a machine runs.
public struct EtcdClusterConfig: Codable, Sendable, Equatable {
    /// `main` or `events`.
    public var name: String
    /// The etcd release without a leading `v`, such as `3.4.23`.
    public var version: String
    /// The label by which protokube finds the member's volume, such as `k8s.io/etcd/main`.
    public var volumeLabel: String
    /// The names of all members, in declaration order.
    public var members: [String]
    /// The TCP port for clients.
    public var clientPort: Int
    /// The TCP port for other members.
    public var peerPort: Int
    /// The keys to which backups are sealed; `nil` if they are not sealed.
    ///
    /// With an empty list no backup can be taken.
    public var backupRecipients: [BackupRecipient]?
    /// Seconds between backups; `nil` for the default.
    public var backupInterval: Int?
    /// The number of days of which a backup is kept; `nil` for the default, which also keeps monthly ones.
    public var backupRetentionDays: Int?
    /// Each member's request for CPU time, in thousandths of a core.
    public var milliCPU: Int?
    /// Each member's request for memory.
    public var memoryBytes: Int?
    /// The URLs at which each member serves its metrics and its health; `nil` for none.
    package var metricsURLs: [String]?
    /// The largest size of the database, if the volume has room for it; `nil` to go by the volume alone.
    package var quotaBytes: Int?
    /// The operator's environment variables for each member; `nil` for none.
    package var variables: [String: String]?
    /// The URL of the second store to which backups are copied; `nil` for none.
    package var backupStore: String?

    /// Creates an etcd cluster from its parts; the label and the ports are derived from the name.
    public init(name: String, version: String, members: [String]) {
        self.name = name
        self.version = version
        self.members = members
        volumeLabel = Self.volumeLabel(of: name)
        (clientPort, peerPort) = Self.ports(of: name)
    }

    /// The possible etcd clusters, starting with the mandatory one.
    public static let names = ["main", "events"]

    /// The label of a member's volume; its value is `<member>/<all members>`.
    ///
    /// - Source: kops' tags of etcd volumes.
    public static func volumeLabel(of name: String) -> String { "k8s.io/etcd/\(name)" }

    /// The DNS name of a member, independent of the machine that its volume is attached to.
    public func peerHost(of member: String, in clusterName: String) -> String {
        "\(member).etcd-\(name).internal.\(clusterName)"
    }

    /// The ports of an etcd cluster, the same on every machine.
    ///
    /// - Differs: kops uses 4001 and 2380 for `main`, 4002 and 2381 for `events`. Here `main` uses the ports assigned
    ///   to etcd by IANA, which other tools expect; 2381 stays free for etcd's metrics, as with kubeadm.
    private static func ports(of name: String) -> (client: Int, peer: Int) {
        name == "events" ? (2382, 2383) : (2379, 2380)
    }

    /// The range with the ports of both etcd clusters, which firewalls keep from workers.
    package static var portRange: ClosedRange<Int> { ports(of: "main").client...ports(of: "events").peer }
}

/// A key to which backups are sealed.
public struct BackupRecipient: Codable, Sendable, Equatable {
    /// Who holds the private half, such as `admin`.
    public var reader: String
    /// X25519 (RFC 7748), 32 bytes, in Base64.
    public var publicKey: Data

    /// Creates a recipient from its parts.
    public init(reader: String, publicKey: Data) {
        self.reader = reader
        self.publicKey = publicKey
    }
}
