// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Etcd
import Foundation
import StateStore
import SystemPackage

extension Enrollment {
    /// Joins the machine over ssh, by default under its host name, and waits until nodeup has set it up.
    ///
    /// A worker that has joined already only takes the address. A machine without nodeup gets the one of the current generation. `ignored` are codes of preflight findings.
    /// For the first machine of its architecture in a group, a generation with its files is published.
    package func join(ignoring ignored: [String] = [], progress: (String) -> Void) async throws {
        // What the store alone refuses is refused without a login.
        _ = try await generation()
        if let found = try await JoinedMachine(behind: RootShell(login, in: world)), found.cluster == cluster.name,
            let listed = cluster.hosts.first(where: { $0.name == found.name })
        {
            return try await WorkerAddressChange(of: listed, by: self).run(on: found, progress: progress)
        }
        let architecture = try await machineArchitecture()
        if let listed = cluster.hosts.first(where: { $0.name == machine }), listed.login.address != login.address {
            throw CommandFailure(
                "the machine at \(login.address) is not \(listed.name), which is already enrolled at \(listed.login.address)",
                remedy: "check --host; to add this machine, choose another --machine"
            )
        }
        var named = self
        let hostName = try await run(["uname", "-n"]).prefix { $0 != "." }.lowercased()
        named.machine = machine ?? known?.name ?? hostName
        if let first = localServer?.address {
            let shell = RootShell(login, in: world)
            named.mountsStore = try await shell.has("\(LocalStore.directory)/\(cluster.name)/head")
            if named.mountsStore == false {
                try await requireWay(to: first, port: cluster.network.apiPort, from: shell)
                try await named.requirePlace()
                let url = try await named.server(isStarted: true)?.url ?? ""
                if let port = url.split(separator: ":").last.flatMap({ Int($0) }) {
                    try await requireWay(to: first, port: port, from: shell)
                }
            }
        }
        let generation = try await named.generation(for: architecture, progress: progress)
        try await provideNodeup(of: generation, for: architecture, progress: progress)
        let (document, signed) = try await named.issue()
        progress(
            "waiting for nodeup on \(document.boot.instance); to see its progress: kopslite watch cluster \(cluster.name)"
        )
        do {
            // On standard input, the document reaches neither a disk nor a process list.
            progress(try await run(["nodeup", "join", "-"] + ignored.flatMap { ["--ignore", $0] }, input: signed))
        } catch {
            try? await withdraw(document)
            throw error
        }
    }

    private func requireWay(to first: String, port: Int, from shell: RootShell) async throws {
        guard try await !shell.reaches(first, port: port) else { return }
        throw CommandFailure(
            "\(login.address) cannot reach the TCP port \(port) of \(first), the cluster's first machine",
            remedy: "open that port in every firewall between them, and see kopslite validate cluster \(cluster.name)"
        )
    }

    /// Leaves no trace of a machine that has refused to join; throws if it has taken its keys.
    private func withdraw(_ document: JoinDocument) async throws {
        _ = try await JoinTicket(of: document, in: repository.store).redeem()
        guard known == nil else { return }
        try await world.cloud(named: cluster.rules.name, deletingFor: repository)
            .deleteMachine(document.boot.instance, of: cluster.name)
        // Otherwise a recovery would bring it back.
        _ = await RecoveryCopy(of: cluster.name, in: repository).renew(now: world.now)
    }

    private func provideNodeup(
        of generation: Generation,
        for architecture: Architecture,
        progress: (String) -> Void
    ) async throws {
        if try await world.shell.execute(["sh", "-c", "command -v nodeup"], at: login, input: []).status != 0 {
            let path = "/usr/local/bin/nodeup"
            let program = try await nodeup(of: generation, for: architecture)
            if architecture.cannotRun(program) {
                throw CommandFailure(
                    "the nodeup of generation \(generation.number) is not built for \(architecture)",
                    remedy: "put the right one in its place, and run kopslite update cluster \(cluster.name) --yes"
                )
            }
            progress("copying nodeup to \(login.address):\(path)")
            try await run(["dd", "status=none", "of=\(path).part"], input: program)
            try await run(["chmod", "0755", "\(path).part"])
            try await run(["mv", "\(path).part", path])
        }
        let remedy = "install the package nodeup \(Release.version) on it, which brings the libraries that nodeup needs"
        let version = try await run(["nodeup", "--version"], remedy: remedy)
        guard version != Release.version else { return }
        // A cluster keeps the agents of an earlier release until its next update.
        let digest = try await run(["sh", "-c", #"sha256sum < "$(command -v nodeup)""#]).prefix(64)
        guard try await nodeups(of: generation).contains(where: { $0.sha256 == digest }) else {
            throw CommandFailure("\(login.address) has nodeup \(version)", remedy: remedy)
        }
    }

    /// The nodeup for each architecture of the group.
    func nodeups(of generation: Generation) async throws -> [AssetLock.Entry] {
        let config = try await NodeConfig("nodes/\(group.metadata.name).json", in: generation)
        let published = try await PastGeneration(generation)
        return try config.publishedArchitectures.map { try nodeupEntry(of: published, for: $0) }
    }

    private func nodeupEntry(of generation: PastGeneration, for architecture: Architecture) throws -> AssetLock.Entry {
        guard let entry = generation.lock.entry(named: AssetInventory.agent, on: architecture)
        else {
            throw CommandFailure(
                "generation \(generation.number) has no nodeup",
                remedy: "install its package on the machine"
            )
        }
        return entry
    }

    private func nodeup(of generation: Generation, for architecture: Architecture) async throws -> [UInt8] {
        let entry = try await nodeupEntry(of: PastGeneration(generation), for: architecture)
        if entry.asset.isInStore {
            return try await StoredAgents(store: repository.store, layout: ClusterLayout(clusterName: cluster.name))
                .read(entry.asset)
        }
        let scratch = FileManager.default.temporaryDirectory.appendingPathComponent("kopslite-\(UUID())")
        defer { try? FileManager.default.removeItem(at: scratch) }
        return try await entry.contents(cache: FilePath(scratch.path), in: world)
    }

    @discardableResult
    func run(_ arguments: [String], input: [UInt8] = [], remedy: String? = nil) async throws -> String {
        let end = try await world.shell.execute(arguments, at: login, input: input)
        let lines = String(decoding: end.standardOutput, as: UTF8.self).split(separator: "\n").map(String.init)
        guard end.status != 0 else { return lines.joined(separator: "\n") }
        throw CommandFailure(
            reasons: ["\(arguments.prefix(2).joined(separator: " ")) failed on \(login.address)"],
            details: lines + end.errorLines + [remedy].compactMap(\.self)
        )
    }
}
