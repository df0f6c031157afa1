// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import HostFiles
import SystemPackage

/// A machine, which an update never replaces: only its volumes and labels change, and it is started if it is stopped.
struct LocalMachine: CloudObject {
    /// What a machine is created from; an existing machine is not compared with it.
    struct Launch: Sendable {
        let desired: DesiredMachine
        let address: IPv4Address
        let store: String?
        let fileRepository: String?
        let network: ResourceReference
        var backupDirectories: [String] = []
    }

    static let kind = "machine"

    let name: String
    /// `nil` for a machine that is no longer declared.
    var launch: Launch?
    var labels: [String: String] = [:]
    var volumes: [LocalVolume] = []
    var isComplete = true
    var isRunning = true

    var attributes: [String: AttributeValue] {
        guard let launch else { return [:] }
        var all: [String: AttributeValue] = [
            "network": .reference(launch.network),
            "labels": .map(labels.mapValues { .text($0) }),
            "state": .text(isRunning ? "running" : "stopped"),
        ]
        if isComplete { all["machine"] = .text("\(launch.desired.role.rawValue) \(launch.address)") }
        if !volumes.isEmpty { all["attached"] = .list(volumes.map { .reference($0.reference) }) }
        return all
    }

    static func action(changing attributes: Set<String>) -> PlanEntry.Action {
        attributes == ["state"] ? .start : .modify
    }

    static func cost(of action: PlanEntry.Action, changing attributes: Set<String>) -> MachineCost {
        action == .delete ? .drain : .nothing
    }

    func find(in host: LocalHostReader) throws -> LocalMachine? {
        guard launch != nil else { return host.layout.machine(name).exists ? self : nil }
        var found = self
        guard let record = try host.machine(name), host.layout.files(name).isDirectory else {
            (found.isComplete, found.isRunning) = (false, false)
            return found
        }
        found.labels = record.labels ?? [:]
        found.isRunning = try host.isRunning(record)
        // A stopped machine gets all its volumes when it starts.
        if found.isRunning {
            let announced = try host.announcement(name)?.volumes ?? []
            found.volumes = volumes.filter { volume in
                announced.contains { $0.name == volume.name && $0.labels == volume.record?.labels }
            }
        }
        return found
    }

    func write(_ changed: Set<String>, over found: LocalMachine?, in host: LocalHost) async throws {
        if changed.contains("machine"), let launch { try await create(launch, on: host) }
        if changed.contains("labels"), var record = try host.reader.machine(name) {
            record.labels = labels.isEmpty ? nil : labels
            try FileTree.host.write(LocalJSON.encode(record), to: host.layout.record(ofMachine: name))
        }
        if changed.contains("state") { try await host.start(name) }
        if changed.contains("attached") { try await host.attachVolumes(to: name) }
    }

    func delete(in host: LocalHost) async throws { try await host.removeMachine(name) }

    private func create(_ launch: Launch, on host: LocalHost) async throws {
        let desired = launch.desired
        guard let base = host.bases[desired.image] else {
            throw Failure(
                .permanent,
                code: "base-missing",
                "cannot create machine \(name): its base file system is missing",
                hint: "run update cluster, which prepares it"
            )
        }
        // An incomplete machine that was started may have left mounts.
        try await LocalMounts.unmount(below: host.layout.rootFileSystem(name))
        let record = MachineRecord(
            name: name,
            instanceGroup: desired.instanceGroup,
            role: desired.role,
            zone: desired.zone,
            address: launch.address.description,
            instanceID: "i-" + String(UInt64.random(in: 1 << 60...UInt64.max), radix: 16),
            base: base.string,
            store: launch.store,
            fileRepository: launch.fileRepository,
            labels: desired.labels.isEmpty ? nil : desired.labels,
            template: desired.launchDigest.parts,
            backupDirectories: launch.backupDirectories.isEmpty ? nil : launch.backupDirectories
        )
        try host.layout.machine(name).makeDirectory(mode: 0o700)
        try FileTree.host.write(LocalJSON.encode(record), to: host.layout.record(ofMachine: name))
        try await LocalRootFileSystem(
            names: host.names,
            record: record,
            userData: desired.userData,
            confidential: desired.confidential,
            nodeup: host.nodeup
        ).make(at: host.layout.files(name), by: host.layout.unfinishedFiles(name))
    }
}
