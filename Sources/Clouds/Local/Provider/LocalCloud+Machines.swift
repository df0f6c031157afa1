// SPDX-License-Identifier: Apache-2.0
public import Clouds
import Core
import NodeOS
import SystemPackage

extension LocalCloud: MachineControl {
    /// Shuts a machine down, by force after 30 s; a stopped machine is left alone.
    ///
    /// - Throws: `Failure` `no-such-machine`, `cloud-busy`.
    public func stop(machine: String, of clusterName: String) async throws {
        let host = try host(of: clusterName)
        let record = try host.reader.existing(machine)
        try await LocalLock.hold(host.layout.cluster) { try await host.stop(record) }
    }

    /// Starts a machine with its network and volumes, even after a restart of the host; a running machine is left
    /// alone.
    ///
    /// - Throws: `Failure` `no-such-machine`, `machine-not-started`, `cloud-busy`.
    public func start(machine: String, of clusterName: String) async throws {
        let host = try host(of: clusterName)
        _ = try host.reader.existing(machine)
        try await LocalLock.hold(host.layout.cluster) {
            if let network = try host.reader.networkRecord() {
                let subnet = try IPv4CIDR(ofMachines: network.networkCIDR)
                try await LocalObjects(declared: [LocalNetwork(names: host.names, subnet: subnet)]).apply(on: host)
            }
            try await host.start(machine)
        }
    }

    /// Deletes a machine but not its volumes; the next apply creates it again.
    ///
    /// - Throws: `Failure` `no-such-machine`, `cloud-busy`.
    public func deleteMachine(_ machine: String, of clusterName: String) async throws {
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
    public func execute(_ arguments: [String], in machine: String, of clusterName: String) async throws -> Execution {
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
        let result = try await Command.onHost(environment + nsenter + arguments).result()
        return Execution(status: Int(result.code), standardOutput: result.output, standardError: result.errors)
    }

    /// The console log of a machine since its creation; empty before the first start.
    public func console(of machine: String, of clusterName: String) async throws -> [UInt8] {
        let host = try host(of: clusterName).reader
        _ = try host.existing(machine)
        return try host.layout.console(machine).contents() ?? []
    }
}
