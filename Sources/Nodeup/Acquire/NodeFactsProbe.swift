// SPDX-License-Identifier: Apache-2.0
import NodeBuilders
import NodeOS
import SystemPackage

/// Reads the facts about the machine that influence its declaration.
enum NodeFactsProbe {
    static func observe(_ node: any NodeReader) async throws -> NodeFacts {
        var facts = NodeFacts(
            cgroupVersion: try await node.mounts().contains {
                $0.path == "/sys/fs/cgroup" && $0.filesystem == "cgroup2"
            } ? 2 : 1,
            isContainer: try await node.status(of: "/run/systemd/container") != nil,
            conntrackWritable: try await isWritable("/proc/sys/net/netfilter/nf_conntrack_max", on: node)
        )
        (facts.resolverFile, facts.podResolver) = try await ResolverProbe(node: node).observe()
        if try await node.status(of: NodePaths.rootKubeconfig)?.kind == .regular { facts.hasOwnKubeconfig = true }
        if try await node.runs("debian", from: 13) { facts.hasDockerCLIPackage = true }
        if try await node.status(of: NodePaths.gossipConfiguration) != nil { facts.hasGossipAgent = true }
        if try await !hasRuntimePackage(node) { facts.lacksRuntimePackages = true }
        facts.memoryGiB = try await node.memoryMiB().map { ($0 + 1023) >> 10 }
        facts.timeService = try await timeService(of: node)
        if !facts.isContainer { facts.conntrackEntries = try await conntrackEntries(of: node) }
        return facts
    }

    /// As in kops, 131,072 entries for each processor; before its module is loaded, the kernel would choose up to twice that.
    private static func conntrackEntries(of node: any NodeReader) async throws -> Int {
        let processors = try await node.table("/proc/cpuinfo").count { $0.first == "processor" }
        let present = try await node.sysctl("net.netfilter.nf_conntrack_max").flatMap { Int($0) }
        return max(131_072 * max(processors, 2), present ?? 0)
    }

    static func hasRuntimePackage(_ node: any NodeReader) async throws -> Bool {
        for path in RuntimeRelease.links where try await node.status(of: path)?.kind == .regular { return true }
        return false
    }

    private static func timeService(of node: any NodeReader) async throws -> TimeService? {
        let programs: [(FilePath, TimeService)] = [
            ("/usr/sbin/chronyd", .chrony), ("/usr/sbin/ntpd", .other), ("/lib/systemd/systemd-timesyncd", .timesyncd),
        ]
        for (path, service) in programs where try await node.status(of: path) != nil { return service }
        return nil
    }

    /// The kernel removes the write permission, even for root, from settings that belong to another namespace.
    private static func isWritable(_ path: FilePath, on node: any NodeReader) async throws -> Bool {
        guard let status = try await node.status(of: path) else { return false }
        return status.mode & 0o200 != 0
    }
}
