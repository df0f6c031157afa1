// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import PKI
import StateStore
import SystemPackage

/// Does the slow part of a node's first run on a machine whose disk becomes an image; the assets are in its cache.
struct BakeRun {
    let image: MachineImage
    let key: DocumentKey
    let node: any NodeWriter

    /// The name under which an image's tasks are recorded.
    static let list = "image"
    static let preset: FilePath = "/etc/systemd/system-preset/90-kopslite.preset"
    /// What docker generates at its first start, and machines must not share.
    private static let identities: [FilePath] = [NodeFootprint.dockerKey, "/var/lib/docker/engine-id"]
    /// Finds one of etcd's databases: `--etcd-volume` may have put it anywhere, and a reset forgets where.
    private static var databaseSearch: Command {
        let words =
            "/ -ignore_readdir_race -regex /\\(dev\\|proc\\|run\\|sys\\) -prune -o "
            + ["nfs", "nfs4", "cifs", "fuse.sshfs"].map { "-fstype \($0) -prune -o " }.joined()
            + "-path */member/snap/db -print -quit"
        return Command("find", words.split(separator: " ").map(String.init), timeout: .seconds(600))
    }

    /// Refuses a machine that must not become an image.
    ///
    /// - Throws: ``Failure`` `image-holds-cluster`, `systemd-missing`, `image-altered`.
    static func check(_ node: any NodeReader, runner: any CommandRunner) async throws {
        let secrets = [BootConfig.path, BootConfig.credentialsPath, MachineKey.path, ReaderKey.path]
        var paths = secrets.map { FilePath($0) } + [NodeInputs.path]
        // A reset leaves etcd's data by default.
        for directory in NodeFootprint.etcdNames.map({ FilePath("/var/lib").appending($0) }) {
            paths += try await node.list(directory).filter(NodeFootprint.isEtcdData).map { directory.appending($0) }
        }
        for path in paths where try await node.status(of: path) != nil { throw tied(by: path.string) }
        let found = try await runner.run(databaseSearch)
        if let database = found.split(separator: "\n").first { throw tied(by: String(database)) }
        guard try await node.status(of: "/run/systemd/system") != nil else {
            throw Failure(
                .permanent,
                code: "systemd-missing",
                "cannot bake this machine: systemd is not running, and importing images needs the container runtime",
                hint: "boot the image, as Packer does, instead of entering it with chroot"
            )
        }
        // Tasks would take altered contents of an archive for done, and the new receipt would vouch for them.
        try await ImageReceipt.read(on: node)?.verifyFiles(on: node)
    }

    /// Converges the machine, and unless that fails, stops the runtime and leaves a receipt.
    func run(pid: Int32, observer: (any ConvergeObserver)? = nil) async throws -> ConvergeReport {
        let tasks = try image.tasks(on: try await NodeFactsProbe.observe(node))
        try await node.remove(ImageReceipt.path)
        try await installOptionalPackages(pid: pid)
        let report = try await ListRun(list: Self.list, tasks: tasks, on: node).converge(pid: pid, observer: observer)
        guard !report.failed else { return report }
        // A snapshot of a running runtime could hold half-written databases.
        for unit in NodeFootprint.runtimeUnits where try await node.unit(named: unit).active == "active" {
            try await node.changeUnit(unit, .stop)
        }
        for path in Self.identities { try await node.remove(path) }
        try await ImageReceipt.of(image, tasks: tasks, key: key, on: node).write(signedBy: key, on: node)
        return report
    }

    /// Not every cluster needs these, so a mirror may well lack them.
    private func installOptionalPackages(pid: Int32) async throws {
        let (serf, nftables) = (PackageTask("serf"), PolicyPackage.task)
        // The package starts an agent of its own, as root and without a key.
        let agent = ServiceTask("serf.service", running: false, enabled: false, after: [serf.id])
        try await install(serf, with: agent, for: "gossip", pid: pid)
        guard try await node.package(named: nftables.name) == nil else { return }
        // At an image's first boot, systemd enables every unit that no preset names; see machine-id(5).
        let preset = FileTask(Self.preset, contents: "disable nftables.service\n", after: [nftables.id])
        try await install(nftables, with: preset, for: "NetworkPolicies", pid: pid)
    }

    private func install(_ package: PackageTask, with other: any NodeTask, for use: String, pid: Int32) async throws {
        let once = ConvergeOptions(retry: RetryPolicy(attempts: 1))
        let report = try await ListRun(list: "image \(use)", tasks: [package, other], on: node)
            .converge(pid: pid, options: once)
        guard let root = report.rootFailures.first, let failure = root.failure else { return }
        guard root.id == package.id else { throw failure }
        Console.error(
            "nodeup: the image has no \(package.name), which machines of a cluster with \(use) will install: \(failure.chain)"
        )
    }

    private static func tied(by path: String) -> Failure {
        Failure(
            .permanent,
            code: "image-holds-cluster",
            "cannot bake this machine: \(path) ties it to a cluster, and every copy would have its secrets",
            hint: "start from a machine that has never been a node"
        )
    }
}
