// SPDX-License-Identifier: Apache-2.0
public import Core

/// The configuration of an etcd member on a machine outside of Kubernetes: the file for `protokube etcd run`.
///
/// - Shape: JSON; unknown keys are refused.
/// - Note: It contains no secrets, only the paths of files that do.
public struct StandaloneEtcdConfig: Sendable, Equatable {
    /// The DNS name that identifies the cluster's part of the state store.
    public var cluster = ""
    /// The name of the etcd cluster, such as `main`.
    public var name = EtcdClusterConfig.names[0]
    /// The member this machine runs.
    public var member = ""
    /// The machine's name in reports; `nil` for its host name.
    public var machine: String?
    /// The state store's URL, which must be reachable from every member's machine.
    public var store = ""
    /// All members.
    public var members: [Member] = []
    /// The etcd binaries.
    public var etcd = Programs()
    /// The location of the member's data.
    public var volume = Volume()
    /// The certificates; `nil` for plain HTTP, which is only allowed on the loopback interface.
    public var certificates: Certificates?
    /// The backup schedule.
    public var backups = Backups()

    /// A member with its URLs.
    public struct Member: Sendable, Equatable {
        /// The member's name, such as `a`.
        public var name = ""
        /// The URL for other members.
        public var peerURL = ""
        /// The URL for clients and other machines.
        public var clientURL = ""
        /// Whether it is or becomes a member; its own machine needs the entry until the member has been removed.
        public var isPresent = true

        /// Creates a member without any field set.
        public init() {}
    }

    /// The etcd release and the location of its binaries.
    public struct Programs: Sendable, Equatable {
        /// The release, such as `3.5.16`.
        public var version = ""
        /// The absolute path of the directory with `etcd`, `etcdctl` and `etcdutl`; before 3.6, only restores need that.
        public var directory = ""

        /// Creates a value without any field set.
        public init() {}
    }

    /// A directory or a disk.
    public struct Volume: Sendable, Equatable {
        /// The absolute path of a directory used only by the member.
        public var directory: String?
        /// The label of a disk listed in `/etc/kopslite/volumes.json`.
        public var label: String?

        /// Creates a volume without any field set.
        public init() {}
    }

    /// Absolute paths of PEM files.
    public struct Certificates: Sendable, Equatable {
        /// The CA for clients and, unless `peerAuthority` is set, for members.
        public var authority = ""
        /// The CA for members, if it is a different one.
        public var peerAuthority: String?
        /// The members' certificate for clients.
        public var serverCertificate = ""
        /// Its key.
        public var serverKey = ""
        /// The members' certificate for each other.
        public var peerCertificate = ""
        /// Its key.
        public var peerKey = ""
        /// protokube's client certificate.
        public var clientCertificate = ""
        /// Its key.
        public var clientKey = ""

        /// Creates certificates without any field set.
        public init() {}
    }

    /// When backups are taken, tested and deleted.
    public struct Backups: Sendable, Equatable {
        /// Seconds between backups.
        public var interval: Int?
        /// Seconds between trial restores.
        public var proofInterval: Int?
        /// For how many hours one backup per hour is kept.
        public var hourly: Int?
        /// For how many days one backup per day is kept.
        public var daily: Int?
        /// For how many months one backup per month is kept.
        public var monthly: Int?

        /// Creates the default schedule.
        public init() {}
    }

    /// Creates a machine without any field set.
    public init() {}

    /// Decodes and checks a file.
    ///
    /// - Parameters:
    ///   - bytes: The JSON.
    ///   - file: The file's name for error messages.
    /// - Throws: ``SpecError`` with every problem.
    public init(parsing bytes: [UInt8], name file: String) throws(SpecError) {
        guard let document = try? JSONValue(parsing: bytes) else {
            throw SpecError(subject: file, problems: [SpecProblem(SpecPath(), "is not valid JSON")])
        }
        var problems: [SpecProblem] = []
        let machine = Self.decoded(from: document, at: SpecPath(), into: &problems)
        if problems.isEmpty { problems = machine?.problems ?? [] }
        guard let machine, problems.isEmpty else { throw SpecError(subject: file, problems: problems) }
        self = machine
    }

    /// The file's JSON.
    public var document: JSONValue { encoded }

    /// The names of the declared members, in the file's order.
    public var declared: [String] { members.filter(\.isPresent).map(\.name) }

    /// The member on this machine.
    public var own: Member? { members.first { $0.name == member } }
}
