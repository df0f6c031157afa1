// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import SystemPackage

/// The record of a cluster's network, in `network.json`.
struct NetworkRecord: Codable, Sendable, Equatable {
    var clusterName: String
    var bridge: String
    var networkCIDR: String
    /// The ranges of pods and Services; `nil` if an earlier release has written it.
    var clusterRanges: [String]?
}

/// The record of a machine, in `machines/<name>/machine.json`, written before the machine is created.
struct MachineRecord: Codable, Sendable, Equatable {
    var name: String
    var instanceGroup: String
    var role: InstanceRole
    var zone: String
    var address: String
    /// Identifies this instance; a machine that is created again gets a new one.
    var instanceID: String
    /// The base directory of the machine's root file system.
    var base: String
    /// The store's directory on the host; `nil` if the store is accessed over the network.
    var store: String?
    /// The file repository's directory on the host; `nil` if it is accessed over the network.
    var fileRepository: String?
    var labels: [String: String]?
    var template: [String: String]?
    /// The cluster's directories in second stores on the host; `nil` for none.
    var backupDirectories: [String]?
}

struct VolumeRecord: Codable, Sendable, Equatable {
    var name: String
    var zone: String
    /// The size in GiB.
    var size: Int
    var labels: [String: String]
    /// The machine to which it is attached, even if that does not exist.
    var machine: String
}

struct LocalLayout: Sendable, Equatable {
    let root: FilePath
    let clusterName: String

    var cluster: FilePath { root.appending(clusterName) }
    var network: FilePath { cluster.appending("network.json") }
    var machines: FilePath { cluster.appending("machines") }
    var volumes: FilePath { cluster.appending("volumes") }

    func machine(_ name: String) -> FilePath { machines.appending(name) }
    func record(ofMachine name: String) -> FilePath { machine(name).appending("machine.json") }
    /// The machine's root file system, which stays mounted while the machine is stopped.
    func rootFileSystem(_ name: String) -> FilePath { machine(name).appending("rootfs") }
    func announcement(_ name: String) -> FilePath { rootFileSystem(name).pushing("etc/kopslite/volumes.json") }
    /// The machine's network settings, as shell variables.
    func settings(_ name: String) -> FilePath { rootFileSystem(name).pushing("etc/kopslite/local.env") }
    /// The machine's own files; exists only if they are complete.
    func files(_ name: String) -> FilePath { machine(name).appending("files") }
    func unfinishedFiles(_ name: String) -> FilePath { machine(name).appending("files.partial") }
    func console(_ name: String) -> FilePath { machine(name).appending("console.log") }
    /// The exit status of the last start, after the machine has ended.
    func ended(_ name: String) -> FilePath { machine(name).appending("ended") }
    func launcher(_ name: String) -> FilePath { machine(name).appending("run") }
    func image(ofVolume name: String) -> FilePath { volumes.appending(name + ".img") }
    func record(ofVolume name: String) -> FilePath { volumes.appending(name + ".json") }
}

/// Encodes records as JSON with sorted keys, so that equal records give equal bytes.
enum LocalJSON {
    static func encode(_ value: some Encodable) throws -> [UInt8] {
        try [UInt8](JSONEncoder.sorted(pretty: true).encode(value)) + [0x0A]
    }

    /// - Throws: ``Failure`` `local-record-damaged`.
    static func decode<Value: Decodable>(_ type: Value.Type, from path: FilePath) throws -> Value? {
        guard let bytes = try path.contents() else { return nil }
        try StoredFormat.check(bytes, of: path)
        do {
            return try JSONDecoder().decode(type, from: Data(bytes))
        } catch {
            throw Failure(
                .permanent,
                code: "local-record-damaged",
                "cannot read \(path): it was not written by the local cloud",
                hint: "delete the cluster, or just the machine, and create it again",
                cause: error
            )
        }
    }
}
