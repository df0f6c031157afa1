// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Finds everything that would keep a machine from working as a node, without changing it.
///
/// - Source: kubeadm's `preflight/checks.go`, and `k8s.io/system-validators`.
struct MachinePreflight {
    let node: any NodeReader
    let runner: any CommandRunner
    let role: InstanceRole
    var apiPort = 443

    func findings() async throws -> [Finding] {
        let facts = try await NodeFactsProbe.observe(node)
        var found = try await [architecture(), distribution(), systemd(), memory(), disk()]
        found.append(try await controlGroups(facts.cgroupVersion))
        // In a container, these are its host's business.
        if !facts.isContainer { found += try await [swap(), kernelModules(), check("the clock", .warning, clock)] }
        found += try await [ports(), peerPort(), check("for another Kubernetes", .fatal, oldKubernetes)]
        found += await [check("the runtime", .error, runtime), check("the packages", .error, rivalPackages)]
        return (found + [await check("the firewall", .warning, firewall)]).compactMap(\.self)
    }

    /// A check that needs a service has not passed without it, and must not hide the finding that says why.
    func check(
        _ subject: String,
        _ severity: Finding.Severity,
        _ body: () async throws -> Finding?
    ) async -> Finding? {
        do { return try await body() } catch {
            let failure = error as? Failure
            let message = "nodeup cannot check \(subject): \(failure?.chain ?? "\(error)")"
            return Finding(severity, code: "check-failed", message, hint: failure?.hint ?? "try again")
        }
    }

    /// nodeup may be built for another processor, or be emulated, in which case `uname` names the emulated one.
    private func architecture() async throws -> Finding? {
        var words = try await node.table("/proc/sys/kernel/arch")
        if words.isEmpty { words = try await runner.output("uname", "-m")?.table ?? [] }
        guard let name = words.first?.first, name != Architecture.current.kernelName else { return nil }
        return Finding(
            .fatal,
            code: "architecture-unsupported",
            "this machine is \(name == "aarch64" ? "arm64 (aarch64)" : name), and this nodeup is for \(Architecture.current)",
            hint: "use a 64-bit system for amd64 or arm64, with the nodeup that is built for it"
        )
    }

    private func distribution() async throws -> Finding? {
        for (id, oldest) in [("debian", 12), ("ubuntu", 22)] where try await node.runs(id, from: oldest) { return nil }
        let release = try await node.distribution()
        return Finding(
            code: "distribution-unsupported",
            "the distribution \"\(release.id) \(release.version)\" is not supported",
            hint: "use Debian 12, Ubuntu 22.04, or a later release"
        )
    }

    private func systemd() async throws -> Finding? {
        guard try await node.status(of: "/run/systemd/system") != nil, await isSystemdAnswering() else {
            return Finding(
                .fatal,
                code: "systemd-missing",
                "systemd is not running, or does not answer",
                hint: "install systemd-sysv and dbus, and reboot"
            )
        }
        for path: FilePath in ["/usr/local/bin/nodeup", "/usr/bin/nodeup"] where try await node.status(of: path) != nil
        { return nil }
        return Finding(
            code: "nodeup-not-installed",
            "nodeup is not where its units look for it",
            hint: "install its package, or copy it to /usr/local/bin"
        )
    }

    private func isSystemdAnswering() async -> Bool {
        do { _ = try await node.unit(named: NodeupService.name) } catch { return false }
        return true
    }

    private func memory() async throws -> Finding? {
        let needed = role == .controlPlane ? 1700 : 700
        guard let total = try await node.memoryMiB(), total < needed else { return nil }
        return Finding(
            code: "memory-low",
            "the machine has \(total) MiB of memory",
            hint: "give it at least \(needed) MiB"
        )
    }

    private func disk() async throws -> Finding? {
        let needed = role == .controlPlane ? 6 : 3
        let text = try await runner.output("df", "--output=avail", "--block-size=1M", "/var/lib")
        guard let free = text?.table.last.flatMap({ Int($0[0]) }), free < needed << 10 else { return nil }
        return Finding(code: "disk-low", "/var/lib has \(free) MiB free", hint: "make room for at least \(needed) GiB")
    }

    private func controlGroups(_ version: Int) async throws -> Finding? {
        let enabled =
            version == 2
            ? try await node.table("/sys/fs/cgroup/cgroup.controllers").first ?? []
            : try await node.table("/proc/cgroups").filter { $0.last == "1" }.map { $0[0] }
        return ["cpu", "cpuset", "memory", "pids"].filter { !enabled.contains($0) }.finding(
            code: "cgroups-missing",
            "cgroup controllers are missing",
            hint: "remove cgroup_disable= from the kernel's command line, or add cgroup_enable=memory, and reboot"
        )
    }

    private func kernelModules() async throws -> Finding? {
        var missing: [String] = []
        for name in ["br_netfilter", "bridge", "nf_conntrack", "nf_nat", "overlay", "veth"]
        where try await !node.hasKernelModule(name) {
            if try await !runner.succeeds("modprobe", "--dry-run", name) { missing.append(name) }
        }
        return missing.finding(
            code: "kernel-modules-missing",
            "kernel modules are missing",
            hint: "install kmod and the distribution's kernel, and reboot"
        )
    }

    private func clock() async throws -> Finding? {
        if try await runner.output("timedatectl", "show", "--value", "--property=NTPSynchronized") == "yes\n" {
            return nil
        }
        return Finding(
            .warning,
            code: "clock-unsynchronized",
            "the clock is not synchronized, and certificates depend on it",
            hint: "install systemd-timesyncd or chrony"
        )
    }

    /// The TCP ports that other machines connect to.
    private var publicPorts: [Int] { role == .controlPlane ? [apiPort, 2379, 2380, 2382, 2383, 10250] : [10250] }

    private func listeningPorts() async throws -> [Int] {
        let lines = try await (node.table("/proc/net/tcp") + node.table("/proc/net/tcp6")).map {
            $0.joined(separator: " ")
        }
        return ListeningPorts.parse(lines.joined(separator: "\n"), of: "tcp", withLoopback: true).compactMap {
            Int($0.trimmingPrefix("tcp/"))
        }
    }

    /// An only control plane does without it.
    private func peerPort() async throws -> Finding? {
        guard role == .controlPlane, try await listeningPorts().contains(ControlPlaneConfig.peerPort) else {
            return nil
        }
        return Finding(
            .warning,
            code: "peer-port-in-use",
            "TCP port \(ControlPlaneConfig.peerPort) is in use, on which several control planes ask each other",
            hint: "stop what ss -tlnp shows for it"
        )
    }

    private func ports() async throws -> Finding? {
        let needed = publicPorts + [10248, 10249, 10256] + (role == .controlPlane ? [10257, 10259] : [])
        let taken = try await listeningPorts()
        return needed.filter(taken.contains).map(String.init).finding(
            code: "ports-in-use",
            "TCP ports are in use",
            hint: "stop what ss -tlnp shows for them"
        )
    }

    private func oldKubernetes() async throws -> Finding? {
        let directories: [FilePath] = [
            NodePaths.cniConfiguration, NodePaths.cniBinaries, NodePaths.etcd, NodePaths.manifests, NodePaths.pki,
            "/var/lib/k0s", "/var/lib/kubelet", "/var/lib/rancher", "/var/snap/microk8s",
        ]
        let baked = try await ImageReceipt.read(on: node)?.paths ?? []
        var traces: [String] = []
        for directory in directories where !baked.contains(directory.string) {
            if try await !node.contents(of: directory).isEmpty { traces.append(directory.string) }
        }
        if try await node.unit(named: "kubelet.service").fragment != nil { traces.append("kubelet.service") }
        return traces.finding(
            .fatal,
            code: "other-kubernetes",
            "another Kubernetes is or was installed",
            hint: "remove it with its own tool, such as kubeadm reset or k3s-uninstall.sh, and move these away"
        )
    }

    private func runtime() async throws -> Finding? {
        // A baked image starts its runtime at boot.
        guard try await ImageReceipt.read(on: node) == nil else { return nil }
        return try await active("docker.service", "containerd.service").finding(
            code: "runtime-in-use",
            "nodeup would replace the configuration of a running container runtime and restart it",
            hint: "stop it if its containers can do without their network; nodeup reset restores the configuration"
        )
    }

    private func rivalPackages() async throws -> Finding? {
        var rivals: [String] = []
        for name in ["containerd.io", "docker-ce"] where try await node.package(named: name) != nil {
            rivals.append(name)
        }
        return rivals.finding(
            code: "runtime-conflict",
            "packages conflict with the distribution's container runtime",
            hint: "remove them"
        )
    }

    private func firewall() async throws -> Finding? {
        var filters = try await active("firewalld.service")
        if try await runner.output("iptables", "-S", "INPUT")?.hasPrefix("-P INPUT DROP") == true {
            filters.append("iptables")
        }
        let chains = try await runner.output("nft", "list", "chains")?.table ?? []
        if chains.contains(where: { $0.contains("input") && $0.last == "drop;" }) { filters.append("nftables") }
        return filters.finding(
            .warning,
            code: "firewall-active",
            "a firewall drops incoming connections",
            hint:
                "allow forwarding, and from the cluster's machines and pods TCP \(publicPorts.map(String.init).joined(separator: ", "))"
        )
    }

    private func active(_ units: String...) async throws -> [String] {
        var active: [String] = []
        for unit in units where try await node.unit(named: unit).active == "active" { active.append(unit) }
        return active
    }
}

extension [String] {
    /// A finding that lists these things; `nil` if there are none.
    func finding(_ severity: Finding.Severity = .error, code: String, _ message: String, hint: String) -> Finding? {
        isEmpty ? nil : Finding(severity, code: code, "\(message): \(joined(separator: ", "))", hint: hint)
    }
}
