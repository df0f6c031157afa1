// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import StateStore

/// Launches machines on this host, which puts their keys into their file systems.
struct LocalLauncher: Launcher {
    func machines(_ machines: [ResolvedMachine], from renderer: MachineRenderer) throws -> [DesiredMachine] {
        try machines.map { try machine($0, from: renderer) }
    }

    /// Adds nodeup if it is in the store, which the user-data of local machines cannot read.
    func equipping(
        _ desired: DesiredCloud,
        for changes: [PlanEntry],
        in cloud: any Cloud,
        from renderer: MachineRenderer
    ) async throws -> DesiredCloud {
        guard let group = desired.machines.first?.instanceGroup, let asset = renderer.nodeup(of: group)?.asset,
            asset.isInStore
        else { return desired }
        var desired = desired
        desired.nodeup = try await StoredAgents(store: renderer.repository.store, layout: renderer.layout).read(asset)
        return desired
    }

    /// A machine whose group names no image keeps the default of its day.
    func expected(_ digest: LaunchDigest, ofMachineFrom old: LaunchDigest) -> LaunchDigest {
        var digest = digest
        if digest[.chosenImage] == nil, old[.chosenImage] == nil { digest[.image] = nil }
        return digest
    }

    private func machine(_ machine: ResolvedMachine, from renderer: MachineRenderer) throws -> DesiredMachine {
        let cluster = renderer.cluster
        let group = renderer.group(machine.group)?.spec
        let ownParts = group?.additionalUserData ?? []
        let script = try renderer.script(for: machine.group)
        var desired = DesiredMachine(
            name: machine.name,
            instanceGroup: machine.group,
            role: machine.role,
            zone: machine.zone,
            userData: UserData.combining(script, with: ownParts, compressing: group?.compressUserData),
            confidential: try secrets(of: machine, from: renderer),
            labels: cluster.cloudLabels(of: machine.group)
        )
        desired.image = group?.image
        desired.launchDigest[.image] = group?.image ?? cluster.rules.defaults.image ?? ""
        desired.launchDigest[.chosenImage] = group?.image == nil ? nil : "yes"
        desired.launchDigest[.additionalUserData] = UserData.combining("", with: ownParts).utf8.sha256
        desired.launchDigest[.nodeup] = try renderer.requiredNodeup(of: machine.group).sha256
        desired.launchDigest[.readerKey] = try renderer.keyring?.key(of: SecretReader(machine.role)).id ?? ""
        desired.launchDigest[.zone] = machine.zone
        return desired
    }

    private func secrets(of machine: ResolvedMachine, from renderer: MachineRenderer) throws -> [ConfidentialFile] {
        var files: [ConfidentialFile] = []
        if let key = try renderer.keyring?.key(of: SecretReader(machine.role)) {
            files.append(ConfidentialFile(path: ReaderKey.path, bytes: try key.encoded()))
        }
        if let key = renderer.keys[machine.name] {
            files.append(ConfidentialFile(path: MachineKey.path, bytes: try key.encoded()))
        }
        if let bytes = try renderer.credentials.bytes(for: machine, store: renderer.store) {
            files.append(ConfidentialFile(path: BootConfig.credentialsPath, bytes: bytes))
        }
        return files
    }
}
