// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
package import Clouds
import ClusterAPI
import Core
import Processes
import StateStore
package import SystemPackage

/// A cloud on this host: machines are systemd-nspawn containers, and volumes are loop devices.
///
/// A machine boots its own systemd and cloud-init, and runs Docker and kubelet as usual. It has all capabilities, so it
/// is not a security boundary. The state is kept below `root` and in the kernel only, so every process sees the same
/// cloud, even after a crash.
///
/// - Shape: `<root>/<cluster>/network.json`, `machines/<name>/{machine.json,rootfs,console.log,run}`,
///   `volumes/<name>.{img,json}`.
package struct LocalCloud: Cloud, ForegroundExecution {
    package let name = "local"

    /// The programs that launching a machine takes.
    var tools = ["systemd-nspawn", "setsid", "tar", "ip", "losetup"]

    private let root: FilePath
    private let rootFileSystem: FilePath?
    private let cache: FilePath
    private let clock: any Clock<Duration>

    /// Creates a cloud without changing anything.
    ///
    /// - Parameters:
    ///   - root: The directory for all clusters.
    ///   - rootFileSystem: The machines' root file system, a tar archive or a directory; by default
    ///     `rootfs/<image>.tar` in a file repository on this host, or else one made from Debian's mirror.
    ///   - cache: Where it is unpacked or made once for all clusters; existing machines need it.
    ///   - clock: The clock for waiting until machines have started or stopped.
    package init(
        root: FilePath = "/var/lib/kopslite/local",
        rootFileSystem: FilePath? = nil,
        cache: FilePath = "/var/cache/kopslite/machines",
        clock: any Clock<Duration> = ContinuousClock()
    ) {
        self.root = root
        self.rootFileSystem = rootFileSystem
        self.cache = cache
        self.clock = clock
    }

    /// Looks at the existing resources of a cluster.
    package func snapshot(of clusterName: String) async throws -> any CloudSnapshot {
        let host = try host(of: clusterName).reader.remembering()
        let machines = try host.machines().map { record in
            var machine = CloudInventory.Machine(
                name: record.name,
                instanceGroup: record.instanceGroup,
                role: record.role,
                zone: record.zone,
                address: record.address,
                state: try host.isRunning(record) ? "running" : "stopped",
                launched: try host.launched(record)
            )
            machine.launchDigest = LaunchDigest(record.template ?? [:])
            return machine
        }
        let hasNetwork = host.hasBridge || host.layout.network.exists
        let inventory = CloudInventory(
            machines: machines,
            volumes: try host.volumes().map(\.name),
            networks: hasNetwork ? [host.names.bridge] : []
        )
        return LocalSnapshot(cloud: self, host: host, inventory: inventory)
    }

    /// Creates the network, volumes and machines, and starts stopped machines.
    ///
    /// Machines that are neither desired nor retained are deleted; volumes never are.
    ///
    /// - Throws: `Failure` `cloud-busy` if another process is changing the cluster, `plan-outdated`.
    package func apply(
        _ desired: DesiredCloud,
        approved: [PlanEntry],
        progress: @Sendable (PlanEntry) -> Void
    ) async throws {
        var host = try host(of: desired.clusterName)
        let objects = try objects(for: desired, on: host.reader)
        try requireTools()
        try host.layout.cluster.makeDirectory()
        for image in Set(desired.machines.filter { !host.layout.files($0.name).isDirectory }.map(\.image)) {
            host.bases[image] = try await base(image, in: desired.fileRepository, on: host, progress: progress)
        }
        host.nodeup = desired.nodeup
        try await LocalLock.hold(host.layout.cluster) {
            try await objects.apply(on: host, approved: approved, progress: progress)
        }
    }

    /// Unpacks or makes the machines' images, and checks that this host has the programs to launch them.
    ///
    /// - Returns: The directory of each instance group's image.
    /// - Throws: `Failure` `base-missing`, `image-not-made`, `tool-missing`.
    package func prepare(_ desired: DesiredCloud) async throws -> [String: String] {
        let host = try host(of: desired.clusterName)
        var images: [String: String] = [:]
        for machine in desired.machines where images[machine.instanceGroup] == nil {
            let directory = try await base(machine.image, in: desired.fileRepository, on: host) { _ in }
            images[machine.instanceGroup] = directory.string
        }
        try requireTools()
        return images
    }

    private func requireTools() throws {
        for tool in tools { try Command.require(tool) }
    }

    /// Deletes the cluster's machines, volumes and network, including all data.
    package func delete(_ clusterName: String, progress: @Sendable (PlanEntry) -> Void) async throws {
        let host = try host(of: clusterName)
        guard host.reader.hasFiles else { return try await ClusterTeardown(host: host).run(progress: progress) }
        try await LocalLock.hold(host.layout.cluster) { try await ClusterTeardown(host: host).run(progress: progress) }
    }

    func host(of clusterName: String) throws -> LocalHost {
        let names = try LocalNames(clusterName: clusterName)
        let layout = LocalLayout(root: root, clusterName: clusterName)
        return LocalHost(
            reader: LocalHostReader(layout: layout, names: names, groups: LocalControlGroups()),
            clock: clock
        )
    }

    /// The objects for the desired resources: the network, then the volumes, then all machines concurrently.
    func objects(for desired: DesiredCloud, on host: LocalHostReader) throws -> LocalObjects {
        for machine in desired.machines { try LocalNames.check(machine: machine.name) }
        let machineNames = desired.machines.map(\.name)
        try Self.checkUnique(machineNames, "machine")
        try Self.checkUnique(desired.volumes.map(\.name), "volume")
        let subnet = try IPv4CIDR(ofMachines: desired.networkCIDR)
        let network = LocalNetwork(names: host.names, subnet: subnet, clusterRanges: desired.clusterRanges)
        let volumes = try desired.volumes.map(LocalVolume.init)

        let surplus = try host.machineNames().filter { !machineNames.contains($0) && !desired.retained.contains($0) }
        let known = try host.machines()
        let addresses = try subnet.allocate(
            machineNames,
            keeping: Dictionary(try known.map { ($0.name, try host.address(of: $0)) }, uniquingKeysWith: { $1 }),
            preferring: desired.machines.reduce(into: [:]) {
                $0[$1.name] = $1.formerAddress.flatMap { IPv4Address($0) }
            }
        )
        let repository = Self.directory(desired.fileRepository)
        let backupDirectories = desired.secondStores.compactMap(Self.directory).map {
            "\($0)/\(SecondStore.folder)/\(desired.clusterName)"
        }
        var objects = LocalObjects(declared: [network], surplus: surplus)
        for volume in volumes { objects.declared.append(volume) }
        for machine in desired.machines {
            guard let address = addresses[machine.name] else { continue }
            let launch = LocalMachine.Launch(
                desired: machine,
                address: address,
                store: Self.directory(desired.store),
                fileRepository: repository,
                network: network.reference,
                backupDirectories: machine.role == .controlPlane ? backupDirectories : []
            )
            let attached = volumes.filter { $0.record?.machine == machine.name }.sorted { $0.name < $1.name }
            objects.declared.append(
                LocalMachine(name: machine.name, launch: launch, labels: machine.labels, volumes: attached)
            )
        }
        return objects
    }

    private func base(
        _ name: String?,
        in repository: String,
        on host: LocalHost,
        progress: (PlanEntry) -> Void
    ) async throws -> FilePath {
        let suite = name ?? LocalProvider.images[0]
        if suite.hasPrefix("/") {
            return try await LocalBase(source: FilePath(suite), cache: cache).prepareForeign(waiting: host)
        }
        let archive = Self.directory(repository).map { FilePath($0).appending("rootfs/\(suite).tar") }
        if let source = rootFileSystem ?? archive.flatMap({ $0.exists ? $0 : nil }) {
            return try await LocalBase(source: source, cache: cache).prepare(waiting: host)
        }
        let image = LocalImage(suite: suite, cache: cache)
        if !image.directory.isDirectory {
            progress(PlanEntry(.create, "image", "\(suite) from Debian's mirror, once for all clusters"))
            try await image.make(waiting: host)
        }
        return image.directory
    }

    /// The directory of a `file://` URL or an absolute path; `nil` for anything that requires the network.
    static func directory(_ location: String) -> String? {
        let path = location.hasPrefix("file://") ? String(location.dropFirst(7)) : location
        guard path.hasPrefix("/") else { return nil }
        return FilePath(path).lexicallyNormalized().string
    }

    private static func checkUnique(_ names: [String], _ kind: String) throws {
        var seen: Set<String> = []
        for name in names where !seen.insert(name).inserted {
            throw Failure(
                .permanent,
                code: "duplicate-name",
                "\(kind) \(name) is declared twice",
                hint: "give each one a name of its own"
            )
        }
    }
}

/// A cluster on this host as it was found.
struct LocalSnapshot: CloudSnapshot {
    let cloud: LocalCloud
    let host: LocalHostReader
    let inventory: CloudInventory

    func plan(_ desired: DesiredCloud) async throws -> [PlanEntry] {
        try await cloud.objects(for: desired, on: host).plan(on: host).changes
    }
}

extension LocalCloud: MachineControl {
    /// Shuts a machine down, by force after 30 s; a stopped machine is left alone.
    ///
    /// - Throws: `Failure` `no-such-machine`, `cloud-busy`.
    package func stop(machine: String, of clusterName: String) async throws {
        let host = try host(of: clusterName)
        let record = try host.reader.existing(machine)
        try await LocalLock.hold(host.layout.cluster) { try await host.stop(record) }
    }

    /// Starts a machine with its network and volumes, even after a restart of the host; a running machine is left
    /// alone.
    ///
    /// - Throws: `Failure` `no-such-machine`, `machine-not-started`, `cloud-busy`.
    package func start(machine: String, of clusterName: String) async throws {
        let host = try host(of: clusterName)
        _ = try host.reader.existing(machine)
        try await LocalLock.hold(host.layout.cluster) {
            if let network = try host.reader.networkRecord() {
                let subnet = try IPv4CIDR(ofMachines: network.networkCIDR)
                let declared = LocalNetwork(
                    names: host.names,
                    subnet: subnet,
                    clusterRanges: network.clusterRanges ?? []
                )
                try await LocalObjects(declared: [declared]).apply(on: host)
            }
            try await host.start(machine)
        }
    }

    /// Deletes a machine but not its volumes; the next apply creates it again.
    ///
    /// - Throws: `Failure` `no-such-machine`, `cloud-busy`.
    package func deleteMachine(_ machine: String, of clusterName: String) async throws {
        let host = try host(of: clusterName)
        try LocalNames.check(machine: machine)
        guard host.layout.machine(machine).exists else {
            _ = try host.reader.existing(machine)
            return
        }
        try await LocalLock.hold(host.layout.cluster) { try await host.removeMachine(machine) }
    }

    /// Runs a program in a machine, as root, in `/`, without a shell or standard input.
    ///
    /// - Parameters:
    ///   - arguments: The program, which is looked up in the machine's default path, and its arguments.
    ///   - machine: The machine's name.
    ///   - clusterName: The cluster's name.
    /// - Returns: The exit status and up to 64 MiB of each output stream.
    /// - Throws: `Failure` `no-such-machine`, `machine-not-running`.
    package func execute(_ arguments: [String], in machine: String, of clusterName: String) async throws -> Execution {
        let result = try await command(running: arguments, in: machine, of: clusterName).result()
        return Execution(status: Int(result.code), standardOutput: result.output, standardError: result.errors)
    }

    package func commandLine(
        running arguments: [String],
        in machine: String,
        of clusterName: String
    ) throws -> [String]? {
        let command = try command(running: arguments, in: machine, of: clusterName)
        return [command.program] + command.arguments
    }

    private func command(running arguments: [String], in machine: String, of clusterName: String) throws -> Command {
        let host = try host(of: clusterName).reader
        let record = try host.existing(machine)
        guard let leader = host.groups.leader(of: try host.controlGroup(of: record)) else {
            throw Failure(
                .permanent,
                code: "machine-not-running",
                "machine \(machine) of \(clusterName) is not running",
                hint: "start it first"
            )
        }
        try Command.require("nsenter")
        // Nothing of the host's environment may reach the machine.
        let environment = [
            "env", "--ignore-environment", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            "HOME=/root", "USER=root", "LC_ALL=C.UTF-8", "container=systemd-nspawn",
        ]
        let nsenter = ["nsenter", "--target", String(leader), "--all", "--wd=/proc/\(leader)/root", "--"]
        return Command.onHost(environment + nsenter + arguments)
    }

    /// The console log of a machine since its creation; empty before the first start.
    package func console(of machine: String, of clusterName: String) async throws -> [UInt8] {
        let host = try host(of: clusterName).reader
        _ = try host.existing(machine)
        return try host.layout.console(machine).contents() ?? []
    }
}
