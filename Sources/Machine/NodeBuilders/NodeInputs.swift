// SPDX-License-Identifier: Apache-2.0
package import Core
package import FoundationEssentials
package import NodeAPI
package import PKI
package import StateStore
package import SystemPackage

/// Everything a node is built from, acquired before anything is planned so that builders need no I/O.
///
/// - Shape: sealed as JSON, mode 0600, at ``path``, which lets later runs work without a network.
package struct NodeInputs: Codable, Sendable, Equatable {
    /// The machine's identity.
    package var boot: BootConfig
    package var followed: FollowedGeneration
    @Indirect package var config: NodeConfig
    /// The only files that the machine may download; `nil` if the cluster is not sealed.
    package var lock: AssetLock?
    /// The keysets with private keys that the machine's role may read, by name: `kubernetes-ca`, `etcd-clients-ca`,
    /// `front-proxy-ca` and `service-account` on the control plane, none on workers.
    package var keysets: [String: Keyset]
    /// The certificate and key with which a worker requests its first certificate, PEM.
    package var joinCertificate: String?
    /// The key with which API servers encrypt Secrets, 32 bytes in Base64; `nil` on workers.
    package var encryptionKey: String?
    /// The keys that have succeeded it in rotations, by the ID of their reader key; `nil` if there are none.
    package var laterEncryptionKeys: [String: String]?
    /// The operators' secrets for machines of this role, by name.
    package var secrets: [String: [UInt8]]
    /// The addresses of the API servers when the inputs were read, from which the local API address starts.
    package var apiAddresses: [String]
    /// When the newest of those was published; `nil` if they are not from the store.
    package var apiAddressesDate: Date?
    /// Facts about the machine that influence its tasks.
    package var facts: NodeFacts
    /// The generation's mark; `nil` if it has none.
    package var urgency: Urgency?
    /// Whether the generation is applied without asking the programs first; `nil` means no.
    package var skipsPreflight: Bool?
    /// The earlier generation whose settings or release ``config`` has kept; `nil` if all of it is from ``followed``.
    package var keptGeneration: Int?

    /// The generation whose settings these are.
    package var settingsGeneration: Int { keptGeneration ?? followed.number }

    package static let path: FilePath = "/var/lib/kopslite/inputs.json"
    /// The directory of the downloaded assets, each named by its SHA-256.
    package static let cache: FilePath = "/var/lib/kopslite/assets"

    package init(
        boot: BootConfig,
        followed: FollowedGeneration,
        config: NodeConfig,
        lock: AssetLock? = nil,
        keysets: [String: Keyset],
        joinCertificate: String? = nil,
        encryptionKey: String? = nil,
        laterEncryptionKeys: [String: String]? = nil,
        secrets: [String: [UInt8]] = [:],
        apiAddresses: [String],
        facts: NodeFacts
    ) {
        self.boot = boot
        self.followed = followed
        self.config = config
        self.lock = lock
        self.keysets = keysets
        self.joinCertificate = joinCertificate
        self.encryptionKey = encryptionKey
        self.laterEncryptionKeys = laterEncryptionKeys
        self.secrets = secrets
        self.apiAddresses = apiAddresses
        self.facts = facts
    }
}

/// Facts about a machine that influence its tasks.
package struct NodeFacts: Codable, Sendable, Equatable {
    /// The cgroup version for kubelet, 1 or 2; a hybrid hierarchy counts as 1.
    package var cgroupVersion: Int
    /// Whether the machine is a container, in which case some kernel settings belong to its host.
    package var isContainer: Bool
    /// Whether conntrack's limits can be set; they are read-only in a network namespace.
    package var conntrackWritable: Bool
    /// The file with the name servers for pods, if `/etc/resolv.conf` names a stub that they cannot reach.
    package var resolverFile: String?
    /// The name servers for pods, if no file of the machine is fit for them.
    package var podResolver: PodResolver?
    /// Whether root has a kubeconfig file of its own, which is then left alone; `nil` means no.
    package var hasOwnKubeconfig: Bool?
    /// Whether the `docker` command is a package of its own, as from Debian 13 on; `nil` means no.
    package var hasDockerCLIPackage: Bool?
    /// Whether a gossip agent has been configured, which has to stop if the cluster has no gossip; `nil` means no.
    package var hasGossipAgent: Bool?
    /// The service that keeps the clock right; `nil` if none is installed.
    package var timeService: TimeService?
    /// The size for the conntrack table: it grows with the processors, and is never less than it is now.
    package var conntrackEntries: Int?
    /// The machine's memory, rounded up; `nil` if it is not known.
    package var memoryGiB: Int?
    /// Whether neither containerd nor runc is where a package would put it; `nil` means no.
    package var lacksRuntimePackages: Bool?

    package init(cgroupVersion: Int, isContainer: Bool, conntrackWritable: Bool) {
        self.cgroupVersion = cgroupVersion
        self.isContainer = isContainer
        self.conntrackWritable = conntrackWritable
    }
}
