// SPDX-License-Identifier: Apache-2.0
public import NodeAPI

/// Where everything is in a store; no other type knows.
///
/// ```
/// kopslite-store.json                                                       the store's capabilities, probed once
/// <cluster>/spec/cluster.json  spec/instancegroups/<name>.json  spec/sshcredentials/<name>.json  declared by the user
/// <cluster>/applied/…                                                       each spec as files last had it
/// <cluster>/generations/<n>/manifest.json  generations/<n>/objects/<key>     what machines follow: immutable
/// <cluster>/head                                                            the one mutable pointer
/// <cluster>/pki/<keyset>.json                                               public certificates
/// <cluster>/pki/signing.json                                                the keys trusted to sign heads
/// <cluster>/private/<reader>/<keyset or secret>.json                        sealed to that reader
/// <cluster>/private/control-plane/machines/addresses.json                   the address of each machine
/// <cluster>/private/admin/keyring.json                                      only in clusters of older releases
/// <cluster>/agents/<sha256>/<n>                                             a piece of nodeup or protokube
/// <cluster>/join/<role>/<instance>.json                                     a host's keys, until it has joined
/// <cluster>/admission/<instance>.json                                       a new instance's request for keys, then those
/// <cluster>/status/<instance>/<agent>.json                                  written by that machine only
/// <cluster>/status/<instance>/drift.json                                    written by that machine only
/// <cluster>/status/<instance>/certificate-request                           of a worker whose certificates have ended
/// <cluster>/jobs/recovered-head                                             lets a recovery be run again
/// <cluster>/jobs/lease.json                                                 which job changes the cloud
/// <cluster>/jobs/pending/<digest>.json                                      a change of several objects is unfinished
/// <cluster>/jobs/races/<digest>.json                                        an object was written beside an update
/// <cluster>/rollout/progress.json                                           the progress of the last rolling update
/// <cluster>/rollout/takeover.json                                           the progress of a takeover from kops
/// <cluster>/discovery/api.json                                              where the API servers answer
/// <cluster>/discovery/certificates/<instance>.json                          the answer to that worker, sealed to it
/// <cluster>/etcd/changed                                                    wakes control planes that are idle
/// <cluster>/etcd/trials/<group>.json                                        how a control plane has fared with a generation
/// <cluster>/etcd/<main|events>/identity.json                                the members, and which data they hold
/// <cluster>/etcd/<main|events>/lease.json                                   which machine coordinates the members
/// <cluster>/etcd/<main|events>/command.json                                 what an operator has requested
/// <cluster>/etcd/<main|events>/backup-request.json                          an operator's request for a backup
/// <cluster>/etcd/<main|events>/reports/<member>.json                        a member's state
/// <cluster>/etcd/<main|events>/backups/<name>/<n>                           a chunk of a snapshot: immutable
/// <cluster>/etcd/<main|events>/backups/<name>/meta.json                     written last: completes the backup
/// <cluster>/etcd/<main|events>/backups/<name>/proof.json                    the result of a trial restore
/// <cluster>/etcd/recovery/backups/<generation>-<time>                       the specs and keys, sealed to the operators
/// <cluster>/etcd/audit/backups/segments/<name>                              a sealed piece of an API server's audit log
/// <cluster>/etcd/audit/backups/requests/<machine>                           asks for the rest of that log
/// <cluster>/private/admin/tokens/<machine>.json                             the digest of its token for a served store
/// <cluster>/etcd/recovery/receipt.json                                      names the copy that an operator has written
/// ```
///
/// On AWS, nodeup writes `<role ID>:<instance>` for `<instance>`, which the store hides from those who read it.
public struct ClusterLayout: Sendable, Equatable {
    /// The cluster's DNS name, which is also its prefix in the store.
    public let clusterName: String

    /// Creates the layout of a cluster.
    public init(clusterName: String) { self.clusterName = clusterName }

    func key(_ parts: String...) throws(StoreError) -> StoreKey { try StoreKey(parts: [clusterName] + parts) }

    /// The prefix of the cluster.
    public func root() throws(StoreError) -> StoreKey { try key() }
    /// The prefix of the declared objects.
    public func declared() throws(StoreError) -> StoreKey { try key("spec") }
    /// The declared cluster.
    public func cluster() throws(StoreError) -> StoreKey { try key("spec", "cluster.json") }
    /// All declared instance groups.
    public func instanceGroups() throws(StoreError) -> StoreKey { try key("spec", "instancegroups") }
    /// One declared instance group.
    public func instanceGroup(_ name: String) throws(StoreError) -> StoreKey {
        try key("spec", "instancegroups", name + ".json")
    }
    /// All declared SSH keys.
    public func sshCredentials() throws(StoreError) -> StoreKey { try key("spec", "sshcredentials") }
    /// A declared SSH key.
    public func sshCredential(_ name: String) throws(StoreError) -> StoreKey {
        try key("spec", "sshcredentials", name + ".json")
    }
    /// The records of what was last applied from files.
    public func applied() throws(StoreError) -> StoreKey { try key("applied") }
    /// The record of what was last applied from files to one declared object.
    public func applied(to spec: StoreKey) throws(StoreError) -> StoreKey {
        try StoreKey(parts: applied().parts + spec.parts.dropFirst(2))
    }
    /// The pointer to the current generation.
    public func head() throws(StoreError) -> StoreKey { try key("head") }
    /// All generations.
    public func generations() throws(StoreError) -> StoreKey { try key("generations") }
    /// A generation's objects with their digests.
    public func manifest(_ generation: Int) throws(StoreError) -> StoreKey {
        try key("generations", String(generation), "manifest.json")
    }
    /// An object of a generation.
    public func object(_ name: String, in generation: Int) throws(StoreError) -> StoreKey {
        try StoreKey(
            parts: [clusterName, "generations", String(generation), "objects"]
                + name.split(separator: "/").map(String.init)
        )
    }
    /// The public parts of all keysets.
    public func keysets() throws(StoreError) -> StoreKey { try key("pki") }
    /// A keyset's public certificates.
    public func keyset(_ name: String) throws(StoreError) -> StoreKey { try key("pki", name + ".json") }
    /// The keys trusted to sign heads, for operators without the keyring.
    public func trust() throws(StoreError) -> StoreKey { try keyset("signing") }
    /// A secret, or a keyset with its private keys, for one reader.
    public func secret(_ name: String, for reader: SecretReader) throws(StoreError) -> StoreKey {
        try key("private", reader.rawValue, name + ".json")
    }
    /// All secrets of a reader.
    public func secrets(for reader: SecretReader) throws(StoreError) -> StoreKey {
        try key("private", reader.rawValue)
    }
    /// The operators' keyring, if it is kept in the store.
    public func keyring() throws(StoreError) -> StoreKey { try secret(Self.keyringName, for: .admin) }
    static let keyringName = "keyring"
    /// The addresses of all machines, where only control planes and operators can read them.
    public func addresses() throws(StoreError) -> StoreKey {
        try key("private", SecretReader.controlPlane.rawValue, "machines", "addresses.json")
    }
    /// The ``ChangeMarker``, where control planes can write it.
    public func changeMarker() throws(StoreError) -> StoreKey { try key("etcd", "changed") }
    /// The pieces of one of the ``StoredAgents``.
    public func agent(_ sha256: String) throws(StoreError) -> StoreKey { try key("agents", sha256) }
    /// All ``JoinTicket``s.
    public func joinTickets() throws(StoreError) -> StoreKey { try key("join") }
    /// A machine's ``JoinTicket``.
    public func joinTicket(of instance: String, as role: InstanceRole) throws(StoreError) -> StoreKey {
        try key("join", role.rawValue, instance + ".json")
    }
    /// Every ``Admission``.
    public func admissions() throws(StoreError) -> StoreKey { try key("admission") }
    /// A machine's ``Admission``.
    public func admission(of instance: String) throws(StoreError) -> StoreKey {
        try key("admission", instance + ".json")
    }
    /// The reports of all machines.
    public func statuses() throws(StoreError) -> StoreKey { try key("status") }
    /// An agent's report.
    public func status(of agent: String, on instance: String) throws(StoreError) -> StoreKey {
        try key("status", instance, agent + ".json")
    }
    /// All reports of one machine.
    public func statuses(on instance: String) throws(StoreError) -> StoreKey { try key("status", instance) }
    /// A machine's drift report.
    public func drift(on instance: String) throws(StoreError) -> StoreKey { try status(of: "drift", on: instance) }
    /// The request of a ``CertificateRenewal``; it does not end in `.json`, or it would be taken for a report.
    package func certificateRequest(of instance: String) throws(StoreError) -> StoreKey {
        try key("status", instance, Self.certificateRequestName)
    }
    static let certificateRequestName = "certificate-request"
    /// Its answer, in a folder that control planes of the local cloud can write to.
    package func renewedCertificate(of instance: String) throws(StoreError) -> StoreKey {
        try key("discovery", "certificates", instance + ".json")
    }
    /// The cloud account in which the cluster was built, which only operators read.
    package func account() throws(StoreError) -> StoreKey { try key("cloud", "account.json") }
    /// What commands tell each other while they run, which is no part of the cluster.
    package func jobs() throws(StoreError) -> StoreKey { try key("jobs") }
    /// A copy of the head that the last recovery has written.
    package func recoveredHead() throws(StoreError) -> StoreKey { try key("jobs", "recovered-head") }
    /// The lease of the job that publishes or changes the cloud.
    package func lease() throws(StoreError) -> StoreKey { try key("jobs", "lease.json") }

    /// The marks of unfinished changes of several objects.
    package func pendingChanges() throws(StoreError) -> StoreKey { try key("jobs", "pending") }

    /// The notes about objects that were written beside an update.
    package func races() throws(StoreError) -> StoreKey { try key("jobs", "races") }
    /// The progress of a rolling update, which only operators read.
    public func rollout() throws(StoreError) -> StoreKey { try key("rollout", "progress.json") }
    /// Tells control planes, which may not read ``rollout()``, that a rolling update is unfinished.
    package func rolloutMarker() throws(StoreError) -> StoreKey { try key("etcd", "rolling-update") }
    /// What control planes tell each other of their trials, where all of them may read and write.
    package func trialReports() throws(StoreError) -> StoreKey { try key("etcd", "trials") }

    /// One of those.
    package func trialReport(of group: String) throws(StoreError) -> StoreKey {
        try key("etcd", "trials", group + ".json")
    }

    /// The last report of a worker that has been replaced by a repair.
    package func repairReport(of instance: String, turn: Int) throws(StoreError) -> StoreKey {
        try key("repairs", "\(turn)-\(instance).json")
    }
    /// The progress of a takeover from kops, which only operators read.
    package func takeover() throws(StoreError) -> StoreKey { try key("rollout", "takeover.json") }
    /// The addresses of the API servers: one object, so that workers need not list.
    public func endpoints() throws(StoreError) -> StoreKey { try key("discovery", "api.json") }
    /// Everything of all etcd clusters.
    public func etcd() throws(StoreError) -> StoreKey { try key("etcd") }
    /// An object that the machines of an etcd cluster share, such as `identity.json` or `reports/a.json`.
    public func etcdRegister(_ etcdCluster: String, _ path: String) throws(StoreError) -> StoreKey {
        try StoreKey(parts: [clusterName, "etcd", etcdCluster] + path.split(separator: "/").map(String.init))
    }
    /// The identity of an etcd cluster, which its volumes must match.
    public func etcdIdentity(_ name: String) throws(StoreError) -> StoreKey { try key("etcd", name, "identity.json") }
    /// All backups of an etcd cluster, including incomplete ones.
    public func backups(of etcdCluster: String) throws(StoreError) -> StoreKey {
        try key("etcd", etcdCluster, "backups")
    }
    /// The sealed copies of the specs and keys, where control planes may read, write and delete large objects.
    package func recoveryCopies() throws(StoreError) -> StoreKey { try backups(of: "recovery") }
    /// The pieces of the audit log, at such a place too.
    package func auditSegments() throws(StoreError) -> StoreKey { try key("etcd", "audit", "backups", "segments") }
    /// The requests for a copy of that log.
    package func auditRequests() throws(StoreError) -> StoreKey { try key("etcd", "audit", "backups", "requests") }
    /// The digest of a machine's token for a store that kopslite has set up.
    package func token(of machine: String) throws(StoreError) -> StoreKey {
        try key("private", "admin", "tokens", "\(machine).json")
    }
    /// The ``RecoveryReceipt``.
    package func recoveryReceipt() throws(StoreError) -> StoreKey { try key("etcd", "recovery", "receipt.json") }
    /// One of the recovery copies; see ``RecoveryMirror`` for those in a second store.
    package func recoveryCopy(_ name: String) throws(StoreError) -> StoreKey {
        try key("etcd", "recovery", "backups", name)
    }
    /// An object of a backup: `meta.json`, `proof.json`, or a chunk by its number.
    public func backup(_ name: String, _ object: String, of etcdCluster: String) throws(StoreError) -> StoreKey {
        try key("etcd", etcdCluster, "backups", name, object)
    }
}

extension StateStore {
    /// Whether anything of a cluster has been published, or was about to be.
    package func hasGenerations(of layout: ClusterLayout) async throws -> Bool {
        try await children(of: layout.generations()) != StoreChildren()
    }

    /// The objects of a cluster, without those of ``ClusterLayout/jobs()``, which never show that it exists.
    package func contents(of layout: ClusterLayout) async throws -> [StoreKey] {
        let jobs = try layout.jobs().parts
        return try await list(layout.root()).filter { !$0.parts.starts(with: jobs) }
    }
}
