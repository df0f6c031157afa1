// SPDX-License-Identifier: Apache-2.0
import NodeAPI
public import SystemPackage

/// One etcd member as a systemd unit; equal values give equal text.
///
/// - Source: etcd's configuration flags of 3.4 and 3.5; systemd.exec(5) for the sandbox.
/// - Differs: kops runs etcd in a pod or under etcd-manager; as a unit it needs neither docker nor kubelet.
public struct EtcdUnit: Sendable, Equatable {
    /// `new` creates a cluster; etcd ignores this if it already has data.
    public enum ClusterState: String, Sendable {
        case new
        case existing
    }

    /// A member of the etcd cluster and its peer URL.
    public typealias Peer = EtcdPeer

    /// The addresses on which a member listens, and those it advertises.
    public struct Addresses: Sendable, Equatable {
        /// The address for peers, such as `https://10.0.0.2:2380`.
        public var peerListen: String
        /// The advertised peer URL, valid on any machine, such as `https://a.etcd-main.internal.example.com:2380`.
        public var peerURL: String
        /// The addresses for clients, such as `https://127.0.0.1:2379` and `https://10.0.0.2:2379`.
        public var clientListen: [String]
        /// The advertised client URL, such as `https://10.0.0.2:2379`.
        public var clientURL: String

        /// Creates the addresses.
        public init(peerListen: String, peerURL: String, clientListen: [String], clientURL: String) {
            self.peerListen = peerListen
            self.peerURL = peerURL
            self.clientListen = clientListen
            self.clientURL = clientURL
        }
    }

    /// `main` or `events`.
    public var etcdCluster: String
    /// The release of etcd, such as `3.4.23`.
    public var version: String
    /// This member's name.
    public var member: String
    /// The member's addresses.
    public var addresses: Addresses
    /// The binary; under systemd, this is the copy that ``EtcdService`` makes, ``program(of:)``.
    public var binary: FilePath
    /// The volume's mount point, the only place to which etcd may write.
    public var volume: FilePath
    /// The data directory, below `volume`.
    public var dataDirectory: FilePath
    /// The certificates as etcd's user can read them; `nil` for plain HTTP, if only this machine can reach the member.
    public var certificates: EtcdCertificates?
    /// The file that says which cluster to create or join; separate, so that this can change without changing the unit.
    public var environmentFile: FilePath
    /// The largest size of the database, in bytes: ``VolumeSpace/quota``.
    public var quota: Int64
    /// The member's share of the machine.
    public var requests = ResourceRequests()
    /// The URLs that serve only `/metrics` and `/health`.
    package var metricsURLs: [String] = []
    /// The operator's environment variables, which take the place of the flags with their names.
    package var variables: [String: String] = [:]

    /// The user that etcd runs as.
    public static let user = "etcd"

    /// Creates a unit.
    public init(
        etcdCluster: String,
        version: String,
        member: String,
        addresses: Addresses,
        binary: FilePath,
        volume: FilePath,
        dataDirectory: FilePath,
        certificates: EtcdCertificates?,
        environmentFile: FilePath,
        quota: Int64
    ) {
        self.etcdCluster = etcdCluster
        self.version = version
        self.member = member
        self.addresses = addresses
        self.binary = binary
        self.volume = volume
        self.dataDirectory = dataDirectory
        self.certificates = certificates
        self.environmentFile = environmentFile
        self.quota = quota
    }

    /// The path of a unit's own copy of etcd, so that a newly installed release never runs before it was accepted, even
    /// if systemd restarts the unit.
    public static func program(of etcdCluster: String) -> FilePath {
        FilePath("/usr/local/lib/kopslite").appending("etcd-\(etcdCluster)").appending("etcd")
    }

    /// The unit's name, such as `etcd-main.service`.
    public var name: String { "etcd-\(etcdCluster).service" }

    /// etcd's flags, except for those in ``environment(_:)``.
    ///
    /// etcd keeps an hour of history unless an API server compacts it every five minutes.
    ///
    /// - Throws: ``Failure`` `etcd-version-unsupported` (permanent).
    public func arguments() throws -> [String] {
        var flags = try EtcdRelease(version).flags
        if !metricsURLs.isEmpty { flags.append("--listen-metrics-urls=\(metricsURLs.joined(separator: ","))") }
        var words: [String] = [
            "--name=\(member)",
            "--data-dir=\(dataDirectory)",
            "--listen-client-urls=\(addresses.clientListen.joined(separator: ","))",
            "--advertise-client-urls=\(addresses.clientURL)",
        ]
        words += certificates?.clientFlags ?? []
        words += [
            "--listen-peer-urls=\(addresses.peerListen)",
            "--initial-advertise-peer-urls=\(addresses.peerURL)",
        ]
        words += certificates?.peerFlags ?? []
        words += [
            "--quota-backend-bytes=\(quota)",
            "--auto-compaction-mode=periodic",
            "--auto-compaction-retention=1h",
        ]
        // etcd does not start if a setting comes both ways.
        let replaced = variables.keys.map { "--\($0.trimmingPrefix("ETCD_").lowercased().replacing("_", with: "-"))=" }
        return (words + flags).filter { !replaced.contains(where: $0.hasPrefix) }
    }

    private var variableDirectives: [String] {
        let escapes: [Unicode.Scalar: String] = ["\\": #"\\"#, "\"": #"\""#, "%": "%%", "\n": #"\n"#, "\r": #"\r"#]
        return variables.sorted(by: <).map { name, value in
            let text = "\(name)=\(value)".unicodeScalars.map { escapes[$0] ?? String($0) }.joined()
            return "Environment=\"\(text)\""
        }
    }

    /// The environment variables that etcd uses while it has no data, sorted by name.
    public static func environment(_ start: EtcdStart) -> [(name: String, value: String)] {
        let peers = start.peers.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        return [
            ("ETCD_INITIAL_CLUSTER", peers.joined(separator: ",")),
            ("ETCD_INITIAL_CLUSTER_STATE", start.state.rawValue),
            ("ETCD_INITIAL_CLUSTER_TOKEN", start.token),
        ] + Architecture.current.etcdVariables.map { (name: $0, value: $1) }
    }

    /// The content of the environment file.
    ///
    /// It also keeps members from calling each other through a proxy that systemd gives to all services.
    public func environment(_ start: EtcdStart) -> String {
        Self.environment(start).map { "\($0.name)=\($0.value)\n" }.joined() + "NO_PROXY=*\nno_proxy=*\n"
    }

    /// The content of the unit file.
    ///
    /// No target wants the unit: protokube starts it on every boot, after mounting the volume.
    ///
    /// It is not `Type=notify`, because etcd only reports that it is ready once a learner has all data or a voter has a
    /// quorum. With a timeout, systemd would kill an etcd that just needs time, and whoever starts the unit would have
    /// to wait. The manager asks etcd itself whether it is healthy.
    ///
    /// - Source: etcd's `ReadyNotify`, its issue 13785; systemd.service(5).
    /// - Throws: As ``arguments()``.
    public func text() throws -> String {
        let command = ([binary.string] + (try arguments())).joined(separator: " \\\n    ")
        return """
            [Unit]
            Description=etcd \(etcdCluster), member \(member)
            Documentation=https://etcd.io/docs/
            RequiresMountsFor=\(volume)
            StartLimitIntervalSec=300
            StartLimitBurst=20

            [Service]
            Type=exec
            User=\(Self.user)
            Group=\(Self.user)
            EnvironmentFile=\(environmentFile)
            ExecStart=\(command)
            Restart=always
            RestartSec=2
            TimeoutStopSec=30
            LimitCORE=0
            LimitNOFILE=65536
            OOMScoreAdjust=-999
            UMask=0077
            ReadWritePaths=\(volume)
            \((variableDirectives + requests.directives + [Self.sandbox]).joined(separator: "\n"))

            """
    }

    /// Takes away everything that a TCP database on one host does not need.
    private static let sandbox = """
        ProtectSystem=strict
        ProtectHome=true
        PrivateTmp=true
        PrivateDevices=true
        NoNewPrivileges=true
        CapabilityBoundingSet=
        ProtectKernelTunables=true
        ProtectKernelModules=true
        ProtectKernelLogs=true
        ProtectControlGroups=true
        ProtectClock=true
        ProtectHostname=true
        RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
        RestrictNamespaces=true
        RestrictRealtime=true
        RestrictSUIDSGID=true
        LockPersonality=true
        MemoryDenyWriteExecute=true
        SystemCallArchitectures=native
        SystemCallFilter=@system-service
        """
}
