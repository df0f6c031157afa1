// SPDX-License-Identifier: Apache-2.0

/// Refuses the addresses for etcd's metrics on which a member could not listen, since it would not start at all.
enum EtcdMetricsCheck {
    /// Those of etcd, gossip, Kubernetes' components and add-ons.
    private static let reserved: Set<Int> = [
        2379, 2380, 2383, 3999, 4000, 9100, 10248, 10249, 10250, 10256, 10257, 10258, 10259, 21362,
    ]

    /// Released clusters have protokube's port, and work with it as long as the store does.
    static func warnings(of spec: ClusterSpec) -> [SpecProblem] {
        spec.etcdClusters.enumerated().compactMap { number, etcd in
            let urls = EtcdVariables(of: etcd).metricsURLs ?? etcd.manager?.listenMetricsURLs ?? []
            guard urls.contains(where: { EtcdURL($0)?.port == ControlPlaneConfig.peerPort }) else { return nil }
            return SpecProblem(
                SpecPath("spec", "etcdClusters").index(number).key("manager"),
                "gives etcd's metrics the port \(ControlPlaneConfig.peerPort), without which several control planes"
                    + " need the state store to start etcd after a power cut",
                remedy: "use 2381 for main and 2384 for events"
            )
        }
    }

    static func problems(of spec: ClusterSpec, at path: SpecPath) -> [SpecProblem] {
        var taken = reserved.union([spec.displacedEventsPort ?? 2382])
        let proxy = spec.kubeProxy["metricsBindAddress"]?.argument.split(separator: ":").last
        if let port = proxy.flatMap({ Int($0) }) { taken.insert(port) }
        func problem(_ text: String, at path: SpecPath) -> SpecProblem? {
            guard let url = EtcdURL(text) else {
                return SpecProblem(
                    path,
                    "must have a scheme and end with a port up to 65535",
                    remedy: "use a URL such as http://0.0.0.0:2381"
                )
            }
            guard url.isLoopback || ["0.0.0.0", "[::]"].contains(url.host) else {
                return SpecProblem(path, "is not an address of every member", remedy: "use 0.0.0.0 or 127.0.0.1")
            }
            guard url.port >= 1024 else {
                return SpecProblem(path, "has a port that only root can use", remedy: "choose one from 1024 on")
            }
            guard !taken.insert(url.port).inserted else { return nil }
            return SpecProblem(
                path,
                "has the port \(url.port), which is already in use on control planes",
                remedy: "give each URL a port of its own, such as 2381 for main and 2384 for events"
            )
        }
        return spec.etcdClusters.enumerated().flatMap { number, etcd in
            if let urls = EtcdVariables(of: etcd).metricsURLs {
                return urls.compactMap { problem($0, at: path.index(number).key("manager").key("env")) }
            }
            let list = path.index(number).key("manager").key("listenMetricsURLs")
            return (etcd.manager?.listenMetricsURLs ?? []).enumerated().compactMap { problem($1, at: list.index($0)) }
        }
    }
}

extension ClusterSpec {
    fileprivate var etcdMetricsURLs: [EtcdURL] {
        etcdClusters.flatMap { $0.config.metricsURLs ?? [] }.compactMap { EtcdURL($0) }
    }

    /// The port for the clients of the etcd for events, if metrics have the usual one, as in kops' own tests.
    var displacedEventsPort: Int? { etcdMetricsURLs.contains { $0.port == 2382 } ? 2381 : nil }
}

extension ResolvedCluster {
    /// A running etcd keeps its port, since control planes that differ in it could not check each other.
    package func refuseMetricsOnEventsPort() throws {
        guard let port = defaults.eventsPort, cluster.spec.etcdMetricsURLs.contains(where: { $0.port == port }) else {
            return
        }
        let problem = SpecProblem(
            SpecPath("spec", "etcdClusters"),
            "gives etcd's metrics the port \(port), on which this cluster's etcd for events runs",
            remedy: "use another one, such as 2384"
        )
        throw SpecError(subject: "Cluster \(name)", problems: [problem])
    }

    /// The TCP ports of control planes that workers may reach: all but etcd's and the one of protokube.
    package func portsOpenToWorkers(besides etcd: ClosedRange<Int>) -> [ClosedRange<Int>] {
        let peers = ControlPlaneConfig.peerPort
        let metrics = etcdMetricsPorts(within: etcd) + etcdMetricsPorts(within: peers...peers)
        return [1...etcd.lowerBound - 1, etcd.upperBound + 1...peers - 1, peers + 1...65535] + metrics.map { $0...$0 }
    }

    /// The ports of etcd's metrics that other machines may reach, although they lie in a range that is closed to them.
    package func etcdMetricsPorts(within closed: ClosedRange<Int>) -> [Int] {
        cluster.spec.etcdMetricsURLs.filter { !$0.isLoopback && closed.contains($0.port) }.map(\.port)
    }
}
