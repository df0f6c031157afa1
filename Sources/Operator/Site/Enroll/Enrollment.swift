// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import Etcd
import EtcdRecords
import Foundation
import Machines
import StateStore

/// Adds a machine to a bare-metal cluster.
package struct Enrollment: Sendable {
    /// The name of the machine's node; `nil` chooses one.
    package var machine: String?
    /// A disk or a directory on the machine, by etcd cluster; the default is `/var/lib/etcd-<name>`.
    package var etcdVolumes: [String: String] = [:]
    /// The machine's credentials for the store; `nil` looks in `$KOPSLITE_MACHINE_CREDENTIALS`.
    package var credentials: [UInt8]?
    /// How long the join document is valid; a worker's first certificate lasts a day.
    package var validity = Duration.seconds(3600)

    /// Is told when the first machine begins to serve its store.
    package var note: @Sendable (String) -> Void = { _ in }
    /// Whether the machine has the first machine's store at the same path; `nil` without ssh.
    var mountsStore: Bool?

    let login: SSHLogin
    let cluster: ResolvedCluster
    let repository: ClusterRepository
    let world: any World
    let group: InstanceGroup

    /// Checks that a machine fits into a group, without changing anything.
    ///
    /// - Throws: ``CommandFailure``.
    package init(
        of login: SSHLogin,
        named machine: String? = nil,
        into group: String,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) throws {
        guard !cluster.launching.providesMachines else {
            let others = repository.providers.all.filter { !$0.facts.launching.providesMachines }.map(\.name).joined(
                separator: " or "
            )
            throw CommandFailure(
                "the cloud \(cluster.cluster.spec.cloudProvider) launches the machines of \(cluster.name) itself",
                remedy: "raise the group's minSize, or create a cluster with --cloud \(others)"
            )
        }
        let isControlPlane = cluster.groups.first { $0.metadata.name == group }?.spec.role.role == .controlPlane
        if let member = cluster.hosts.first(where: { $0.name == machine && $0.role == .controlPlane }),
            member.login.address != login.address
        {
            throw Self.controlPlane(member, of: cluster)
        }
        if isControlPlane { try LocalStore.refuseSecondControlPlane(at: login.address, of: cluster, in: repository) }
        guard let found = cluster.groups.first(where: { $0.metadata.name == group }) else {
            throw CommandFailure(
                "there is no instance group \(group) in \(cluster.name)",
                remedy: "existing instance groups: \(cluster.groups.map(\.metadata.name).joined(separator: ", "))"
            )
        }
        try cluster.requireMachineAddress(login.address, for: "the new machine")
        guard login.isValid else { throw CommandFailure("\"\(login.user ?? "")\" is not a user name") }
        let former =
            (cluster.hosts.first { $0.login.address == login.address } ?? cluster.hosts.first { $0.name == machine })?
            .login
        self.machine = machine
        self.login = SSHLogin(
            address: login.address,
            user: login.user ?? former?.user,
            port: login.port ?? former?.port
        )
        (self.group, self.cluster, self.repository, self.world) = (found, cluster, repository, world)
    }

    /// The refusal to enroll a control plane anew.
    static func controlPlane(_ host: EnrolledHost, of cluster: ResolvedCluster) -> CommandFailure {
        CommandFailure(
            "\(host.name) is already enrolled as a control plane of \(cluster.name), at \(host.login.address)",
            remedy: "use another --machine and --host; if \(host.name) has a new address, "
                + cluster.advice(forNewAddressOf: host)
        )
    }

    /// Lists the new address of a worker that ssh does not reach, and returns the line that tells it.
    package func lineForNewAddress() async throws -> String {
        guard let listed = cluster.hosts.first(where: { $0.name == machine }) else {
            throw CommandFailure(
                "--script is for an enrolled worker with a new address, and needs its name in --machine",
                remedy: "a new machine joins without ssh by kopslite export join \(cluster.name) --host ADDRESS"
            )
        }
        return try await WorkerAddressChange(of: listed, by: self).line()
    }

    /// Records the machine and returns its signed join document, which replaces any earlier one.
    package func document() async throws -> [UInt8] { try await issue().signed }

    /// The machine that is already enrolled at this address.
    var known: EnrolledHost? { cluster.hosts.first { $0.login.address == login.address } }

    /// Refuses a machine for which the cluster has no place, without changing anything.
    package func requirePlace() async throws {
        let host = try await host()
        _ = try (volumes.all(), adding(host, to: cluster.hosts))
        try await refuseRunningMember(besides: host)
    }

    private func host() async throws -> EnrolledHost {
        EnrolledHost(name: try await name(), group: group.metadata.name, role: group.spec.role.role, login: login)
    }

    func issue(withCredentials: Bool = true) async throws -> (document: JoinDocument, signed: [UInt8]) {
        let host = try await host()
        let machine = ResolvedMachine(name: host.name, group: host.group, role: host.role)
        let generation = try await generation()
        let keyring = try await repository.currentKeyring(of: cluster.name)
        try await requirePlace()
        let server = try await server(isStarted: withCredentials)
        var boot = BootConfig(
            store: server?.url ?? repository.store.url,
            clusterName: cluster.name,
            instanceGroup: host.group,
            instance: host.name,
            address: login.address,
            trust: keyring.trust
        )
        boot.minimumGeneration = generation.number
        let config = try await NodeConfig("nodes/\(host.group).json", in: generation)
        (boot.egressProxy, boot.trustBundle) = (config.egressProxy, config.trustBundle)
        var access: [UInt8]?
        if withCredentials {
            access = try await StoreAccessGrant(
                for: machine,
                to: boot.store,
                given: credentials,
                server: server,
                keyring: keyring,
                in: repository,
                world
            ).credentials
        }
        // nodeup reads documents of up to 1 MiB.
        guard access?.count ?? 0 <= 512 << 10 else {
            throw CommandFailure(
                "the credentials of \(host.name) exceed 512 KiB",
                remedy: "check that this is the right file"
            )
        }
        let document = JoinDocument(
            boot: boot,
            role: host.role,
            volumes: try volumes.all(),
            credentials: access.map { Data($0) },
            expires: world.now + TimeInterval(validity.components.seconds)
        )
        let issuer = try await MachineKeyIssuer(repository.secrets(of: cluster.name), now: world.now)
        let keys = try IssuedKeys(
            machine: issuer.key(of: machine),
            reader: keyring.key(of: SecretReader(host.role))
        )
        try await list.changeHosts { $0 = try adding(host, to: $0) }
        try await list.record(JoinTicket(of: document, in: repository.store).issue(keys), of: host.name)
        // Without it, a recovery only lacks this host.
        _ = await RecoveryCopy(of: cluster.name, in: repository).renew(now: world.now)
        return (document, try document.signed(by: keyring.signing))
    }

    /// The server of this machine's store, if kopslite has set it up or is about to.
    var localServer: LocalStoreServer? {
        LocalStoreServer(of: cluster, in: repository, world).flatMap { $0.address == login.address ? nil : $0 }
    }

    func server(isStarted: Bool) async throws -> ServerRecord? {
        let record = try await ServerRecord(in: repository.store)
        guard let localServer else {
            guard let record, record.url == repository.store.url else { return nil }
            guard group.spec.role.role == .controlPlane, record.url.hasPrefix("https://\(login.address):") else {
                return record
            }
            throw CommandFailure(
                "\(login.address) serves the state store, so it cannot be a control plane",
                remedy: "choose another machine"
            )
        }
        // Without a server, only machines that share the directory can have reported.
        let reports = try await repository.store.list(ClusterLayout(clusterName: cluster.name).statuses())
        let hasOthers = cluster.hosts.contains { host in
            host.login.address != localServer.address && reports.contains { $0.parts.dropLast().last == host.name }
        }
        let isShared = record == nil && (mountsStore ?? hasOthers)
        guard isStarted, !isShared else { return record }
        return try await localServer.serve(note: note)
    }

    /// The current generation, which has to describe the group as its spec does.
    func generation() async throws -> Generation {
        let standing = try await repository.standing(of: cluster.name)
        if let fault = standing.fault { throw fault }
        let name = "nodes/\(group.metadata.name).json"
        guard let current = standing.generation,
            try await unlessDamaged({ try await NodeConfig(name, in: current) })?.role == group.spec.role.role
        else {
            throw CommandFailure(
                "instance group \(group.metadata.name) has not been published yet",
                remedy: "run kopslite update cluster \(cluster.name) --yes"
            )
        }
        return current
    }

    private var list: MachineAddresses {
        MachineAddresses(store: repository.store, layout: ClusterLayout(clusterName: cluster.name))
    }

    private var volumes: HostVolumes { HostVolumes(cluster: cluster, group: group, paths: etcdVolumes) }

    private func name() async throws -> String {
        // A machine keeps its ticket even if the store loses the list, and its certificate even if it is deleted.
        let tickets = try await repository.store.list(ClusterLayout(clusterName: cluster.name).joinTickets())
        let taken = Set(cluster.hosts.map(\.name) + tickets.compactMap { $0.parts.last?.replacing(".json", with: "") })
            .union(try await list.deleted())
        let numbered = (1...).lazy.map { "\(group.metadata.name)-\($0)" }.first { !taken.contains($0) }
        let name = machine ?? known?.name ?? numbered ?? ""
        guard DNSName.isLabel(name), name != "localhost" else {
            throw CommandFailure(
                "\"\(name)\" cannot be the name of a node",
                remedy: "choose one of lower-case letters, digits and dashes with --machine"
            )
        }
        return name
    }

    private func adding(_ host: EnrolledHost, to hosts: [EnrolledHost]) throws -> [EnrolledHost] {
        let others = hosts.filter { ($0.name, $0.group, $0.login.address) != (host.name, host.group, login.address) }
        func deletion(of other: EnrolledHost) -> String {
            "first run kopslite delete instance \(other.name) --name \(cluster.name)"
        }
        if let other = others.first(where: { $0.name == host.name || $0.login.address == login.address }) {
            if cluster.isOnlyControlPlane(other) { throw Self.controlPlane(other, of: cluster) }
            let move =
                other.role == .controlPlane
                ? "" : "; if it has a new address, \(cluster.advice(forNewAddressOf: other))"
            throw CommandFailure(
                "machine \(other.name) is already enrolled in \(other.group), at \(other.login.address)",
                remedy: "use another --machine and --host, or \(deletion(of: other))\(move)"
            )
        }
        let peers = others.filter { $0.group == host.group }
        guard peers.count < group.spec.maxSize ?? 1 || others.count < hosts.count else {
            let replacement = peers.first.map {
                "each control plane has its own group; to replace this one, \(deletion(of: $0))"
            }
            throw CommandFailure(
                "instance group \(host.group) is full",
                remedy: host.role == .controlPlane ? replacement : "raise its maxSize"
            )
        }
        return others + [host]
    }

    /// Deleting a machine does not stop it, and two machines must not act as the same member.
    private func refuseRunningMember(besides host: EnrolledHost) async throws {
        let place = EtcdPlace(cluster.name, cluster.etcd.name, in: repository.store)
        guard let member = volumes.member(of: place.etcdCluster),
            let report = try await place.registers.readReplaceable(.report(of: member)).value,
            report.isRunning, (report.machine, report.address) != (host.name, login.address)
        else { return }
        throw CommandFailure(
            "machine \(report.machine) still runs member \(member) of etcd",
            remedy:
                "to replace it, run nodeup reset on it or turn it off, then kopslite delete instance \(report.machine) --name \(cluster.name)"
        )
    }
}
