// SPDX-License-Identifier: Apache-2.0
import Catalogue
import Clouds
import ClusterAPI
import ClusterState
import Core

/// Turns the findings of all pods into checks, each failure with its likely cause.
struct TrafficDiagnosis {
    let cluster: ResolvedCluster
    let findings: [ProbeFindings]
    let metadata: MetadataProbe?
    /// Whether the Service of the cluster's DNS has a ready endpoint; `nil` if that is not known.
    let dnsHasEndpoint: Bool?

    var checks: [TrafficCheck] { [pods, mtu, service, dns, api, metadataCheck] }

    private struct Pair {
        let name: String
        let connects, passesFullSize, answersPing: Bool
        /// The pod's MTU and, if packets of that size are lost, the largest size that is not.
        let sizes: [Int]
    }

    private var pairs: [Pair] {
        findings.flatMap { found in
            found.peers.enumerated().map { index, peer in
                Pair(
                    name: "\(found.node) to \(peer)",
                    connects: found.passed("pods/\(index)"),
                    passesFullSize: found.passed("mtu/\(index)"),
                    answersPing: !found.says("tcp", of: "mtu/\(index)"),
                    sizes: found.numbers("mtu/\(index)")
                )
            }
        }
    }

    private var pods: TrafficCheck {
        let pairs = pairs
        guard !pairs.isEmpty else { return TrafficCheck(.pods, .skipped, "there is only one node") }
        let broken = pairs.filter { !$0.connects }.map(\.name)
        guard broken.isEmpty else {
            return TrafficCheck(.pods, .failed, "pods get no answer from \(TrafficCheck.listing(broken)); \(podCause)")
        }
        return TrafficCheck(.pods, .passed, "pods reach those of other nodes, on \(Count.of(pairs.count, "path"))")
    }

    private var podCause: String {
        let isBuiltIn = cluster.network.hasExternalCNI != true
        let ports =
            isBuiltIn && cluster.facts.podRouting == .tunnel
            ? ["udp/8472"] : Catalogue.standard.addons(of: cluster) { _ in false }.flatMap(\.needs.ports)
        guard ports.isEmpty else {
            let protocols = ports.map { port in
                let parts = port.split(separator: "/")
                return (parts[0] == "ip" ? "IP protocol " : "\(parts[0].uppercased()) port ") + parts[parts.count - 1]
            }
            return "every firewall between these nodes must admit \(protocols.joined(separator: " and "))"
        }
        return isBuiltIn
            ? "the network and every firewall between these nodes must pass the pods' addresses, \(cluster.network.podCIDR)"
            : "check the pod network's own pods on these nodes, and that every firewall between them admits its protocol"
    }

    private var mtu: TrafficCheck {
        let (all, tried) = (pairs, pairs.filter(\.connects))
        guard !all.isEmpty else { return TrafficCheck(.mtu, .skipped, "there is only one node") }
        let broken = tried.filter { !$0.passesFullSize }
        let mtu = (broken.isEmpty ? tried : broken).compactMap(\.sizes.first).max().map { " of \($0) bytes" } ?? ""
        guard broken.isEmpty else {
            let largest = broken.compactMap { $0.sizes.dropFirst().first }.min()
            let setting =
                cluster.network.hasExternalCNI == true ? "the pod network's MTU" : "spec.kubelet.networkPluginMTU"
            return TrafficCheck(
                .mtu,
                .failed,
                "packets of the pods' MTU\(mtu) are lost from \(TrafficCheck.listing(broken.map(\.name))), while"
                    + " \(largest.map { "those of \($0) bytes" } ?? "small ones") pass; the path's MTU is too small, so"
                    + " raise it, or lower \(setting)"
            )
        }
        guard tried.count == all.count else {
            return TrafficCheck(.mtu, .unchecked, "could not check between nodes whose pods do not reach each other")
        }
        let silent = tried.filter { !$0.answersPing }.map(\.name)
        let limit =
            silent.isEmpty ? "" : "; from \(TrafficCheck.listing(silent)) only TCP was tried, since ping does not work"
        return TrafficCheck(.mtu, .passed, "packets of the pods' MTU\(mtu) pass between nodes\(limit)")
    }

    private var service: TrafficCheck {
        fromEachNode(
            .service,
            "reach a Service",
            cause: pairs.allSatisfy(\.connects) ? proxyCause : "mend the check pods first"
        )
    }

    private var dns: TrafficCheck {
        let cause =
            if dnsHasEndpoint == false {
                "the Service kube-system/kube-dns has no endpoint, so check the pods of the cluster's DNS"
            } else if !pairs.allSatisfy(\.connects) || !findings.allSatisfy({ $0.passed("service") }) {
                "mend the checks pods and service first"
            } else {
                "check the logs of the cluster's DNS, and that no network policy drops UDP port 53"
            }
        return fromEachNode(.dns, "resolve kubernetes.default.svc.\(cluster.network.dnsDomain)", cause: cause)
    }

    private var api: TrafficCheck {
        let firewall =
            "every firewall must admit TCP port \(cluster.network.apiPort) from these nodes to the control plane"
        let servicesWork = findings.allSatisfy { $0.passed("api") || $0.passed("service") }
        return fromEachNode(
            .api,
            "reach the API at \(cluster.network.apiServiceAddress)",
            cause: servicesWork ? firewall : proxyCause
        )
    }

    private var proxyCause: String { "check kube-proxy, or what replaces it, on these nodes" }

    private func fromEachNode(_ kind: TrafficCheck.Kind, _ deed: String, cause: String) -> TrafficCheck {
        let broken = findings.filter { !$0.passed(kind.rawValue) }.map(\.node)
        return broken.isEmpty
            ? TrafficCheck(kind, .passed, "pods on \(Count.of(findings.count, "node")) \(deed)")
            : TrafficCheck(kind, .failed, "pods on \(TrafficCheck.listing(broken)) cannot \(deed); \(cause)")
    }

    private var metadataCheck: TrafficCheck {
        guard let metadata else { return TrafficCheck(.metadata, .skipped, "this cloud has no metadata service") }
        let open = findings.filter { found in
            !metadata.requests.indices.flatMap { found.numbers("metadata/\($0)") }
                .allSatisfy(metadata.harmlessStatuses.contains)
        }
        guard open.isEmpty else {
            let nodes = TrafficCheck.listing(open.map(\.node))
            return TrafficCheck(.metadata, .failed, "the metadata service answers pods on \(nodes); \(metadata.remedy)")
        }
        let isolated = findings.filter { !$0.passed("api") && !$0.passed("service") }.map(\.node)
        guard isolated.isEmpty else {
            let nodes = TrafficCheck.listing(isolated)
            return TrafficCheck(
                .metadata,
                .unchecked,
                "could not check on \(nodes), whose pods reach nothing else either"
            )
        }
        let nodes = Count.of(findings.count, "node")
        return TrafficCheck(.metadata, .passed, "the metadata service gives nothing to pods on \(nodes)")
    }
}
