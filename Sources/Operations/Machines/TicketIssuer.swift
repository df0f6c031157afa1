// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import StateStore

/// Writes the tickets of the machines that an update launches, and their user-data; see <doc:0007-join-documents>.
///
/// User-data stays readable, so its key for the store only reaches tickets. The machine's own key is sealed in its ticket.
struct TicketIssuer: Sendable {
    let renderer: MachineRenderer
    let repository: ClusterRepository
    let world: any World

    private var cluster: ResolvedCluster { renderer.cluster }
    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }

    /// `nil` in a cloud that launches machines in another way.
    var launch: TicketLaunch? {
        guard cluster.facts.launchesWithTickets else { return nil }
        return TicketLaunch(
            of: cluster,
            check: { _ = try credentials(of: $0) },
            issue: { try await issue($0, volumes: $1, at: $2) }
        )
    }

    private func credentials(of machine: DesiredMachine) throws -> (join: [UInt8], own: [UInt8]) {
        let (files, store) = (renderer.credentials, repository.store.url)
        guard let join = try files.bytesToJoin(store: store),
            let own = try files.bytes(for: ResolvedMachine(machine), store: store)
        else {
            throw CommandFailure(
                "the machines of \(cluster.name) have no keys for the state store",
                remedy:
                    "put them into the files join, control-plane and node of a directory, and name it in KOPSLITE_MACHINE_CREDENTIALS; to see what one needs: kopslite toolbox policy \(cluster.name) --role join"
            )
        }
        guard join != own || machine.role == .node else {
            throw CommandFailure(
                "the key join is that of \(machine.name), but user-data stays readable",
                remedy: "give control planes a key of their own"
            )
        }
        try files.refuseOperatorKey(among: [join, own], store: store)
        return (join, own)
    }

    private func issue(
        _ machine: DesiredMachine,
        volumes: [AnnouncedVolume],
        at placement: MachinePlacement
    ) async throws -> String {
        let (credentials, secrets) = (try credentials(of: machine), try await repository.secrets(of: cluster.name))
        let keyring = try await repository.currentKeyring(of: cluster.name)
        var boot = BootConfig(
            store: repository.store.url,
            clusterName: cluster.name,
            instanceGroup: machine.instanceGroup,
            instance: machine.name,
            address: "",
            trust: keyring.trust
        )
        (boot.minimumGeneration, boot.egressProxy, boot.placement) = (
            renderer.generation, cluster.egressProxy, placement
        )
        var document = JoinDocument(
            boot: boot,
            role: machine.role,
            volumes: volumes,
            credentials: Data(credentials.join),
            expires: world.now + 3600
        )
        document.network = cluster.networkCIDR.description
        var keys = try await IssuedKeys(
            machine: MachineKeyIssuer(secrets, now: world.now).key(of: ResolvedMachine(machine)),
            reader: keyring.key(of: SecretReader(machine.role))
        )
        keys.credentials = Data(credentials.own)
        try await forgetPredecessor(of: machine)
        try await JoinTicket(of: document, in: repository.store).issue(keys)
        let group = cluster.groups.first { $0.metadata.name == machine.instanceGroup }?.spec
        return UserData.combining(
            try script(joiningWith: document.signed(by: keyring.signing)),
            with: group?.additionalUserData ?? [],
            compressing: group?.compressUserData
        )
    }

    /// Its reports would be taken for the new machine's, and a worker's Node has a provider ID that cannot be changed.
    private func forgetPredecessor(of machine: DesiredMachine) async throws {
        guard try await repository.store.read(layout.joinTicket(of: machine.name, as: machine.role)) != nil else {
            return
        }
        let leftovers = MachineLeftovers(
            clusterName: cluster.name,
            store: repository.store,
            kubeAPI: { try await world.kubeAPI(of: cluster, in: repository) },
            clock: world.clock,
            now: world.now
        )
        _ = try await leftovers.remove(of: [machine.name], tries: machine.role == .node ? 1 : 0)
    }

    private func script(joiningWith document: [UInt8]) throws -> String {
        var nodeup = try renderer.requiredNodeup.asset
        var reading = ""
        if nodeup.isInStore {
            let (folder, program) = (
                try layout.agent(nodeup.sha256), String(decoding: PackageResources.read_nodeup_py, as: UTF8.self)
            )
            reading =
                "JOIN_DOCUMENT=$document python3 - \("\(folder)".shellQuoted) \(nodeup.size ?? 0) <<'PYTHON'\n\(program)PYTHON"
            nodeup.sources = []
        }
        let values = [
            "JOIN_DOCUMENT": String(decoding: document, as: UTF8.self).trimmingCharacters(in: .newlines),
            "INSTALL_NODEUP": "\n\(reading)\n\(UserData.installing(nodeup))",
        ]
        return UserData.exporting(cluster.egressProxy, in: UserData.filling(PackageResources.launch_sh, with: values))
    }
}

extension ResolvedMachine {
    fileprivate init(_ machine: DesiredMachine) {
        self.init(name: machine.name, group: machine.instanceGroup, role: machine.role)
    }
}
