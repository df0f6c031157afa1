// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension AdditionalRoute: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        guard let target, let targetKind else { return [] }
        var route: [String: HCL] = ["route_table_id": TF.reference("aws_route_table", table)]
        route[isIPv6 ? "destination_ipv6_cidr_block" : "destination_cidr_block"] = .text(destination)
        var sources: [TerraformResource] = []
        switch targetKind {
        case .peering: route["vpc_peering_connection_id"] = .text(target)
        case .transit: route["transit_gateway_id"] = .text(target)
        case .nat: route["nat_gateway_id"] = .text(target)
        case .internet: route["gateway_id"] = .text(target)
        case .egressOnly: route["egress_only_gateway_id"] = .text(target)
        case .instance:
            // The provider only takes an instance's interface.
            sources = [TF("aws_instance", name, ["instance_id": .text(target)], mode: "data")]
            route["network_interface_id"] = TF.reference("data.aws_instance", name, "network_interface_id")
        }
        return sources + [TF("aws_route", "route-\(name)", route)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let route = parameters(in: CF.reference("EC2::RouteTable", table))
        // Without its dots, one network could be taken for another.
        let digest = destination.utf8.sha256.prefix(8)
        return [CF("EC2::Route", "\(table)\(digest)", after: IPv6Block.logicalIDs(of: ipv6Block), route)]
    }
}
