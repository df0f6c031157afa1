// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
import Core
import Foundation
import StateStore

/// Turns a cluster's instance groups into machines for its cloud.
struct MachineRenderer {
    let cluster: ResolvedCluster
    /// The URL of the store, for the machines.
    let store: String
    /// The keys for the machines' secrets; `nil` before they are created.
    let keyring: Keyring?
    let credentials: MachineCredentials
    let nodeup: AssetLock.Entry?
    /// The oldest generation that new machines may follow.
    var generation: Int?
    /// The keys of the machines that may be launched, by name.
    var keys: [String: MachineKey] = [:]

    /// The key in a machine's template that tells an image named by its group from the default.
    static let chosenImage = "chosen image"

    init(
        _ cluster: ResolvedCluster,
        _ lock: AssetLock,
        _ keyring: Keyring?,
        in repository: ClusterRepository,
        _ world: any World
    ) {
        self.cluster = cluster
        self.keyring = keyring
        store = repository.store.url
        credentials = MachineCredentials(environment: world.environment)
        nodeup = lock.assets.first { $0.name == AssetInventory.agent }
    }

    var requiredNodeup: AssetLock.Entry {
        get throws {
            guard let nodeup else {
                throw Failure(
                    .permanent,
                    code: "asset-unknown",
                    "the file repository has no nodeup",
                    hint: "make release"
                )
            }
            return nodeup
        }
    }

    func all() throws -> [DesiredMachine] {
        cluster.facts.launch == .byName ? try cluster.machines.map(machine) : []
    }

    func machine(_ machine: ResolvedMachine) throws -> DesiredMachine {
        if cluster.facts.launchesWithTickets { return try ticketed(machine) }
        let nodeup = try requiredNodeup
        let template = try UserData.template(
            store: store,
            clusterName: cluster.name,
            instanceGroup: machine.group,
            trust: keyring?.trust ?? [],
            minimumGeneration: generation,
            nodeup: nodeup.asset,
            platform: cluster.rules.name,
            proxy: cluster.egressProxy
        )
        let group = cluster.groups.first { $0.metadata.name == machine.group }?.spec
        var desired = DesiredMachine(
            name: machine.name,
            instanceGroup: machine.group,
            role: machine.role,
            zone: machine.zone,
            userData: UserData.combining(
                template,
                with: group?.additionalUserData ?? [],
                compressing: group?.compressUserData
            ),
            confidential: try confidential(machine),
            labels: cluster.cloudLabels(of: machine.group)
        )
        desired.image = group?.image
        desired.template = [
            "image": group?.image ?? cluster.rules.defaults.image ?? "",
            "additionalUserData": UserData.combining("", with: group?.additionalUserData ?? []).utf8.sha256,
            "nodeup": nodeup.sha256,
            "reader key": try keyring?.key(of: SecretReader(machine.role)).id ?? "",
            "zone": machine.zone,
        ]
        desired.template[Self.chosenImage] = group?.image == nil ? nil : "yes"
        return desired
    }

    /// A machine with only the operator's part of its user-data; ``TicketIssuer`` makes the rest when it is launched.
    private func ticketed(_ machine: ResolvedMachine) throws -> DesiredMachine {
        let group = cluster.groups.first { $0.metadata.name == machine.group }
        var desired = DesiredMachine(
            name: machine.name,
            instanceGroup: machine.group,
            role: machine.role,
            zone: machine.zone,
            userData: UserData.combining("", with: group?.spec.additionalUserData ?? []),
            labels: cluster.cloudLabels(of: machine.group)
        )
        (desired.image, desired.template) = (group?.spec.image, try group.map(template) ?? [:])
        let volumes = DesiredVolumes(cluster: cluster).all.filter { $0.machine == machine.name }.map(\.name).sorted()
        for (part, text) in [
            "image": desired.image ?? "", "zone": machine.zone,
            "disk": "\(desired.template["disk"] ?? "") \(volumes.joined(separator: " "))",
        ] {
            desired.template[part] = String(text.utf8.sha256.prefix(8))
        }
        return desired
    }

    private func confidential(_ machine: ResolvedMachine) throws -> [ConfidentialFile] {
        var files: [ConfidentialFile] = []
        if let key = try keyring?.key(of: SecretReader(machine.role)) {
            files.append(ConfidentialFile(path: ReaderKey.path, bytes: try key.encoded()))
        }
        if let key = keys[machine.name] {
            files.append(ConfidentialFile(path: MachineKey.path, bytes: try key.encoded()))
        }
        if let bytes = try credentials.bytes(for: machine, store: store) {
            files.append(ConfidentialFile(path: BootConfig.credentialsPath, bytes: bytes))
        }
        return files
    }
}

extension SecretReader {
    /// The reader for machines of a role.
    package init(_ role: InstanceRole) {
        switch role {
        case .controlPlane: self = .controlPlane
        case .node: self = .node
        }
    }
}
