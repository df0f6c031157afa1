// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import Glibc
import Processes
import SystemPackage

/// Read-only access to a cluster, through this host's files and kernel.
struct LocalHostReader: Sendable {
    let layout: LocalLayout
    let names: LocalNames
    let groups: LocalControlGroups
    /// The machines that were found before, by name, so that they are not looked at again; `nil` to look each time.
    var knownMachines: [String: (record: MachineRecord, isRunning: Bool)]?
    /// The same for volumes.
    var knownVolumes: [String: VolumeRecord]?

    static let forwarding: FilePath = "/proc/sys/net/ipv4/ip_forward"
    private static let bridgeNetfilter: FilePath = "/proc/sys/net/bridge/bridge-nf-call-iptables"
    static let inotify: FilePath = "/proc/sys/fs/inotify/max_user_instances"

    static var isRoot: Bool { geteuid() == 0 }

    /// Whether the cluster has files; even without, there may be objects in the kernel.
    var hasFiles: Bool { layout.cluster.exists }
    var hasBridge: Bool { Self.interface(names.bridge).exists }

    static func interface(_ name: String) -> FilePath { FilePath("/sys/class/net").appending(name) }

    func networkRecord() throws -> NetworkRecord? { try LocalJSON.decode(NetworkRecord.self, from: layout.network) }

    func network(like declared: LocalNetwork) async throws -> LocalNetwork {
        let subnet = declared.subnet
        var found = declared
        found.hasAddress = false
        found.record = try networkRecord()
        found.hasBridge = hasBridge
        found.forwards = Self.forwarding.kernelText == "1"
        found.hasBridgeNetfilter = Self.bridgeNetfilter.exists
        found.inotifyInstances = Self.inotify.kernelText.flatMap { Int($0) } ?? 0
        for interface in try await Self.interfaces() {
            if interface.name == names.bridge {
                let own = interface.address == subnet.gateway && interface.length == subnet.prefix
                found.hasAddress = found.hasAddress || (own && interface.isUp)
            } else if IPv4CIDR(containing: interface.address, prefix: interface.length).overlaps(subnet) {
                found.conflict = "\(interface.address)/\(interface.length) on \(interface.name)"
            }
        }
        // Without the bridge there are at most rules left by a crash, and adding does not duplicate them.
        found.hasRules = found.hasBridge ? try await LocalFirewall.ofHost().isComplete(declared) : false
        return found
    }

    func machineNames() throws -> [String] { try layout.machines.entries }
    func machine(_ name: String) throws -> MachineRecord? {
        if let knownMachines { return knownMachines[name]?.record }
        return try LocalJSON.decode(MachineRecord.self, from: layout.record(ofMachine: name))
    }
    /// The record of a machine that is being deleted, which a damaged one must not prevent.
    func intactMachine(_ name: String) throws -> MachineRecord? {
        do { return try machine(name) } catch let failure as Failure where failure.code == "local-record-damaged" {
            return nil
        }
    }

    func machines() throws -> [MachineRecord] { try machineNames().compactMap(machine) }

    func volume(_ name: String) throws -> VolumeRecord? {
        if let knownVolumes { return knownVolumes[name] }
        return try LocalJSON.decode(VolumeRecord.self, from: layout.record(ofVolume: name))
    }
    func volumes() throws -> [VolumeRecord] {
        try layout.volumes.entries.filter { $0.hasSuffix(".json") }.compactMap {
            try volume(String($0.dropLast(5)))
        }
    }

    /// A reader that remembers the machines and volumes as they are now.
    func remembering() throws -> LocalHostReader {
        var reader = self
        reader.knownMachines = [:]
        reader.knownVolumes = [:]
        for machine in try machines() { reader.knownMachines?[machine.name] = (machine, try isRunning(machine)) }
        for volume in try volumes() { reader.knownVolumes?[volume.name] = volume }
        return reader
    }

    /// The volumes last announced to a machine; `nil` before its first start.
    func announcement(_ machine: String) throws -> VolumeAnnouncement? {
        try LocalJSON.decode(VolumeAnnouncement.self, from: layout.announcement(machine))
    }

    /// Another running machine to which the volume was announced.
    func holder(
        of volume: String,
        besides machine: String,
        isRunning: (MachineRecord) throws -> Bool
    ) throws -> String? {
        try machines().first { other in
            guard other.name != machine, try isRunning(other) else { return false }
            return try announcement(other.name)?.volumes.contains { $0.name == volume } == true
        }?.name
    }

    func address(of record: MachineRecord) throws -> IPv4Address {
        guard let address = IPv4Address(record.address) else {
            throw Failure(
                .permanent,
                code: "local-record-damaged",
                "invalid address \"\(record.address.printable)\" in \(layout.record(ofMachine: record.name))",
                hint: "delete the machine and create it again"
            )
        }
        return address
    }

    func controlGroup(of record: MachineRecord) throws -> String { names.controlGroup(try address(of: record)) }
    func isRunning(_ record: MachineRecord) throws -> Bool {
        try knownMachines?[record.name]?.isRunning ?? groups.isPopulated(controlGroup(of: record))
    }

    /// When a running machine was started; proc_pid_stat(5) has the start of its leader, relative to the host's boot.
    func launched(_ record: MachineRecord) throws -> Date? {
        guard let leader = groups.leader(of: try controlGroup(of: record)),
            let status = FilePath("/proc/\(leader)/stat").kernelText, let name = status.lastIndex(of: ")"),
            let uptime = FilePath("/proc/uptime").kernelText?.split(separator: " ").first.flatMap({ Double($0) })
        else { return nil }
        let fields = status[status.index(after: name)...].split(separator: " ")
        guard fields.count > 19, let ticks = Double(fields[19]) else { return nil }
        return Date(timeIntervalSinceNow: ticks / Double(sysconf(Int32(_SC_CLK_TCK))) - uptime)
    }

    /// The record of a machine that must exist.
    ///
    /// - Throws: ``Failure`` `no-such-machine`.
    func existing(_ name: String) throws -> MachineRecord {
        try LocalNames.check(machine: name)
        guard let record = try machine(name) else {
            let others = try machineNames().joined(separator: ", ")
            throw Failure(
                .permanent,
                code: "no-such-machine",
                "cluster \(names.clusterName) has no machine \(name) in the local cloud",
                hint: others.isEmpty ? "there are no machines: run update cluster" : "existing machines: \(others)"
            )
        }
        return record
    }

    /// An address of a network interface on the host.
    struct Interface: Sendable, Equatable {
        var name: String
        var address: IPv4Address
        var length: Int
        var isUp: Bool
    }

    private static func interfaces() async throws -> [Interface] {
        try parse(try await Command.onHost("ip", "-json", "-4", "address", "show").run())
    }

    /// Parses the JSON output of ip(8).
    static func parse(_ text: String) throws -> [Interface] {
        let interfaces = try JSONValue(parsing: Array(text.utf8)).array ?? []
        return interfaces.flatMap { interface -> [Interface] in
            // An interface that was just removed may appear as an empty object.
            guard let name = interface["ifname"]?.string else { return [] }
            let isUp = interface["flags"]?.array?.contains { $0.string == "UP" } ?? false
            return (interface["addr_info"]?.array ?? []).compactMap { entry in
                guard let address = entry["local"]?.string.flatMap({ IPv4Address($0) }),
                    case .int(let length)? = entry["prefixlen"], (1...32).contains(length)
                else { return nil }
                return Interface(name: name, address: address, length: length, isUp: isUp)
            }
        }
    }
}
