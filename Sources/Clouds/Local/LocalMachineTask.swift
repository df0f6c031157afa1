// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import SystemPackage

/// An existing and running machine.
///
/// Only volumes and labels of an existing machine are updated; any other change requires a new machine.
struct LocalMachineTask: LocalTask {
    struct Found: Sendable, Equatable {
        var record: MachineRecord
        var isComplete: Bool
        var isRunning: Bool
        /// The labels of the announced volumes, by name.
        var attached: [String: [String: String]]
    }

    enum Step: LocalStep {
        case create(address: String, role: String)
        case start
        case attach(volumes: [String])
        case label(from: [String: String], to: [String: String])

        var change: Change {
            switch self {
            case .create(let address, let role): Change("machine", to: .text("\(role) \(address)"))
            case .start: Change("state", from: .text("stopped"), to: .text("running"))
            case .attach(let volumes): Change("attached", to: .text(volumes.joined(separator: " ")))
            case .label(let old, let new): Change("labels", from: .text(Self.text(old)), to: .text(Self.text(new)))
            }
        }

        var action: ResourceChange.Action {
            switch self {
            case .create: .create
            case .start: .start
            case .attach, .label: .modify
            }
        }

        private static func text(_ labels: [String: String]) -> String {
            labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: " ")
        }
    }

    let desired: DesiredMachine
    let address: IPv4Address
    let store: String?
    let fileRepository: String?
    let volumes: [VolumeRecord]
    let network: TaskID

    let kind = "machine"
    var name: String { desired.name }
    var after: [TaskID] { [network] + volumes.map { LocalVolumeTask.id(of: $0.name) } }

    func find(on host: LocalHostReader) async throws -> Found? {
        guard let record = try host.machine(name) else { return nil }
        let attached = try host.announcement(name)?.volumes.map { ($0.name, $0.labels) } ?? []
        return Found(
            record: record,
            isComplete: LocalFiles.isDirectory(host.layout.files(name)),
            isRunning: try host.isRunning(record),
            attached: Dictionary(attached, uniquingKeysWith: { $1 })
        )
    }

    func plan(from found: Found?) throws -> [Step] {
        guard let found, found.isComplete else {
            return [.create(address: address.description, role: desired.role.rawValue), .start]
        }
        let old = found.record.labels ?? [:]
        let labelling: [Step] = old == desired.labels ? [] : [.label(from: old, to: desired.labels)]
        guard found.isRunning else { return labelling + [.start] }
        let missing = volumes.filter { found.attached[$0.name] != $0.labels }.map(\.name).sorted()
        return labelling + (missing.isEmpty ? [] : [.attach(volumes: missing)])
    }

    func apply(_ step: Step, on host: LocalHost) async throws {
        switch step {
        case .create: try await create(on: host)
        case .start: try await host.start(name)
        case .attach: try await host.attachVolumes(to: name)
        case .label(_, let labels):
            guard var record = try LocalJSON.decode(MachineRecord.self, from: host.layout.record(ofMachine: name))
            else {
                return
            }
            record.labels = labels.isEmpty ? nil : labels
            try LocalFiles.write(LocalJSON.encode(record), to: host.layout.record(ofMachine: name))
        }
    }

    private func create(on host: LocalHost) async throws {
        guard let base = host.base else {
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
            address: address.description,
            instanceID: "i-" + String(UInt64.random(in: 1 << 60...UInt64.max), radix: 16),
            base: base.string,
            store: store,
            fileRepository: fileRepository,
            labels: desired.labels.isEmpty ? nil : desired.labels
        )
        try LocalFiles.makeDirectory(host.layout.machine(name), mode: .ownerReadWriteExecute)
        try LocalFiles.write(LocalJSON.encode(record), to: host.layout.record(ofMachine: name))
        try await LocalRootFileSystem(
            names: host.names,
            record: record,
            userData: desired.userData,
            confidential: desired.confidential
        ).make(at: host.layout.files(name), by: host.layout.unfinishedFiles(name))
    }
}

struct LocalMachineRemovalTask: LocalTask {
    enum Step: LocalStep {
        case remove

        var change: Change { Change("machine", from: .text("there")) }
        var action: ResourceChange.Action { .delete }
    }

    let name: String
    let kind = "machine"
    var after: [TaskID] { [] }

    func find(on host: LocalHostReader) async throws -> Bool? {
        LocalFiles.exists(host.layout.machine(name)) ? true : nil
    }

    func plan(from found: Bool?) throws -> [Step] { found == nil ? [] : [.remove] }

    func apply(_ step: Step, on host: LocalHost) async throws { try await host.removeMachine(name) }
}
