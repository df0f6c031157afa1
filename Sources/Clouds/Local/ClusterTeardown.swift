// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import NodeOS
import SystemPackage

/// Removes everything of a cluster that is found in files or in the kernel, since either may be incomplete.
struct ClusterTeardown: Sendable {
    let host: LocalHost

    func run(progress: (PlanEntry) -> Void) async throws {
        try await removeMachines(progress)
        try await removeVolumes(progress)
        try await removeNetwork(progress)
        try await LocalMounts.unmount(below: host.layout.cluster)
        try await LocalRootFileSystem.remove(host.layout.cluster)
        LocalFiles.removeDirectory(host.layout.root)
    }

    private func removeMachines(_ progress: (PlanEntry) -> Void) async throws {
        let names = host.reader.machineNames()
        for name in names { progress(PlanEntry(.delete, "machine", name)) }
        // No clean shutdown is needed, since the volumes are deleted too.
        for group in host.groups.names(prefix: host.names.controlGroupPrefix) { try await host.end(group) }
        for name in names {
            if let record = try? host.reader.machine(name) { try await host.cleanUp(record) }
        }
    }

    private func removeVolumes(_ progress: (PlanEntry) -> Void) async throws {
        let images = LocalFiles.list(host.layout.volumes).filter { $0.hasSuffix(".img") }
        for image in images { progress(PlanEntry(.delete, "volume", String(image.dropLast(4)))) }
        // Detach any file in the cluster's directory, whether it has a record or not.
        let volumes = LocalFiles.list(host.layout.volumes).map { host.layout.volumes.appending($0) }
            .compactMap(LocalFiles.identity)
        for device in try await LoopDevice.all() where volumes.contains(where: device.shows) {
            try await device.detach()
        }
    }

    private func removeNetwork(_ progress: (PlanEntry) -> Void) async throws {
        let hadRules = try await LocalFirewall.ofHost().remove(host.names)
        if hadRules || host.reader.hasBridge || LocalFiles.exists(host.layout.network) {
            progress(PlanEntry(.delete, "network", host.names.clusterName))
        }
        for interface in LocalFiles.list("/sys/class/net") where interface.hasPrefix("vb-\(host.names.id)-") {
            _ = try await Command.onHost("ip", "link", "delete", interface).result()
        }
        if host.reader.hasBridge { try await Command.onHost("ip", "link", "delete", host.names.bridge).run() }
        let run: FilePath = "/run/systemd/nspawn/propagate"
        for name in LocalFiles.list(run) where name.hasPrefix(host.names.id + "-") {
            LocalFiles.removeDirectory(run.appending(name))
        }
    }
}
