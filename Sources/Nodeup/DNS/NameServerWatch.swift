// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import Peers
import SystemPackage

/// Has this machine's pods of DNS replaced when a new pod would get other name servers that are of use.
///
/// Only protokube sees whether the cluster can do without a replica, so the Node names those. The node's cache serves
/// no other machine, and is deleted from here. While the servers are the same, nothing is sent anywhere.
struct NameServerWatch {
    private struct Look: Equatable {
        /// What a new pod would get.
        var wanted: Set<String>
        /// The pods that have something else, and what that is.
        var stale: [String: Set<String>]
    }

    private static let pause = Duration.seconds(30)
    /// So many new pods may get other servers than expected before no more of them are replaced.
    private static let patience = 3

    var ask: @Sendable ([String]) async throws -> NameServerProbe.Answer = { try await NameServerProbe.best(of: $0) }

    private let node: any NodeWriter
    private var sandboxes: DNSSandboxes
    private var last: Look?
    private var due = Duration.zero
    /// The pods that were there when the wanted servers came, and the stale ones that have appeared since.
    private var elders: Set<String> = []
    private var misses: Set<String> = []
    /// Whether the Node may name replicas; an earlier process may have left some there.
    private var isAnnotated: Bool?

    init(node: any NodeWriter, runner: any CommandRunner = SubprocessRunner()) {
        self.node = node
        sandboxes = DNSSandboxes(node: node, runner: runner)
    }

    mutating func pass(
        of inputs: NodeInputs,
        elapsed: Duration,
        with client: () async throws -> KubeClient
    ) async throws {
        let file = Self.file(of: inputs)
        let pods = file == nil ? [:] : try await sandboxes.servers(in: inputs.config.containerRuntime)
        var wanted: Set<String> = []
        // kubelet takes three.
        if let file { wanted = Set(try await ResolverProbe(node: node).servers(in: file).prefix(3)) }
        // A file without servers may just be being written; if it stays so, `nodeup follow` gives kubelet another.
        let look = Look(wanted: wanted, stale: wanted.isEmpty ? [:] : pods.filter { $0.value != wanted })
        if wanted != last?.wanted { (elders, misses) = (Set(pods.keys), []) }
        // Only what two looks have found counts, since a file may change twice.
        guard exchange(&last, with: look) == look else {
            due = elapsed
            return
        }
        guard elapsed >= due else { return }

        var note = NameServerNote(file: file?.string ?? "", servers: wanted.sorted())
        var replicas: [String] = []
        for (name, own) in look.stale.sorted(by: { $0.key < $1.key }) {
            let path = "/api/v1/namespaces/kube-system/pods/\(name)"
            guard let pod = try await client().get(path), let app = Self.app(following: pod) else { continue }
            if !elders.contains(name) { misses.insert(name) }
            if try await !isBetter(wanted, than: own, in: inputs.config) {
                note.unserved.append(name)
            } else if misses.contains(name), misses.count > Self.patience {
                note.unmended.append(name)
            } else if app == "kube-dns" {
                replicas.append(name)
            } else {
                try await client().delete(path)
            }
        }
        try await NameServerNote.keep(note, on: node)
        if !replicas.isEmpty || isAnnotated ?? !pods.isEmpty {
            let patch = NodeAnnotation.naming(staleDNS: replicas)
            try await client().merge(patch, into: "/api/v1/nodes/\(inputs.boot.instance)")
            isAnnotated = !replicas.isEmpty
        }
        due = elapsed + Self.pause
    }

    /// The file from which kubelet takes a new pod's servers; `nil` if the cluster's DNS does not depend on one.
    private static func file(of inputs: NodeInputs) -> FilePath? {
        let (config, facts) = (inputs.config, inputs.facts)
        guard (config.upstreamNameservers ?? config.controlPlane?.dns?.upstreamNameservers ?? []).isEmpty else {
            return nil
        }
        let declared = config.flags["kubelet"]?["resolv-conf"] ?? config.kubeletConfiguration?["resolvConf"]?.string
        if let declared { return declared.isEmpty ? nil : FilePath(declared) }
        return facts.podResolver == nil ? FilePath(facts.resolverFile ?? "/etc/resolv.conf") : PodResolver.path
    }

    /// The label of a pod of DNS whose servers come from the machine alone; `nil` for any other.
    private static func app(following pod: JSONValue) -> String? {
        guard pod.isLivePod, pod["spec"]?["dnsPolicy"] == "Default",
            pod["spec"]?["dnsConfig"]?["nameservers"]?.array?.isEmpty != false
        else { return nil }
        return ["kube-dns", "node-local-dns"].first { pod["metadata"]?["labels"]?["k8s-app"]?.string == $0 }
    }

    private func isBetter(_ wanted: Set<String>, than own: Set<String>, in config: NodeConfig) async throws -> Bool {
        // The cluster's own DNS answers, but would then ask itself.
        let inside = [config.network.dnsAddress, config.flags["kubelet"]?["cluster-dns"]].compactMap(\.self)
        func areFit(_ servers: Set<String>) -> Bool {
            ResolverProbe.areFit(servers) && servers.isDisjoint(with: inside)
        }
        guard areFit(wanted) else { return false }
        // CoreDNS ends over a loop or an empty file, and then serves not even the cluster's names.
        guard areFit(own) else { return true }
        switch try await ask(wanted.sorted()) {
        case .resolved: return true
        case .error: return try await ask(own.sorted()) != .resolved
        case .silence: return false
        }
    }
}
