// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The names that kops gives resources in Terraform, by which scripts target them and other modules refer to them.
///
/// - Source: kops v1.36.2 `pkg/model/awsmodel`.
/// - Differs: an OIDC provider is named after its issuer, since a former one stays beside the current one for a while.
struct KopsTerraformNames {
    private let model: AWSModel
    /// kops' name by ours, for each type; only where they differ by more than punctuation.
    private var names: [String: [String: String]] = [:]
    private var outputs: [String: HCL] = [:]

    init(of model: AWSModel, among resources: [any AWSResource]) {
        self.model = model
        addBalancers()
        addRoutes()
        for resource in resources {
            switch resource {
            case let group as SecurityGroup: addEgress(of: group.name)
            case let ingress as Ingress: add(ingress)
            case let shared as SharedIngress: add(shared.ingress)
            case let role as IAMRole: add(role)
            case let group as AutoscalingGroup: addHooks(of: group)
            // The current one comes last.
            case let provider as OIDCProvider: add(provider)
            case let pair as KeyPair: names[KeyPair.terraformType] = [pair.name: pair.name.filter { $0 != ":" }]
            default: break
            }
        }
    }

    func apply(to module: inout TerraformModule) {
        module.outputs.merge(outputs) { $1 }
        module.renameAsInKops(names)
    }

    private var cluster: String { model.cluster.name }

    private mutating func rename(_ type: String, _ ours: String, to kops: String) {
        names[type, default: [:]][ours] = kops
    }

    private mutating func addBalancers() {
        for declared in model.balancedServices {
            let ours = declared.service.balancer(of: cluster)
            let kops = "\(declared.service.rawValue).\(cluster)"
            rename(LoadBalancer.terraformType, ours, to: kops)
            for port in [declared.port, declared.balancer.passthroughPort ?? declared.port] {
                rename("aws_lb_listener", "\(ours)-\(port)", to: "\(kops)-\(port)")
            }
            for group in model.targetGroups(of: declared) {
                // The hash is the same, but kops keeps a dash before it.
                let start = "\(group.name.prefix { $0 != "-" })-\(cluster)".prefix(25)
                rename(TargetGroup.terraformType, group.name, to: "\(start)\(group.name.suffix(7))")
            }
        }
    }

    private mutating func addRoutes() {
        rename("aws_route", "route-ipv6-\(cluster)", to: "route-::/0")
        for subnet in model.spec.subnets where subnet.type == .private {
            let name = model.name(of: subnet)
            let table = "private-\(subnet.zone).\(cluster)"
            rename("aws_route_table_association", name, to: "private-\(name)")
            rename("aws_route", "route-ipv6-\(table)", to: "route-private-\(subnet.zone)-::/0")
            for route in subnet.additionalRoutes {
                rename("aws_route", "route-\(table)/\(route.cidr)", to: "route-\(subnet.name).\(route.cidr)")
            }
        }
    }

    private mutating func addEgress(of group: String) {
        rename("aws_security_group_rule", "\(group)-egress", to: "from-\(group)-egress-all-0to0-0.0.0.0/0")
        rename("aws_security_group_rule", "\(group)-egress-ipv6", to: "from-\(group)-egress-all-0to0-::/0")
    }

    private mutating func add(_ ingress: Ingress) {
        for rule in ingress.rules {
            let kops = name(of: rule, in: ingress.name)
            rename("aws_security_group_rule", "\(ingress.name)-\(rule.attribute)", to: kops)
        }
    }

    private func name(of rule: Ingress.Rule, in group: String) -> String {
        let api = BalancedService.api.securityGroup(of: cluster)
        let bastion = BalancedService.bastion.securityGroup(of: cluster)
        let source: String
        switch rule.source {
        case .network(let network):
            source = network
            if rule.transport == "icmp", group == api { return "icmp-pmtu-api-elb-\(network)" }
            if rule.transport == "icmp", group == bastion { return "icmp-pmtu-ssh-nlb-\(network)" }
            if group == model.names.role(.node), rule.from < rule.to {
                return "nodeport-\(rule.transport)-external-to-node-\(network)"
            }
        case .group(let other):
            source = other
            if other == api, group == model.names.role(.controlPlane) { return "https-elb-to-master" }
        }
        let transport = rule.transport == "-1" ? "all" : rule.transport
        return "from-\(source)-ingress-\(transport)-\(max(rule.from, 0))to\(max(rule.to, 0))-\(group)"
    }

    private mutating func add(_ role: IAMRole) {
        let owners = [
            model.names.iamRole(.controlPlane): "master-policyoverride",
            model.names.iamRole(.node): "node-policyoverride",
        ]
        let owner = owners[role.name] ?? "external-\(role.name)"
        for arn in role.attached {
            // FNV-1a.
            let hash = arn.utf8.reduce(2_166_136_261 as UInt32) { ($0 ^ UInt32($1)) &* 16_777_619 }
            let ours = "\(role.name)-\(arn.utf8.sha256.prefix(8))"
            rename("aws_iam_role_policy_attachment", ours, to: "\(owner)-\(hash)")
        }
        guard let account = role.tags.values[IAMRole.serviceAccountTag],
            let namespace = role.tags.values[IAMRole.namespaceTag]
        else { return }
        let prefix = TerraformResource.kopsIdentifier("\(namespace)-\(account)")
        outputs["\(prefix)_role_arn"] = TerraformResource.reference("aws_iam_role", role.name, "arn")
        outputs["\(prefix)_role_name"] = TerraformResource.reference("aws_iam_role", role.name, "name")
    }

    private mutating func addHooks(of group: AutoscalingGroup) {
        guard let name = group.tags.values[AWSNames.groupTag] else { return }
        for hook in group.hooks {
            let kops = hook.name == AWSNames.terminationHook(of: name) ? hook.name : "\(hook.name)-\(name)"
            rename("aws_autoscaling_lifecycle_hook", "\(hook.name)-\(group.name)", to: kops)
        }
    }

    private mutating func add(_ provider: OIDCProvider) {
        outputs["iam_openid_connect_provider_arn"] = provider.terraform(in: model.region).first?.reference("arn")
        outputs["iam_openid_connect_provider_issuer"] = .text(provider.name)
    }
}

extension IAMRole {
    /// The tag with the namespace of the service account that a role is for, in a cluster with kops' conventions.
    static let namespaceTag = "service-account.kops.k8s.io/namespace"
}
