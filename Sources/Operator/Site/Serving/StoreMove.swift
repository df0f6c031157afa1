// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import Etcd
import Machines
import Rollout
import StateStore

/// Moves a bare-metal cluster from a directory to another store, with its machines; every step can be repeated.
///
/// The old folder is closed first, the cluster's spec is copied last, and machines follow only then. Reports are not
/// copied, so a report in the new store shows that its machine has followed.
package struct StoreMove {
    /// How long machines get to report in the new store.
    private static let reportTimeout = Duration.seconds(90)

    private let name: String
    private let source: ClusterRepository
    private let target: ClusterRepository
    private let world: any World
    /// `nil` if the move only has machines left.
    private let folder: ClosedFolder?
    /// The closed folder, if the move leads back to it.
    private let abandoned: ClosedFolder?
    private var layout: ClusterLayout { ClusterLayout(clusterName: name) }
    private var url: String { target.store.url }

    package init(
        of name: String,
        from source: ClusterRepository,
        to target: ClusterRepository,
        _ world: any World
    ) throws {
        self.name = name
        self.source = source
        self.target = target
        self.world = world
        let own = (source.authenticated.base as? FileStore).map { ClosedFolder(of: name, in: $0) }
        let isSame = source.store.url == target.store.url
        folder = isSame ? nil : own
        abandoned = isSame && own?.destination != nil ? own : nil
        guard folder != nil || source.store.url == url else {
            throw CommandFailure(
                "\(source.store.url) is no directory, so nothing could keep earlier releases from writing there",
                remedy: "for a served store, run this on its host with --state file:// and the path of its objects"
            )
        }
        guard let own, let other = own.destination, other != url else { return }
        guard !own.hasReached(.committing) else {
            throw CommandFailure("\(name) has moved to \(other)", remedy: "run this command with that URL in --to")
        }
        guard isSame else {
            throw CommandFailure(
                "\(name) is moving to \(other) already",
                remedy: "finish that move, or give it up with --to \(source.store.url)"
            )
        }
    }

    /// The steps that are left; throws what would stop them, and changes nothing.
    package func plan() async throws -> [String] {
        if let other = abandoned?.destination { return ["give up the move to \(other), and open \(url) again"] }
        var steps: [String] = []
        var hosts: [EnrolledHost] = []
        if let folder, folder.destination == nil {
            hosts = try await checkedHosts()
            steps.append("close \(source.store.url) to all reads and writes of \(name)")
        }
        if try await isCopied() {
            hosts = try await stragglers()
        } else {
            guard folder != nil else {
                _ = try await target.existing(name)
                return []
            }
            guard folder?.hasReached(.done) != true || folder?.destination == nil else {
                throw CommandFailure(
                    "\(name) has moved to \(url), which no longer has it, and the old objects are outdated",
                    remedy: "use a backup: kopslite recover cluster \(name) --from SOURCE"
                )
            }
            steps.append("copy its objects and backups to \(url)")
        }
        guard !hosts.isEmpty else { return steps }
        return steps + ["point these machines at \(url), over ssh: \(hosts.map(\.name).joined(separator: ", "))"]
    }

    /// Takes the steps, and returns why some machines have not followed, by machine.
    package func apply(progress: (String) -> Void) async throws -> [String: String] {
        if let abandoned, let other = abandoned.destination {
            try abandoned.reopen()
            progress("opened \(url) again")
            progress(
                "What was copied to \(other) stays there, and a later move replaces it; to remove it: kopslite delete cluster \(name) --state \(other)"
            )
            return [:]
        }
        if let folder {
            if folder.destination == nil {
                try await StoreMarker.ensure(in: target.authenticated.base, now: world.now)
                // A store that takes no writes must show before the old one is closed. Until the copy is whole, the
                // probe also tells a later move that what it finds there is no cluster.
                try await target.authenticated.base.write([], to: probe(), when: .always)
                try folder.close(for: url)
                progress("closed \(source.store.url)")
            }
            if try await !isCopied() {
                progress("copied \(Count.of(try await copy(from: folder), "object")) to \(url)")
            }
            try await folder.reach(.done)
        }
        var reasons: [String: String] = [:]
        for host in try await stragglers() {
            do {
                try await RootShell(host.login, in: world).run(["sh", "-s"], input: Array(script(for: host).utf8))
                progress("pointed \(host.name) at \(url)")
            } catch let error where !(error is CancellationError) {
                reasons[host.name] = CommandFailure.reason(of: error)
            }
        }
        if let warning = await RecoveryCopy(of: name, in: target).renew(now: world.now) {
            progress("warning: \(warning)")
        }
        let elapsed = world.stopwatch()
        while true {
            let silent = try await stragglers().map(\.name).filter { reasons[$0] == nil }
            guard !silent.isEmpty, elapsed() < Self.reportTimeout else {
                for machine in silent { reasons[machine] = "it has not reported there; see nodeup status on it" }
                return reasons
            }
            try await world.clock.sleep(for: .seconds(1))
        }
    }

    /// The script for a machine that ssh does not reach; it has the machine's credentials.
    package func script(for machine: String) async throws -> String {
        guard try await isCopied() else {
            throw CommandFailure(
                "\(name) is not in \(url) yet",
                remedy: "first run this command with --yes instead of --script"
            )
        }
        guard let host = try await target.hosts(of: name).first(where: { $0.name == machine }) else {
            throw CommandFailure(
                "no machine \(machine) is enrolled in \(name)",
                remedy: "see kopslite get instances --name \(name)"
            )
        }
        return try await script(for: host)
    }

    private func script(for host: EnrolledHost) async throws -> String {
        let grant = try await StoreAccessGrant(
            for: ResolvedMachine(name: host.name, group: host.group, role: host.role),
            to: url,
            given: nil,
            server: ServerRecord(in: target.store),
            keyring: target.currentKeyring(of: name),
            in: target,
            world
        )
        var script = MoveScript(cluster: name, machine: host.name)
        script.follow(store: url, credentials: grant.credentials)
        return script.text
    }

    private func probe() throws -> StoreKey { try StoreKey(parts: [name, "move-probe"]) }

    private func isCopied() async throws -> Bool { try await target.authenticated.base.read(layout.cluster()) != nil }

    /// The machines that have not reported in the new store, control planes first.
    private func stragglers() async throws -> [EnrolledHost] {
        let reports = Set(try await target.store.list(layout.statuses()))
        let hosts = try await target.hosts(of: name).filter { host in
            try host.role.agents.contains { try !reports.contains(layout.status(of: $0, on: host.name)) }
        }
        return hosts.filter { $0.role == .controlPlane } + hosts.filter { $0.role != .controlPlane }
    }

    /// Refuses whatever would leave the cluster without a store.
    private func checkedHosts() async throws -> [EnrolledHost] {
        let cluster = try await ClusterResolver(in: source).resolvedToInspect(name)
        guard !cluster.launching.providesMachines else {
            throw CommandFailure("only a cluster on bare metal can move", remedy: "recover others into the new store")
        }
        try await source.currentKeyring(of: name, isPreview: true)
        let present = try await target.authenticated.base.contents(of: layout)
        let isCluster = try await isCopied()
        guard try !isCluster && (present.isEmpty || present.contains(probe())) else {
            throw CommandFailure(
                "\(url) has a cluster \(name) already"
                    + (isCluster ? "" : ", but without its spec, as after a move that was given up"),
                remedy: "choose another store, or empty that one: kopslite delete cluster \(name) --state \(url)"
            )
        }
        if url.hasPrefix("file:"), try await ServerRecord(in: source.store) != nil {
            throw CommandFailure(
                "machines reach \(source.store.url) through a server, and would not find the directory \(url)",
                remedy: "choose a bucket, or the URL that toolbox store setup has printed"
            )
        }
        let server = try await ServerRecord(in: target.store)
        let endpoint = url.wholeMatch(of: #/https:\/\/([0-9.]+):([0-9]+)/#)
        if let host = cluster.hosts.first(where: {
            $0.role == .controlPlane && $0.login.address == endpoint.map { String($0.1) }
        }) {
            throw CommandFailure(
                "\(url) is on the control plane \(host.name)",
                remedy: "choose a host that is none of them"
            )
        }
        for host in cluster.hosts {
            let machine = ResolvedMachine(name: host.name, group: host.group, role: host.role)
            if server?.url != url, !url.hasPrefix("file:"),
                try MachineCredentials(environment: world.environment).bytes(for: machine, store: url) == nil
            {
                throw CommandFailure(
                    "the machines have no credentials for \(url)",
                    remedy: "point KOPSLITE_MACHINE_CREDENTIALS to a directory of files that are named after them"
                )
            }
            // A machine that is off is named at the end.
            guard let endpoint, let port = Int(endpoint.2),
                (try? await RootShell(host.login, in: world).reaches(String(endpoint.1), port: port)) == false
            else { continue }
            throw CommandFailure(
                "\(host.name) cannot reach \(url)",
                remedy: "open that port in every firewall between them"
            )
        }
        return cluster.hosts
    }

    /// A write that had begun before the folder was closed still ends there, so it is read until it stays the same.
    private func copy(from folder: ClosedFolder) async throws -> Int {
        let remains = folder.remains
        let store = target.authenticated.base
        let last = try layout.cluster()
        var copied: [StoreKey: ObjectVersion] = [:]
        var isSettled = false
        while !isSettled {
            try await world.clock.sleep(for: .seconds(1))
            isSettled = true
            let keys = try await remains.list(layout.root()).filter { $0.parts[1] != "status" && $0 != last }
            for key in keys {
                // The pieces of backups and agents are large, and never change.
                if copied[key] != nil, Int(key.parts.last ?? "") != nil { continue }
                guard let object = try await remains.read(key), object.version != copied[key] else { continue }
                try await store.write(object.bytes, to: key, when: .always)
                copied[key] = object.version
                isSettled = false
            }
            for key in try await Set(store.list(layout.root())).subtracting(keys + [probe()]) {
                try await store.remove(key, when: .always)
            }
        }
        guard let spec = try await remains.read(last) else {
            throw CommandFailure("\(remains.url) has lost \(last)", remedy: "recover the cluster into \(url) instead")
        }
        try await store.remove(probe(), when: .always)
        try await folder.reach(.committing)
        try await store.write(spec.bytes, to: last, when: .absent)
        return copied.count + 1
    }
}
