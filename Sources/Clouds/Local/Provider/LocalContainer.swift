// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import SystemPackage

/// A machine's configuration for systemd-nspawn(1).
struct LocalContainer: Sendable, Equatable {
    var names: LocalNames
    var record: MachineRecord
    var address: IPv4Address
    var rootFileSystem: FilePath

    /// Where machines find the file repository, regardless of its path on the host.
    static let assets: FilePath = "/opt/kopslite/assets"

    /// The directories of the store that a machine can access, which must exist.
    struct StoreAccess: Sendable, Equatable {
        var readOnly: FilePath
        var readWrite: [FilePath]
        var inaccessible: [FilePath]
    }

    /// The machine's part of the store; `nil` if the store is not a directory on this host.
    ///
    /// Only the cluster's directory is mounted, so the machine does not see other clusters. These are all directories,
    /// since the store replaces files by renaming.
    var storeAccess: StoreAccess? {
        guard let store = record.store else { return nil }
        let cluster = FilePath(store).appending(names.clusterName)
        let secrets = cluster.appending("private")
        var access = StoreAccess(
            readOnly: cluster,
            readWrite: [cluster.appending("status").appending(record.name)],
            inaccessible: [secrets.appending("admin")]
        )
        if record.role == .controlPlane {
            access.readWrite += [cluster.appending("discovery"), cluster.appending("etcd")]
        } else {
            access.inaccessible.append(secrets.appending("control-plane"))
        }
        return access
    }

    var backupDirectories: [FilePath] { (record.backupDirectories ?? []).map { FilePath($0) } }

    /// The arguments for systemd-nspawn.
    ///
    /// `--register=no --keep-unit` is for hosts without machined or systemd. Docker, kubelet and loop devices need the
    /// additional devices, capabilities and system calls, so a machine is not a security boundary.
    var arguments: [String] {
        var arguments = [
            "--quiet", "--boot", "--register=no", "--keep-unit", "--machine=\(names.container(address))",
            "--hostname=\(record.name)", "--directory=\(rootFileSystem)", "--network-bridge=\(names.bridge)",
            "--resolv-conf=off", "--timezone=off", "--link-journal=no", "--console=read-only", "--capability=all",
            "--system-call-filter=add_key keyctl bpf perf_event_open @mount @module", "--setenv=SYSTEMD_COLORS=0",
            "--bind=/dev/kmsg", "--bind=/dev/loop-control",
        ]
        if let repository = record.fileRepository.map({ FilePath($0) }) {
            arguments.append("--bind-ro=" + Self.escaped(repository))
            if repository != Self.assets { arguments.append("--bind-ro=\(Self.escaped(repository)):\(Self.assets)") }
        }
        arguments += backupDirectories.filter(\.isDirectory).map { "--bind=" + Self.escaped($0) }
        if let access = storeAccess {
            arguments.append("--bind-ro=" + Self.escaped(access.readOnly))
            arguments += access.readWrite.map { "--bind=" + Self.escaped($0) }
            // Not `--inaccessible`, which needs device nodes that exist only if systemd is PID 1 on the host.
            arguments += access.inaccessible.map { "--tmpfs=\(Self.escaped($0)):ro,mode=0000,size=4k" }
        }
        return arguments
    }

    /// A path for `--bind=`, where colons are separators.
    static func escaped(_ path: FilePath) -> String {
        path.string.reduce(into: "") { text, letter in
            if letter == ":" || letter == "\\" { text.append("\\") }
            text.append(letter)
        }
    }
}
