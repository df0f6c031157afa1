// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension KopsCluster {
    /// What a new cluster could have, but no takeover can keep.
    func limits(asImported cluster: JSONValue) -> [String] {
        func has(_ path: String) -> JSONValue? { completed.member(at: "spec.\(path)") }
        let anew = "create a new cluster from its files instead"
        var lines: [String] = []
        if name.hasSuffix(".k8s.local"), has("topology.dns.type") != "None" {
            lines.append(
                "its workers find the API by kops' gossip; set spec.topology.dns.type to None under kops first, and roll it out"
            )
        }
        if has("api.loadBalancer") != nil, has("api.loadBalancer.class") != "Network" {
            lines.append(
                "its API has a classic load balancer; set spec.api.loadBalancer.class to Network under kops first"
            )
        }
        if has("networking.kubenet") != nil {
            lines.append(
                "kops' kubenet has routes in the VPC where kopslite has tunnels, so old and new pods would not connect; \(anew)"
            )
        }
        if has("etcdClusters")?.array?.contains(where: { $0["name"] == "cilium" }) == true
            || has("networking.cilium.etcdManaged") == true
        {
            lines.append("Cilium has an etcd of its own, whose identities its new agents would not know; \(anew)")
        }
        if has("authentication") != nil {
            lines.append(
                "spec.authentication needs files that kops puts on its control planes; remove it under kops until the commit"
            )
        }
        if has("nodeTerminationHandler.enabled") == true,
            has("nodeTerminationHandler.enableSQSTerminationDraining") == false
        {
            lines.append(
                "its termination handler has no queue, which protokube needs; set spec.nodeTerminationHandler.enableSQSTerminationDraining to true under kops first"
            )
        }
        if has("target.terraform") != nil {
            lines.append(
                "Terraform manages it, and would undo the takeover; remove spec.target, and Terraform's state of it"
            )
        }
        for group in groups where group.member(at: "spec.iam.profile") != nil {
            let name = group["metadata"]?["name"]?.string ?? ""
            lines.append(
                "the group \(name) has a role of your own, which could not read kopslite's store; remove spec.iam.profile under kops until the commit"
            )
        }
        if hasSchedulerConfiguration {
            lines.append("its KubeSchedulerConfiguration would be lost; stop using it, and remove it under kops first")
        }
        let versions = [config, completed, cluster].map {
            $0["spec"]?["kubernetesVersion"]?.scalarText.flatMap { KubernetesVersion($0) }
        }
        let networks = [config, completed].map { $0["spec"]?["networking"]?.object?.keys.sorted() }
        if versions[0] != versions[1] || networks[0] ?? networks[1] != networks[1] {
            lines.append(
                "its spec has changed since the last update; run kops update cluster --yes and kops rolling-update cluster --yes"
            )
        } else if versions[2] != versions[1] {
            lines.append("spec.kubernetesVersion has to stay as it is; upgrade after the takeover")
        }
        return lines
    }
}
