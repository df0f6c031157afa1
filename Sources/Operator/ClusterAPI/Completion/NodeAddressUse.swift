// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// `spec.nodeLoadBalancer`, by which LoadBalancers get the addresses of the nodes themselves.
package struct NodeLoadBalancerSpec: Sendable, Equatable, SpecObject {
    package var enabled: Bool?

    package init() {}

    package mutating func walk(_ fields: inout FieldWalker) { fields.field("enabled", &enabled) }
}

extension ClusterSpec {
    package static let standardAPIPort = 443

    package var apiPort: Int { statedAPIPort.flatMap(Int.init) ?? Self.standardAPIPort }

    /// Whether LoadBalancers get the nodes' addresses; MetalLB takes precedence.
    package var hasNodeBalancer: Bool { nodeLoadBalancer?.enabled == true && !hasMetalLB }

    fileprivate var statedAPIPort: String? { FlagTable.of(.apiServer).arguments(kubeAPIServer)["secure-port"] }

    fileprivate var hasMetalLB: Bool { override(of: "metallb")?.enabled ?? (addonSettings.part("metalLB") != nil) }
}

/// The checks of the fields that decide who answers on the nodes' own addresses.
extension ClusterCheck {
    private var isEnrolled: Bool { rules.facts.launching.keepsAddresses }
    private var balancerPath: SpecPath { SpecPath("spec", "nodeLoadBalancer", "enabled") }

    func nodePortProblems() -> [SpecProblem] { [apiPortProblem, balancerProblem].compactMap(\.self) }

    func nodePortWarnings() -> [SpecProblem] {
        guard full.nodeLoadBalancer?.enabled == true, full.hasMetalLB else { return [] }
        return [
            SpecProblem.unsupported(
                balancerPath,
                "has no effect, since MetalLB serves LoadBalancers",
                remedy: "remove it"
            )
        ]
    }

    private var apiPortProblem: SpecProblem? {
        let port = full.apiPort
        guard port != ClusterSpec.standardAPIPort else { return nil }
        let path = SpecPath("spec", "kubeAPIServer", "securePort")
        guard isEnrolled else {
            return SpecProblem.unsupported(path, "is only supported on bare metal", remedy: "remove it")
        }
        let remedy = "choose another one, such as 6443"
        guard (1...65535).contains(port) else { return SpecProblem(path, "is not a port", remedy: remedy) }
        let range = full.kubeAPIServer["serviceNodePortRange"]?.argument
        return ReservedPorts.user(of: port, over: "tcp", nodePortRange: range).map {
            SpecProblem(path, "\(port) is reserved for \($0)", remedy: remedy)
        }
    }

    private var balancerProblem: SpecProblem? {
        guard full.hasNodeBalancer else { return nil }
        guard isEnrolled else {
            return SpecProblem.unsupported(balancerPath, "is only supported on bare metal", remedy: "remove it")
        }
        guard full.kubeProxy["proxyMode"]?.argument == "ipvs" else { return nil }
        return SpecProblem(
            balancerPath,
            "does not work with IPVS, with which every node would claim the others' addresses",
            remedy: "remove spec.kubeProxy.proxyMode, or use spec.metalLB"
        )
    }
}
