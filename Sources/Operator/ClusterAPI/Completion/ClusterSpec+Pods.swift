// SPDX-License-Identifier: Apache-2.0

extension ClusterSpec {
    /// The declared requests and limits by component; `nil` if there are none.
    package var podResources: [String: PodResources]? {
        var all: [String: PodResources] = [:]
        for pod in pods where pod.resources != PodResources() { all[pod.component.rawValue] = pod.resources }
        return all.isEmpty ? nil : all
    }

    /// Whether the operator's pod network serves Services in the place of kube-proxy.
    package var omitsKubeProxy: Bool { kubeProxy["enabled"] == FlagValue.bool(false) }

    /// What does not go with a cluster without kube-proxy.
    var omittedProxyProblems: [SpecProblem] {
        guard omitsKubeProxy else { return [] }
        let path = SpecPath("spec", "kubeProxy")
        guard let networking, networking.kubenet == nil else {
            let remedy = "set it to true, since nothing else would serve Services"
            return [
                SpecProblem(
                    path.key("enabled"),
                    "can be false only with a pod network that serves Services",
                    remedy: remedy
                )
            ]
        }
        return []
    }

    /// Kubernetes refuses a pod that requests more than its limit.
    var resourceProblems: [SpecProblem] {
        pods.flatMap { pod -> [SpecProblem] in
            let requests = pod.resources.completedRequests(of: pod.component)
            return pod.resources.limits.sorted { $0.key < $1.key }.compactMap { resource, limit -> SpecProblem? in
                // The margin is for rounding, by which 700m would be more than 0.7.
                guard let request = requests[resource], let least = GoText.amount(request),
                    let most = GoText.amount(limit), least > most * (1 + 1e-14)
                else { return nil }
                let origin = pod.resources.requests[resource] == nil ? "default request" : "request"
                return SpecProblem(
                    SpecPath("spec", pod.section, resource + "Limit"),
                    "\(limit) is less than the \(origin), \(request)",
                    remedy: "raise it, or set a lower \(resource)Request"
                )
            }
        }
    }

    private var pods: [(section: String, component: Component, resources: PodResources)] {
        [
            ("kubeAPIServer", .apiServer, Self.resources(in: kubeAPIServer)),
            ("kubeControllerManager", .controllerManager, Self.resources(in: kubeControllerManager)),
            ("kubeProxy", .proxy, Self.resources(in: kubeProxy)),
            ("kubeScheduler", .scheduler, Self.resources(in: kubeScheduler)),
        ]
    }

    private static func resources(in fields: [String: FlagValue]) -> PodResources {
        var resources = PodResources()
        for name in ["cpu", "memory"] {
            resources.requests[name] = fields[name + "Request"]?.argument
            resources.limits[name] = fields[name + "Limit"]?.argument
        }
        return resources
    }
}

extension ClusterSpec {
    /// The ports that Services of the type NodePort can have.
    package var nodePorts: ClosedRange<Int> {
        kubeAPIServer["serviceNodePortRange"].flatMap { GoText.ports($0.argument) } ?? 30000...32767
    }
}
