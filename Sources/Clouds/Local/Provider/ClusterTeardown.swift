// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Processes
import SystemPackage

/// Removes everything of a cluster that is found in files or in the kernel, since either may be incomplete.
struct ClusterTeardown: Sendable {
    let host: LocalHost

    func run(progress: (PlanEntry) -> Void) async throws {
        try await removeMachines(progress)
        let volumes = try await detachVolumes()
        let network = try await removeNetwork()
        try await LocalMounts.unmount(below: host.layout.cluster)
        try await LocalRootFileSystem.remove(host.layout.cluster)
        host.layout.root.removeIfEmpty()
        for entry in volumes + network { progress(entry) }
    }

    private func removeMachines(_ progress: (PlanEntry) -> Void) async throws {
        let names = try host.reader.machineNames()

        // No clean shutdown is needed, since the volumes are deleted too.
        for group in try host.groups.names(prefix: host.names.controlGroupPrefix) { try await host.end(group) }
        for name in names {
            if let record = try host.reader.intactMachine(name) { try await host.cleanUp(record) }
            progress(PlanEntry(.delete, "machine", name))
        }
    }

    private func detachVolumes() async throws -> [PlanEntry] {
        let images = try host.layout.volumes.entries.filter { $0.hasSuffix(".img") }

        // Detach any file in the cluster's directory, whether it has a record or not.
        let volumes = try host.layout.volumes.entries.map { host.layout.volumes.appending($0) }
            .compactMap(\.identity)
        for device in try await LoopDevice.all() where volumes.contains(where: device.shows) {
            try await device.detach()
        }
        return images.map { PlanEntry(.delete, "volume", String($0.dropLast(4))) }
    }

    private func removeNetwork() async throws -> [PlanEntry] {
        let hadRules = try await LocalFirewall.ofHost().remove(host.names)
        let wasThere = hadRules || host.reader.hasBridge || host.layout.network.exists
        for interface in try FilePath("/sys/class/net").entries where interface.hasPrefix("vb-\(host.names.id)-") {
            _ = try await Command.onHost("ip", "link", "delete", interface).result()
        }
        if host.reader.hasBridge { try await Command.onHost("ip", "link", "delete", host.names.bridge).run() }
        let run: FilePath = "/run/systemd/nspawn/propagate"
        for name in try run.entries where name.hasPrefix(host.names.id + "-") {
            run.appending(name).removeIfEmpty()
        }
        return wasThere ? [PlanEntry(.delete, "network", host.names.clusterName)] : []
    }
}
