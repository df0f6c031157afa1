// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeOS
import SystemPackage

/// Finds the name servers that this machine's pods of DNS have got, which a sandbox keeps for as long as it lives.
struct DNSSandboxes {
    /// kubelet has a link `POD_NAMESPACE_CONTAINER-ID.log` here for each container, which leads to `RESTARTS.log`.
    private static let links: FilePath = "/var/log/containers"
    /// Those that forward queries: in CoreDNS, in kube-dns, and in the node's cache.
    private static let containers = ["coredns", "dnsmasq", "node-cache"]

    let node: any NodeReader
    let runner: any CommandRunner
    /// The resolv.conf of each container, by its ID, so that the runtime is asked only once.
    private var files: [String: FilePath] = [:]

    init(node: any NodeReader, runner: any CommandRunner) { (self.node, self.runner) = (node, runner) }

    /// The servers by the pod's name; a pod whose sandbox has just gone is left out.
    mutating func servers(in runtime: ContainerRuntime) async throws -> [String: Set<String>] {
        let newest = try await newestContainers()
        files = files.filter { newest.values.contains($0.key) }
        var servers: [String: Set<String>] = [:]
        for (pod, container) in newest {
            if files[container] == nil { files[container] = try await file(of: container, in: runtime) }
            guard let file = files[container], try await node.status(of: file) != nil else { continue }
            servers[pod] = Set(try await ResolverProbe(node: node).servers(in: file))
        }
        return servers
    }

    /// An earlier container may belong to the sandbox that the pod had before a reboot.
    private func newestContainers() async throws -> [String: String] {
        var newest: [String: (id: String, restarts: Int)] = [:]
        for name in try await node.list(Self.links) {
            let parts = name.text?.split(separator: "_") ?? []
            guard parts.count == 3, parts[1] == "kube-system", let dash = parts[2].lastIndex(of: "-"),
                Self.containers.contains(String(parts[2][..<dash])),
                let log = try await node.target(of: Self.links.appending(name)),
                let restarts = FilePath(log).stem.flatMap({ Int($0) }),
                restarts > newest[String(parts[0])]?.restarts ?? -1
            else { continue }
            newest[String(parts[0])] = (String(parts[2][dash...].dropFirst().prefix { $0 != "." }), restarts)
        }
        return newest.mapValues(\.id)
    }

    private func file(of container: String, in runtime: ContainerRuntime) async throws -> FilePath? {
        let command =
            runtime == .docker
            ? Command("docker", ["inspect", container], timeout: .seconds(5))
            : Command("ctr", ["--namespace=k8s.io", "containers", "info", container], timeout: .seconds(5))
        let result = try await runner.result(of: command)
        guard result.code == 0 else {
            // A link outlives its container for up to a minute.
            let words = String(decoding: result.errors, as: UTF8.self).lowercased()
            if words.contains("not found") || words.contains("no such object") { return nil }
            throw command.failure(result, code: "command-failed", .transient)
        }
        let details = try JSONValue(parsing: result.output)
        let mount = details["Spec"]?["mounts"]?.array?.last { $0["destination"] == "/etc/resolv.conf" }
        return (mount?["source"] ?? details.array?.first?["ResolvConfPath"])?.string.map { FilePath($0) }
    }
}
