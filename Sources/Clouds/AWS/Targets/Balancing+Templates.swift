// SPDX-License-Identifier: Apache-2.0
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension LoadBalancer: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "name": .text(name), "load_balancer_type": "network", "internal": .flag(isInternal),
            "subnets": subnets.terraform, "security_groups": securityGroups.terraform, "tags": .map(tags.values),
        ]
        return [TF(Self.terraformType, name, body).after("aws_internet_gateway", gateway)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "Name": .string(name), "Type": "network", "Scheme": .string(scheme), "Subnets": subnets.cloudFormation,
            "SecurityGroups": securityGroups.cloudFormation, "Tags": tags.list(),
        ]
        return [CF(Self.cloudFormationType, name, after: CF.attachment(of: gateway), properties)]
    }
}

extension TargetGroup: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let threshold = HCL.number(Self.healthCheck.threshold)
        let check: [String: HCL] = [
            "protocol": "TCP", "interval": .number(Self.healthCheck.interval),
            "timeout": .number(Self.healthCheck.timeout),
            "healthy_threshold": threshold, "unhealthy_threshold": threshold,
        ]
        let body: [String: HCL] = [
            "name": .text(name), "protocol": "TCP", "port": .number(port), "vpc_id": vpc.terraform,
            "deregistration_delay": .number(Self.drainTime), "connection_termination": true,
            "health_check": .block(check),
            "tags": .map(tags.values),
        ]
        return [TF(Self.terraformType, name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        var properties = definition
        (properties["VpcId"], properties["TargetGroupAttributes"]) = (vpc.cloudFormation, Tags(settings).list())
        return [CF(Self.cloudFormationType, name, properties)]
    }
}

extension Listener: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "load_balancer_arn": TF.reference(LoadBalancer.terraformType, balancer), "protocol": "TCP",
            "port": .number(port), "default_action": .block(["type": "forward", "target_group_arn": target.terraform]),
        ]
        return [TF("aws_lb_listener", name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let balancer = CF.reference(LoadBalancer.cloudFormationType, balancer)
        return [
            CF("ElasticLoadBalancingV2::Listener", name, definition(balancer: balancer, target: target.cloudFormation))
        ]
    }
}

extension DNSRecord: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let alias: [String: HCL] = [
            "name": TF.reference(LoadBalancer.terraformType, balancer, "dns_name"),
            "zone_id": TF.reference(LoadBalancer.terraformType, balancer, "zone_id"), "evaluate_target_health": false,
        ]
        return [
            TF(
                "aws_route53_record",
                host,
                ["zone_id": .text(zone), "name": .text(host), "type": "A", "alias": .block(alias)]
            )
        ]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let alias: JSONValue = [
            "DNSName": CF.attribute(LoadBalancer.cloudFormationType, balancer, "DNSName"),
            "HostedZoneId": CF.attribute(LoadBalancer.cloudFormationType, balancer, "CanonicalHostedZoneID"),
        ]
        let properties: JSONValue = [
            "HostedZoneId": .string(zone), "Name": .string(host), "Type": "A", "AliasTarget": alias,
        ]
        return [CF("Route53::RecordSet", host, properties)]
    }
}
