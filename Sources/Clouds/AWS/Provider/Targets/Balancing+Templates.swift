// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension LoadBalancer: AWSResource {
    private var markedTags: Tags { tags.adding(settings == nil ? [:] : [BalancerSettings.tag: "true"]) }

    func terraform(in region: String) -> [TerraformResource] {
        var body: [String: HCL] = [
            "name": .text(name), "load_balancer_type": "network", "internal": .flag(isInternal),
            "security_groups": securityGroups.terraform, "tags": .map(markedTags.values),
        ]
        if addresses.isEmpty {
            body["subnets"] = subnets.terraform
        } else {
            let mappings = subnets.all.map { subnet -> [String: HCL] in
                var mapping = ["subnet_id": subnet.terraform]
                mapping[isInternal ? "private_ipv4_address" : "allocation_id"] = addresses[subnet].map(HCL.text)
                return mapping
            }
            body["subnet_mapping"] = .blocks(mappings)
        }
        if let settings { body["enable_cross_zone_load_balancing"] = .flag(settings.crossesZones) }
        if let log = settings?.log {
            body["access_logs"] = .block(["enabled": true, "bucket": .text(log.bucket), "prefix": .text(log.prefix)])
        }
        return [TF(Self.terraformType, name, body).after("aws_internet_gateway", gateway)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        var properties: JSONValue = [
            "Name": .string(name), "Type": "network", "Scheme": .string(scheme),
            "SecurityGroups": securityGroups.cloudFormation, "Tags": markedTags.list(),
        ]
        if addresses.isEmpty {
            properties["Subnets"] = subnets.cloudFormation
        } else {
            properties["SubnetMappings"] = .array(subnets.all.map { mapping(of: $0, id: $0.cloudFormation) })
        }
        if let settings { properties["LoadBalancerAttributes"] = settings.definition }
        return [CF(Self.cloudFormationType, name, after: CF.attachment(of: gateway), properties)]
    }
}

/// In a template, the load balancer states them.
extension BalancerSettings: AWSResource {
    func terraform(in region: String) -> [TerraformResource] { [] }
    func cloudFormation(in region: String) -> [CloudFormationResource] { [] }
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
            "name": .text(name), "protocol": .text(transport), "port": .number(port), "vpc_id": vpc.terraform,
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
        var body: [String: HCL] = [
            "load_balancer_arn": TF.reference(LoadBalancer.terraformType, balancer), "protocol": "TCP",
            "port": .number(port), "default_action": .block(["type": "forward", "target_group_arn": target.terraform]),
        ]
        if let tls {
            body["protocol"] = .text("TLS")
            body["certificate_arn"] = .text(tls.certificate)
            body["ssl_policy"] = .text(tls.policy)
        }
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
