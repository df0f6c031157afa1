// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
package import ClusterAPI
package import Core

/// What add-ons and their service accounts get on AWS.
extension AWSProvider {
    package func addonParameters(of cluster: Cluster, account: String) -> [String: JSONValue] {
        // The webhook takes no patterns, so the accounts in namespaces with a wildcard have to name their roles themselves.
        let roles = cluster.spec.accountPermissions.filter { !$0.identity.namespace.contains("*") }.map {
            each -> (String, JSONValue) in
            let role: JSONValue = [
                "RoleARN": .string(each.identity.roleARN(in: cluster, account: account)), "Audience": "amazonaws.com",
                "UseRegionalSTS": true, "TokenExpiration": 86400,
            ]
            return ("\(each.identity.namespace)/\(each.identity.serviceAccount)", role)
        }
        var parameters: [String: JSONValue] = [
            "roles": .object(Dictionary(roles) { first, _ in first }),
            "hasProvider": .bool(cluster.oidcAudiences != nil),
        ]
        // The programs take them as one list, which a comma or a further equals sign would break.
        let labels = cluster.spec.cloudLabels.filter { !($0.key + $0.value).contains { ",=".contains($0) } }
        let tags = (cluster.hasKopsDefaults ? labels : [:]).merging(["KubernetesCluster": cluster.metadata.name]) { $1 }
        parameters["tags"] = .object(tags.mapValues(JSONValue.string))
        let owned = ["kubernetes.io/cluster/\(cluster.metadata.name)": "owned"].merging(
            cluster.hasKopsDefaults ? tags : [:]
        ) { own, _ in own }
        parameters["ownedTags"] = .object(owned.mapValues(JSONValue.string))
        if let zone = cluster.spec.dnsZone {
            parameters[AWSNames.isHostedZoneID(zone) ? "zoneID" : "zoneName"] = .string(zone)
        }
        return parameters
    }

    /// - Source: the variables that AWS' SDKs read for a web identity.
    package func credentials(for identity: AddonNeeds.Identity, in cluster: Cluster, account: String) -> JSONValue? {
        guard cluster.spec.givesAddonsRoles else { return .none }
        let (volume, folder): (JSONValue, String) = ("token-amazonaws-com", "/var/run/secrets/amazonaws.com")
        let variables = [
            "AWS_ROLE_ARN": identity.roleARN(in: cluster, account: account),
            "AWS_WEB_IDENTITY_TOKEN_FILE": "\(folder)/token",
            "AWS_REGION": cluster.awsRegion ?? "", "AWS_STS_REGIONAL_ENDPOINTS": "regional",
        ]
        let container: JSONValue = [
            "name": "*", "env": .array(variables.sorted(by: <).map { ["name": .string($0), "value": .string($1)] }),
            "volumeMounts": [["name": volume, "mountPath": .string(folder), "readOnly": true]],
        ]
        let token: JSONValue = [
            "serviceAccountToken": ["audience": "amazonaws.com", "expirationSeconds": 86400, "path": "token"]
        ]
        return ["containers": [container], "volumes": [["name": volume, "projected": ["sources": [token]]]]]
    }

    package func scalingGroups(of group: InstanceGroup, in cluster: Cluster) -> [ScalingGroup] {
        let (name, least) = (
            AWSNames(cluster.metadata.name).group(group.metadata.name, role: .node), group.spec.minSize ?? 0
        )
        return [ScalingGroup(name: name, sizes: least...max(least, group.spec.maxSize ?? 0))]
    }
}

extension AddonNeeds.Identity {
    /// - Source: kops `pkg/model/iam/types.go`.
    func roleName(in cluster: String) -> String {
        let name = "\(serviceAccount).\(namespace.replacing("*", with: "wildcard")).sa.\(cluster)"
        return name.count <= 64 ? name : "\(name.prefix(57))-\(name.shortHash)"
    }

    fileprivate func roleARN(in cluster: Cluster, account: String) -> String {
        "arn:aws:iam::\(account):role/\(roleName(in: cluster.metadata.name))"
    }
}

extension ClusterSpec {
    /// Whether add-ons get roles of their own, instead of using those of the machines.
    var givesAddonsRoles: Bool { cloudSettings.part("iam")?.flag("useServiceAccountExternalPermissions") == true }

    /// The operator's service accounts that get roles.
    var accountPermissions: [(identity: AddonNeeds.Identity, settings: CloudSettings)] {
        (cloudSettings.part("iam")?.parts("serviceAccountExternalPermissions") ?? []).map {
            (
                AddonNeeds.Identity(namespace: $0.text("namespace") ?? "", serviceAccount: $0.text("name") ?? ""),
                $0.part("aws") ?? CloudSettings()
            )
        }
    }

    /// Gives Services the usual range if pods have addresses of the VPC, for which kops writes the VPC as `nonMasqueradeCIDR`.
    mutating func separateServicesFromVPC(declared: ClusterSpec) {
        let networks = networking?.addonSettings
        guard networks?.values["amazonvpc"] != nil || networks?.part("cilium")?.text("ipam") == "eni",
            let vpc = networkCIDR, nonMasqueradeCIDR?.overlaps(vpc) == true, let usual = IPv4CIDR("100.64.0.0/10")
        else { return }
        nonMasqueradeCIDR = usual
        podCIDR = declared.podCIDR.flatMap { $0.overlaps(vpc) ? nil : $0 } ?? usual.subnet(addingBits: 1, number: 1)
        serviceClusterIPRange = declared.serviceClusterIPRange ?? usual.subnet(addingBits: 3, number: 0)
        let address = declared.kubeDNS?.serverIP ?? serviceClusterIPRange?.address(at: 10)
        kubeDNS?.serverIP = address
    }
}

extension ClusterCheck {
    /// What the cloud's controller is told, but may not act on.
    func controllerWarnings() -> [SpecProblem] { labelWarnings() + configWarnings() }

    private func labelWarnings() -> [SpecProblem] {
        full.cloudLabels.sorted(by: <).filter {
            cluster.hasKopsDefaults && ($0.key + $0.value).contains { ",=".contains($0) }
        }.map {
            SpecProblem(
                SpecPath("spec", "cloudLabels").key($0.key),
                "does not reach the volumes and load balancers that add-ons make",
                remedy: "write it without a comma or an equals sign"
            )
        }
    }

    private func configWarnings() -> [SpecProblem] {
        guard let config = full.cloudSettings.part("cloudConfig") else { return [] }
        let minor = full.kubernetesVersion.minor
        let absence = "has no effect before Kubernetes 1.24, for which the catalogue has no controller"
        let rules: [(field: String, applies: Bool, message: String)] = [
            ("disableSecurityGroupIngress", minor < 24, absence), ("elbSecurityGroup", minor < 24, absence),
            ("nlbSecurityGroupMode", minor < 36, "may be unknown to the controller before Kubernetes 1.36"),
            ("nodeIPFamilies", config.texts("nodeIPFamilies").contains("ipv6"), "gives no Node an IPv6 address"),
        ]
        return rules.filter { $0.applies && config.values[$0.field] != nil }.map {
            SpecProblem.unsupported(SpecPath("spec", "cloudConfig", $0.field), $0.message, remedy: "remove it")
        }
    }

    func serviceAccountProblems() -> [SpecProblem] {
        let (path, accounts) = (SpecPath("spec", "iam", "serviceAccountExternalPermissions"), full.accountPermissions)
        var problems: [SpecProblem] = []
        for (field, isSet) in [
            (SpecPath("spec", "iam", "useServiceAccountExternalPermissions"), full.givesAddonsRoles),
            (path, !accounts.isEmpty),
        ]
        where isSet && cluster.oidcAudiences == nil {
            let remedy = "set discoveryStore and enableAWSOIDCProvider: true in spec.serviceAccountIssuerDiscovery"
            problems.append(SpecProblem(field, "needs a provider in IAM", remedy: remedy))
        }
        for (number, (identity, settings)) in accounts.enumerated() {
            if identity.namespace.isEmpty || identity.serviceAccount.isEmpty || settings.values.isEmpty {
                problems.append(
                    SpecProblem(
                        path.index(number),
                        "must have a name, a namespace, and aws with policyARNs or an inlinePolicy"
                    )
                )
            } else if accounts[..<number].contains(where: { $0.identity == identity }) {
                problems.append(
                    SpecProblem(path.index(number), "names a service account a second time", remedy: "join the two")
                )
            }
        }
        return problems
    }
}
