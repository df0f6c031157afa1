// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Etcd
import KubeAPI
import StateStore

/// The steps that give any enrolled machine another address under the same name; each can be repeated.
struct AddressChange {
    private static let patience = Duration.seconds(300)

    /// The machine as it is listed, and as it will be.
    let listed, host: EnrolledHost
    let cluster: ResolvedCluster
    let repository: ClusterRepository
    let world: any World

    /// Throws unless the address is free for the machine, and changes nothing.
    init(
        of listed: EnrolledHost,
        to login: SSHLogin,
        in cluster: ResolvedCluster,
        _ repository: ClusterRepository,
        _ world: any World
    ) throws {
        self.listed = listed
        host = EnrolledHost(name: listed.name, group: listed.group, role: listed.role, login: login)
        (self.cluster, self.repository, self.world) = (cluster, repository, world)
        try cluster.requireMachineAddress(login.address, for: listed.name)
        try refuseHolder(among: cluster.hosts)
    }

    var address: String { host.login.address }

    /// Lists the address, so that protokube signs kubelet's certificate for it; `others` changes what else the store has of it.
    func record(then others: () async throws -> Void = {}) async throws {
        try await MachineAddresses(store: repository.store, layout: ClusterLayout(clusterName: cluster.name))
            .changeHosts { hosts in
                try refuseHolder(among: hosts)
                guard let index = hosts.firstIndex(where: { $0.name == host.name }) else {
                    throw CommandFailure("\(host.name) has been deleted from \(cluster.name) meanwhile")
                }
                hosts[index] = host
            }
        try await others()
        // Without it, a recovery only has the former address.
        _ = await RecoveryCopy(of: cluster.name, in: repository).renew(now: world.now)
    }

    /// What tells a machine its listed address, and a worker also where the first machine serves the store.
    func script(for host: EnrolledHost) async throws -> MoveScript {
        var script = MoveScript(cluster: cluster.name, machine: host.name)
        script.take(address: host.login.address, as: host.role)
        if host.role != .controlPlane, repository.store.url == LocalStore.url,
            let server = try await ServerRecord(in: repository.store)
        {
            script.follow(server: server)
        }
        return script
    }

    /// Waits until the Node is ready at the new address, and has its Services follow.
    func awaitNode(progress: (String) -> Void) async throws {
        let elapsed = world.stopwatch()
        var said = ""
        while let (obstacle, cause) = try await obstacle() {
            guard elapsed() < Self.patience else {
                throw CommandFailure(
                    "\(host.name) has been told of \(address), but \(obstacle)\(cause)",
                    remedy: "see kopslite validate cluster \(cluster.name); this command can be repeated",
                    exitCode: 2
                )
            }
            if elapsed() >= .seconds(10), obstacle != said {
                progress("waiting for \(host.name): \(obstacle)\(cause)")
                said = obstacle
            }
            try await world.clock.sleep(for: .seconds(1))
        }
        try await restartProxy()
    }

    /// kube-proxy keeps its node's address and the hosts file, which names the API server, from its start.
    private func restartProxy() async throws {
        let (api, pods) = (try await world.kubeAPI(of: cluster, in: repository), "/api/v1/namespaces/kube-system/pods")
        for pod in try await api.items(at: pods)
        where pod.podNode == host.name && pod["metadata"]?["labels"]?["k8s-app"] == "kube-proxy" {
            try await api.delete("\(pods)/\(pod.objectName)")
        }
    }

    private func obstacle() async throws -> (summary: String, cause: String)? {
        let node: JSONValue
        do {
            node = try await world.kubeAPI(of: cluster, in: repository).get("/api/v1/nodes/\(host.name)")
        } catch let error where !(error is CancellationError) {
            return ("the API does not answer", ": \(CommandFailure.reason(of: error))")
        }
        let addresses = node["status"]?["addresses"]?.array ?? []
        guard addresses.contains(where: { $0["address"]?.string == address }) else {
            return ("its Node does not have the new address yet", "")
        }
        return node.isReady ? nil : ("its Node is not ready", "")
    }

    private func refuseHolder(among hosts: [EnrolledHost]) throws {
        guard let other = hosts.first(where: { $0.login.address == address && $0.name != host.name }) else { return }
        throw CommandFailure(
            "\(address) is the address of the machine \(other.name), so \(host.name) cannot have it",
            remedy: "give \(host.name) another one; if \(other.name) has a new address too, first "
                + cluster.advice(forNewAddressOf: other)
                + "; to swap two addresses, let one of the machines take a free one in between"
        )
    }
}
