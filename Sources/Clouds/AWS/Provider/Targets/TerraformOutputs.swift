// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI

/// The `locals` and `output`s of a Terraform module, on which people build their other modules.
///
/// - Source: the names that kops' tasks give them.
struct TerraformOutputs {
    private(set) var values: [String: HCL] = [:]
    /// What the values read about a VPC of somebody else.
    private(set) var sources: [TerraformResource] = []

    init(of model: AWSModel, among resources: [any AWSResource]) {
        values = ["cluster_name": .text(model.cluster.name), "region": .text(model.region)]
        addNetwork(of: model, resources)
        for (prefix, role) in [("master", InstanceRole.controlPlane), ("node", .node)] {
            addGroups(model.cluster.groups.filter { $0.spec.role.role == role }, as: prefix, model, resources)
            let name = model.names.iamRole(role)
            guard resources.contains(where: { ($0 as? IAMRole)?.name == name }) else { continue }
            values["\(prefix)s_role_arn"] = TerraformResource.reference("aws_iam_role", name, "arn")
            values["\(prefix)s_role_name"] = TerraformResource.reference("aws_iam_role", name, "name")
        }
        addGroups(model.cluster.bastions, as: "bastion", model, resources)
    }

    private mutating func addNetwork(of model: AWSModel, _ resources: [any AWSResource]) {
        values["vpc_id"] = model.vpc.terraform
        if let id = model.spec.networkID {
            sources = [TerraformResource("aws_vpc", model.cluster.name, ["id": .text(id)], mode: "data")]
        }
        let type = sources.isEmpty ? "aws_vpc" : "data.aws_vpc"
        values["vpc_cidr_block"] = TerraformResource.reference(type, model.cluster.name, "cidr_block")
        values["vpc_ipv6_cidr_block"] = TerraformResource.reference(type, model.cluster.name, "ipv6_cidr_block")
        values["vpc_ipv6_cidr_length"] = .expression(#"try(tonumber(split("/", local.vpc_ipv6_cidr_block)[1]), null)"#)
        for subnet in model.spec.subnets {
            values["subnet_\(subnet.name.replacing(".", with: "-"))_id"] = model.link(to: subnet).terraform
        }
        let shared = model.spec.subnets.compactMap(\.id).sorted()
        if !shared.isEmpty { values["subnet_ids"] = .list(shared.map(HCL.text)) }
        for case let table as RouteTable in resources {
            guard let role = table.tags.values[RouteTable.roleTag] else { continue }
            values["route_table_\(role)_id"] = TerraformResource.reference("aws_route_table", table.name)
        }
    }

    private mutating func addGroups(
        _ groups: [InstanceGroup],
        as prefix: String,
        _ model: AWSModel,
        _ resources: [any AWSResource]
    ) {
        guard !groups.isEmpty else { return }
        let names = groups.map { model.names.group($0.metadata.name, role: $0.spec.role.role) }.sorted()
        let templates = resources.compactMap { $0 as? LaunchTemplate }.filter { names.contains($0.name) }
        values["\(prefix)_autoscaling_group_ids"] = .list(
            names.map { TerraformResource.reference("aws_autoscaling_group", $0) }
        )
        values["\(prefix)_security_group_ids"] = Links(templates.flatMap(\.securityGroups.all)).terraform
        if prefix == "node" {
            values["node_subnet_ids"] = Links(groups.flatMap { model.placement(of: $0).subnets.all }).terraform
        }
    }
}
