// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// The bridge of this machine's pods as the CNI plugin and the probe have left it.
struct PodBridge {
    /// Its IPv4 addresses, each with the length of its prefix.
    private var addresses: [String] = []
    private let runner: any CommandRunner

    init(observedBy runner: any CommandRunner) async throws {
        self.runner = runner
        let text = try await runner.output("ip", "-json", "-4", "address") ?? "[]"
        let links = try JSONValue(parsing: Array(text.utf8)).array ?? []
        guard let link = links.first(where: { $0["ifname"]?.string == CNIConfiguration.bridge }) else { return }
        for entry in link["addr_info"]?.array ?? [] {
            guard let address = entry["local"]?.string, case .int(let prefix)? = entry["prefixlen"] else { continue }
            addresses.append("\(address)/\(prefix)")
        }
    }

    /// The MTUs of the pods that are attached.
    static func podMTUs(on node: any NodeReader) async throws -> Set<Int> {
        let links = FilePath("/sys/class/net")
        var found: Set<Int> = []
        for port in try await node.list(links.appending("\(CNIConfiguration.bridge)/brif"))
        where port != ByteString(ProbePort.link) {
            // The pod may just have gone.
            guard let text = try await node.table(links.appending(port).appending("mtu")).first?.first else { continue }
            if let mtu = Int(text) { found.insert(mtu) }
        }
        return found
    }

    /// Gives up a range that the node had before it registered again; the plugin adds no pod while its address remains.
    ///
    /// Nothing reaches the pods in that range, so their sandboxes are ended. kubelet then releases their leases and
    /// starts them again. The address goes last, since it marks the work as unfinished.
    func leaveRanges(besides own: IPv4CIDR, runtime: ContainerRuntime, on node: any NodeReader) async throws {
        let stale = addresses.filter { IPv4CIDR(loose: $0) != own }
        let ranges = stale.compactMap { IPv4CIDR(loose: $0) }
        guard !ranges.isEmpty else { return }
        for name in try await node.list(CNIConfiguration.leases) {
            guard let address = IPv4Address(name.legible), !own.contains(address),
                ranges.contains(where: { $0.contains(address) }),
                let sandbox = try await node.table(CNIConfiguration.leases.appending(name)).first?.first
            else { continue }
            // A lease may have outlived its sandbox.
            if runtime == .docker {
                try await runner.succeeds("docker", "kill", sandbox)
            } else {
                try await runner.succeeds("ctr", "--namespace=k8s.io", "tasks", "kill", "--signal=SIGKILL", sandbox)
            }
        }
        for address in stale {
            try await runner.run(Command("ip", ["address", "delete", address, "dev", CNIConfiguration.bridge]))
        }
    }
}
