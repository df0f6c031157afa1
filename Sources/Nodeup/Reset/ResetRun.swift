// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import SystemPackage

/// Takes a machine back to its ``Baseline``; after an interruption, it can be run again.
struct ResetRun {
    struct Step {
        /// The line in a plan; `nil` for housekeeping.
        let text: String?
        let apply: () async throws -> Void
    }

    private let baseline: Baseline
    private let node: any NodeWriter
    private let runner: any CommandRunner
    private let deletesEtcdData: Bool
    /// The packages that nodeup has installed, and those among them that go.
    private let packages: (installed: Set<String>, purged: Set<String>)
    /// Whether the container runtime stays with its data, because it was there before or others use it by now.
    private let keepsRuntime: Bool
    /// The directories that local-path-provisioner has made for claims.
    private let localVolumes: [String]

    /// Decides what to do, without changing anything.
    ///
    /// - Throws: ``Failure`` `not-joined`.
    init(on node: any NodeWriter, runner: any CommandRunner, deletesEtcdData: Bool) async throws {
        guard let baseline = try await Baseline.read(on: node) else {
            throw Failure(
                .permanent,
                code: "not-joined",
                "there is nothing to undo: this machine has not joined a cluster with `nodeup join`",
                hint: "a machine that a cloud has launched is deleted instead"
            )
        }
        (self.baseline, self.node, self.runner, self.deletesEtcdData) = (baseline, node, runner, deletesEtcdData)
        let provisioned: FilePath = "/opt/local-path-provisioner"
        localVolumes =
            try await node.status(of: provisioned) == nil
            ? [] : node.list(provisioned).map { "\(provisioned)/\($0.legible)" }
        let known = try await PackagePurge.known(on: node)
        let installed = known.intersection(baseline.packages)
        let isShared = try await PodRemoval(node: node, runner: runner).hasOtherUsers() || baseline.hadContainers
        // The owner may since have made its service the machine's firewall.
        let hasFirewall = try await node.unit(named: "nftables.service").active == "active"
        let spare = installed.subtracting(hasFirewall ? [PolicyPackage.task.name] : [])
        let purged = isShared ? [] : try await PackagePurge(runner: runner).unneeded(among: spare)
        packages = (installed, purged)
        keepsRuntime =
            isShared || !known.subtracting(purged).isDisjoint(with: ["containerd", "containerd.io", "docker.io"])
    }

    /// The steps in their order: whatever could put something back goes first, and the baseline last.
    var steps: [Step] {
        let pods = Step(text: "remove all pods, and unmount their volumes") {
            try await PodRemoval(node: node, runner: runner).run()
            try await unmount(below: exclusive.filter { !NodeFootprint.runtimeDirectories.contains($0) })
        }
        let network = Step(
            text: "remove the pods' links, routes and firewall rules",
            apply: NetworkRemoval(node: node, runner: runner).run
        )
        return agents + services + [pods, network, purge] + etcdData + files + settings + [
            Step(text: nil) { _ = try await ImageReceipt.discardIfAltered(on: node) }, Step(text: nil, apply: forget),
        ]
    }

    /// The steps that keep nodeup from running again, timers first.
    var agents: [Step] {
        let units = baseline.units.keys.filter { $0.hasPrefix("nodeup") }.sorted()
        let ordered = units.filter { $0.hasSuffix(".timer") } + units.filter { $0.hasSuffix(".service") }
        let transient = [DeferredPackages.unit, PolicyPackage.unit]
        return ordered.map(stop) + transient.map { Step(text: nil, apply: stop($0).apply) }
    }

    /// What stays, and why.
    var leftovers: [String] {
        var lines = baseline.volumes.compactMap(\.device).map { "etcd's data on the disk \($0)" }
        if !deletesEtcdData { lines += baseline.volumes.compactMap(\.directory).map { "etcd's data in \($0)" } }
        lines = lines.map { $0 + "; name it with --etcd-volume to use it again, or erase it" }
        lines += localVolumes.map { "the local volume \($0), which no pod can use until this machine joins again" }
        if keepsRuntime { lines.append("the container runtime with its images, which others may be using") }
        let kept = packages.installed.subtracting(packages.purged).sorted()
        if !kept.isEmpty { lines.append("packages that others may need: \(kept.joined(separator: ", "))") }
        return lines + [
            "logs, what pods have written to host paths, and until the next boot kernel modules and empty cgroups"
        ]
    }

    /// In reverse alphabetical order: protokube needs etcd to hand over the API servers' address.
    private var services: [Step] {
        baseline.units.keys.filter { !$0.hasPrefix("nodeup") && !NodeFootprint.runtimeUnits.contains($0) }
            .filter { !borrowedServices.contains($0) }.sorted(by: >).map(stop)
    }

    /// The machine's own services that a task has only configured, such as the one for its clock.
    private var borrowedServices: [String] {
        let ours = ["nodeup", "kubelet.", "protokube.", "kubeadm-", "etcd-"] + NodeFootprint.runtimeUnits
        return baseline.units.filter { name, unit in unit.wasActive && !ours.contains(where: name.hasPrefix) }.keys
            .sorted()
    }

    private func stop(_ name: String) -> Step {
        Step(text: "stop \(name)") {
            let unit = try await node.unit(named: name)
            if unit.file == "enabled", baseline.units[name]?.wasEnabled != true {
                try await node.setUnit(name, enabled: false)
            }
            if unit.active != "inactive" { try await node.changeUnit(name, .stop) }
        }
    }

    private var purge: Step {
        let names = packages.purged.sorted().joined(separator: ", ")
        return Step(text: names.isEmpty ? nil : "purge \(names)") {
            for unit in keepsRuntime ? [] : NodeFootprint.runtimeUnits { try await stop(unit).apply() }
            try await unmount(below: exclusive)
            try await PackagePurge(runner: runner).purge(packages.purged)
        }
    }

    private var etcdData: [Step] {
        (deletesEtcdData ? baseline.volumes.compactMap(\.directory) : []).map { path in
            Step(text: "delete etcd's data in \(path)") {
                for name in try await node.list(FilePath(path)) where NodeFootprint.isEtcdData(name) {
                    try await node.remove(FilePath(path).appending(name))
                }
            }
        }
    }

    private var paths: [(path: FilePath, original: Baseline.Original)] {
        var runtime = NodeFootprint.runtimeDirectories
        if baseline.paths[RuntimeRelease.unit.string] != nil {
            // No package is there to take the place of the release.
            runtime += RuntimeRelease.files + RuntimeRelease.links + [NodePaths.containerdRelease]
        }
        return baseline.paths.sorted { $0.key > $1.key }.map { (FilePath($0), $1) }
            .filter { !(keepsRuntime && runtime.contains($0.path)) }
    }

    private var exclusive: [FilePath] { paths.filter(\.original.isExclusive).map(\.path) }

    /// The deepest paths come first, and none that goes with its directory.
    private var files: [Step] {
        let exclusive = exclusive
        let outermost = paths.filter { path, _ in !exclusive.contains { $0 != path && path.isWithin($0) } }
        return outermost.map { path, original in
            Step(text: original.verb.map { "\($0) \(path)" }) { try await original.restore(path, on: node) }
        }
    }

    private var settings: [Step] {
        let names = Step(text: "remove the node's host names, users and groups") {
            for block in ["kopslite"] + NodeFootprint.etcdNames {
                try await HostsBlockTask(block, entries: [:], ensure: .absent).converge(on: node)
            }
            for name in baseline.accounts where !(keepsRuntime && name == "docker") {
                try await UserTask(name, ensure: .absent).converge(on: node)
                try await GroupTask(name, ensure: .absent).converge(on: node)
            }
            // A new user could get the number that etcd had.
            for path in baseline.volumes.compactMap(\.directory).map({ FilePath($0).appending("data") })
            where try await node.status(of: path) != nil {
                try await node.setAttributes(FileAttributes(uid: 0, gid: 0), of: path)
            }
        }
        let kernel = Step(text: "restore the kernel's settings") {
            // Other people's containers need forwarding.
            let settings = baseline.sysctls.filter { !(keepsRuntime && $0.key == "net.ipv4.ip_forward") }
            for (key, value) in settings.sorted(by: { $0.key > $1.key })
            where try await node.sysctl(key) ?? value != value {
                try await node.setSysctl(key, to: value)
            }
            try await node.reloadUnits()
        }
        let restarts = NodeFootprint.runtimeUnits.reversed().filter {
            $0.hasSuffix(".service") && baseline.units[$0]?.wasActive == true
        }
        return [names, kernel]
            + (restarts + borrowedServices.filter { $0.hasSuffix(".service") }).map { unit in
                Step(text: "restart \(unit)") { try await node.changeUnit(unit, .restart) }
            }
    }

    /// Mounts can hide others, so the table is read again after each.
    private func unmount(below directories: [FilePath]) async throws {
        func isOwn(_ path: FilePath) -> Bool {
            path.string.hasPrefix("/run/netns/cni-") || directories.contains { path != $0 && path.isWithin($0) }
        }
        while let path = try await node.mounts().map(\.path).last(where: isOwn) {
            let before = try await node.mounts().count { $0.path == path }
            try await node.unmount(path)
            guard try await node.mounts().count(where: { $0.path == path }) < before else {
                throw Failure(.permanent, code: "is-mounted", "cannot unmount \(path)", hint: "reboot, and reset again")
            }
            if path.isWithin("/run/netns") { try await node.remove(path) }
        }
    }

    private func forget() async throws {
        let list = NodeRun.list(of: baseline.clusterName)
        if try await node.status(of: RuntimeRelease.unit) != nil {
            // The next cluster decides on a release that stays, as on a baked one.
            try await ListRun.handOver(RuntimeRelease.objects, from: list, to: BakeRun.list, on: node)
        }
        let record = ListRun.record(of: list)
        for path in NodeFootprint.state + [record, Baseline.copies, "/run/kopslite", Baseline.path] {
            try await node.remove(path)
        }
        for path in [record, Baseline.path] {
            try await Baseline.Original.noDirectory.restore(path.removingLastComponent(), on: node)
        }
    }
}
