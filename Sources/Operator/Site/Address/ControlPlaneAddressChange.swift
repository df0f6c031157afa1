// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import Specs
import StateStore

/// What `init --address` does on the only control plane of a cluster; it can be run again after any interruption.
package struct ControlPlaneAddressChange {
    /// The address in the machine's boot configuration, which is changed last.
    private let former: String
    private let change: AddressChange
    /// The spec with the machine's new network; `nil` if that stays the same.
    private let spec: Replacement?
    private let isServed: Bool

    package var apiPort: Int { cluster.network.apiPort }
    private var address: String { change.address }
    private var cluster: ResolvedCluster { change.cluster }
    private var workers: [EnrolledHost] { cluster.hosts.filter { $0.role != .controlPlane } }

    /// Throws what would stop the change, and changes nothing.
    package init(
        of machine: JoinedMachine,
        to address: String,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        var cluster = try await ClusterResolver(in: repository).resolvedToInspect(machine.cluster)
        let listed = try Self.onlyControlPlane(machine, of: cluster)
        let network = try await LocalHost(in: world).address(chosen: address).network
        try await repository.currentKeyring(of: cluster.name, isPreview: true)
        if IPv4Address(address).map(cluster.networkCIDR.contains) == true {
            spec = nil
        } else {
            let original = APIObject.cluster(try await repository.existing(cluster.name))
            let changed = try FieldEdit.apply([FieldEdit(setting: "spec.networkCIDR=\(network)")], to: original)
            let replacement = try await Replacement(changing: original, to: changed, by: world.author, in: repository)
            try await replacement.merged.check(in: repository)
            let hosts = cluster.hosts
            cluster = try ResolvedCluster(
                Cluster(document: changed.document),
                groups: try await repository.groups(of: cluster.name),
                store: repository.store.url,
                clouds: repository.providers.rules
            )
            (cluster.hosts, spec) = (hosts, replacement)
        }
        let login = SSHLogin(address: address, user: listed.login.user, port: listed.login.port)
        change = try AddressChange(of: listed, to: login, in: cluster, repository, world)
        former = machine.address
        isServed = try await ServerRecord(in: repository.store) != nil && repository.store.url == LocalStore.url
    }

    /// The steps, a line each.
    package var preview: [String] {
        var steps = ["take a backup of etcd, which stops the API"]
        if spec != nil { steps.append("set spec.networkCIDR to \(cluster.networkCIDR)") }
        steps.append("move \(change.host.name) from \(former) to \(address): its certificates, etcd and the kubeconfig")
        guard isServed else { return steps }
        steps.append("serve the state store at \(address), with a new certificate")
        if !workers.isEmpty {
            steps.append("tell these workers over ssh: \(workers.map(\.name).joined(separator: ", "))")
        }
        return steps
    }

    /// Takes the backup, and changes the store and its server.
    package func record(progress: (String) -> Void) async throws {
        let (repository, world) = (change.repository, change.world)
        if change.listed.login.address != address,
            let backup = try await StoppedEtcdBackup(of: cluster, in: repository, world).take(before: "a new address")
        {
            progress("took the backup \(backup)")
        }
        if let spec {
            try await spec.apply()
            progress(
                "set spec.networkCIDR to \(cluster.networkCIDR); once all machines are in it, run kopslite update cluster \(cluster.name) --yes"
            )
        }
        try await change.record {
            guard isServed else { return }
            var moved = cluster
            moved.hosts = try await repository.hosts(of: cluster.name)
            try await LocalStoreServer(of: moved, in: repository, world)?.serve(note: progress)
        }
    }

    /// Tells this machine and the workers, and waits for its Node; returns what is left to do for workers that were not reached.
    package func apply(progress: (String) -> Void) async throws -> [String] {
        try await tell(change.host, through: RootShell(in: change.world))
        progress("told \(change.host.name) of its address \(address)")
        var left: [String] = []
        // With another store, workers find the API's new address there.
        for worker in isServed ? workers : [] {
            do {
                try await tell(worker, through: RootShell(worker.login, in: change.world))
                progress("told \(worker.name) of the store's new address")
            } catch let error where !(error is CancellationError) {
                left += [
                    "\(worker.name) has not been told, so it has neither the store nor the API: \(CommandFailure.reason(of: error))",
                    " * If it has a new address too, \(cluster.advice(forNewAddressOf: worker))",
                    " * If it still has \(worker.login.address), repeat this command later, or run this line there as root:",
                    try await change.script(for: worker).line,
                ]
            }
        }
        do { try await change.awaitNode(progress: progress) } catch {
            left.forEach(progress)
            throw error
        }
        return left
    }

    private func tell(_ host: EnrolledHost, through shell: RootShell) async throws {
        try await shell.run(["sh", "-s"], input: Array(try await change.script(for: host).text.utf8))
    }

    private static func onlyControlPlane(_ machine: JoinedMachine, of cluster: ResolvedCluster) throws -> EnrolledHost {
        guard let listed = cluster.hosts.first(where: { $0.name == machine.name }) else {
            throw CommandFailure(
                "this machine, \(machine.name), is not enrolled in \(cluster.name)",
                remedy: "see kopslite get instances --name \(cluster.name)"
            )
        }
        guard cluster.isOnlyControlPlane(listed) else {
            throw CommandFailure(
                "\(listed.name) is not the only control plane of \(cluster.name), so init does not change its address",
                remedy: cluster.advice(forNewAddressOf: listed)
            )
        }
        return listed
    }
}
