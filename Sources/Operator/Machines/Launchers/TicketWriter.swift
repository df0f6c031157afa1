// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import StateStore

/// Puts into the tickets of machines all that does not depend on their cloud.
struct TicketWriter {
    let renderer: MachineRenderer

    private var cluster: ResolvedCluster { renderer.cluster }

    /// A machine's two keys for the store: the one in its user-data, and the one in its ticket.
    func credentials(of machine: DesiredMachine) throws -> (join: [UInt8], own: [UInt8]) {
        let files = renderer.credentials
        guard let join = try files.bytesToJoin(store: renderer.store),
            let own = try files.bytes(for: ResolvedMachine(machine), store: renderer.store)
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
        try files.refuseOperatorKey(among: [join, own], store: renderer.store)
        return (join, own)
    }

    /// By the names of the machines; nothing is written to the store yet.
    func tickets(of machines: [DesiredMachine]) async throws -> [String: PendingTicket] {
        let repository = renderer.repository
        let secrets = try await repository.secrets(of: cluster.name)
        let keyring = try await repository.currentKeyring(of: cluster.name)
        let issuer = try await MachineKeyIssuer(secrets, now: renderer.world.now)
        return try machines.reduce(into: [:]) { tickets, machine in
            let credentials = try credentials(of: machine)
            var keys = try IssuedKeys(
                machine: issuer.key(of: ResolvedMachine(machine)),
                reader: keyring.key(of: SecretReader(machine.role))
            )
            keys.credentials = Data(credentials.own)
            tickets[machine.name] = PendingTicket(
                boot: boot(of: machine, trusting: keyring),
                role: machine.role,
                network: cluster.networkCIDR.description,
                joinCredentials: credentials.join,
                keys: keys,
                signing: keyring.signing,
                script: try script(for: machine.instanceGroup),
                store: repository.store
            )
        }
    }

    private func boot(of machine: DesiredMachine, trusting keyring: Keyring) -> BootConfig {
        var boot = BootConfig(
            store: renderer.store,
            clusterName: cluster.name,
            instanceGroup: machine.instanceGroup,
            instance: machine.name,
            // The machine finds it out by itself.
            address: "",
            trust: keyring.trust
        )
        boot.minimumGeneration = renderer.generation
        boot.egressProxy = cluster.egressProxy
        return boot
    }

    private func script(for group: String) throws -> PendingTicket.Script {
        var nodeup = try renderer.requiredNodeup(of: group)
        var reading = ""
        if nodeup.asset.isInStore {
            let folder = try renderer.layout.agent(nodeup.sha256)
            let program = String(decoding: PackageResources.read_nodeup_py, as: UTF8.self)
            reading =
                "JOIN_DOCUMENT=$document python3 - \("\(folder)".shellQuoted) \(nodeup.size ?? 0) <<'PYTHON'\n\(program)PYTHON"
            nodeup.sources = []
        }
        // It is split before anything is filled in, so that no value is taken for the document's place.
        let parts = String(decoding: PackageResources.launch_sh, as: UTF8.self)
            .components(separatedBy: "{{JOIN_DOCUMENT}}")
        let installation = ["INSTALL_NODEUP": "\n\(reading)\n\(UserData.installing([nodeup]))"]
        return (
            head: UserData.exporting(cluster.egressProxy, trusting: TrustBundle(of: cluster).text, in: parts[0]),
            tail: UserData.filling(Array(parts[1].utf8), with: installation)
        )
    }
}

extension ResolvedMachine {
    fileprivate init(_ machine: DesiredMachine) {
        self.init(name: machine.name, group: machine.instanceGroup, role: machine.role)
    }
}
