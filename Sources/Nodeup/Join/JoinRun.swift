// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import StateStore
import SystemPackage

/// Gives a bare-metal machine what a cloud gives the machines that it launches: an identity, keys and nodeup.service.
struct JoinRun {
    let document: JoinDocument
    let store: any StateStore
    let node: any NodeWriter
    let runner: any CommandRunner
    let now: Date

    private var boot: BootConfig { document.boot }

    /// Checks the document against the machine and the store, and runs the preflight; changes nothing.
    ///
    /// - Throws: ``Failure`` `already-joined`, `join-document-for-another-machine`, and those of the ticket and the store.
    func check() async throws -> [Finding] {
        try await Self.refuseMember(node)
        guard try await node.hasAddress(boot.address) else {
            throw Failure(
                .permanent,
                code: "join-document-for-another-machine",
                "the join document is for \(boot.instance) at \(boot.address), and this machine does not have that address",
                hint: "use it on that machine, or export one for an address that `ip address` shows here"
            )
        }
        let config = try await reachingStore {
            try await JoinTicket(of: document, in: store).check()
            return try await boot.configuration(in: store, after: nil, now: now).config
        }
        _ = try await ImageCheck(node: node).admit(to: config)
        let preflight = MachinePreflight(node: node, runner: runner, role: config.role, apiPort: config.network.apiPort)
        return try await preflight.findings() + preflight.findings(for: config, volumes: document.volumes, in: store)
    }

    /// Uses up the document, and sets the machine up for nodeup.service without starting it.
    func apply() async throws {
        var baseline = try await Baseline(of: node, joining: boot.clusterName, volumes: document.volumes)
        let keys: IssuedKeys
        do {
            // A trial, so that a full disk shows while the document is still good. It must not outlive an interruption,
            // since a machine with a baseline counts as joined.
            try await baseline.note(tasks(as: boot, keys: nil), on: node)
            try await baseline.write(on: node)
            try await node.remove(Baseline.path)
            keys = try await reachingStore { try await JoinTicket(of: document, in: store).redeem() }
        } catch {
            try? await node.remove(Baseline.copies)
            try? await Baseline.Original.noDirectory.restore(Baseline.path.removingLastComponent(), on: node)
            throw error
        }
        try await baseline.write(on: node)
        for task in try await tasks(as: boot, keys: keys) {
            try await task.converge(on: node)
        }
    }

    /// The machine's files and nodeup.service; without keys, with empty files in their place.
    func tasks(as boot: BootConfig, keys: IssuedKeys?) async throws -> [any NodeTask] {
        var secrets = try [
            (MachineKey.path, keys?.machine.encoded() ?? []), (ReaderKey.path, keys?.reader.encoded() ?? []),
        ]
        if let credentials = keys?.credentials ?? document.credentials {
            secrets.append((BootConfig.credentialsPath, [UInt8](credentials)))
        }
        if !document.volumes.isEmpty {
            secrets.append((VolumeAnnouncement.path, try encodeForStore(VolumeAnnouncement(volumes: document.volumes))))
        }
        let files = try (secrets + [(BootConfig.path, encodeForStore(boot))]).map { path, bytes in
            FileTask(FilePath(path), content: .bytes(bytes), attributes: Attributes(mode: 0o600), secret: true)
        }
        let isPackaged = try await node.unit(named: NodeupService.name).fragment != nil
        let service = ServiceTask(
            NodeupService.name,
            definition: isPackaged ? nil : NodeupService.definition,
            running: false,
            enabled: true
        )
        return files + [service]
    }

    /// Throws if a machine belongs to a cluster, or has not finished joining or leaving one.
    static func refuseMember(_ node: any NodeReader) async throws {
        for path in [FilePath(BootConfig.path), Baseline.path, NodeInputs.path]
        where try await node.status(of: path) != nil {
            let cluster = await forHint { try await JSONValue(parsing: node.read(path))["clusterName"]?.string }
            throw Failure(
                .permanent,
                code: "already-joined",
                "this machine already belongs to \(cluster ?? "a cluster"), according to \(path)",
                hint: "`nodeup status` shows how it is doing; to start over, run `nodeup reset`"
            )
        }
    }

    func reachingStore<Value>(_ body: () async throws -> Value) async throws -> Value {
        do { return try await body() } catch { throw Failure(acquiringFrom: boot.store, error) }
    }
}
