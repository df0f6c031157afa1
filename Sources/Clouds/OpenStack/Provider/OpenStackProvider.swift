// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import Core

/// OpenStack, where an update launches the machines.
package struct OpenStackProvider: TicketProvider {
    package let name = "openstack"
    package let title = "OpenStack"
    package let facts = CloudFacts(
        launch: .byName,
        apiAddress: .perMachine,
        podRouting: .tunnel,
        keys: .joinDocument,
        metadataAnswersPods: true
    )
    package let defaults = CloudDefaults(
        zones: ["nova"],
        networkCIDR: IPv4CIDR("10.0.0.0/16"),
        etcdVolumeSize: 20,
        image: nil,
        imageOfNewGroups: nil
    )

    private static let seconds = SettingRule.form("a number of seconds", example: "10s") {
        CloudSettings.seconds(in: $0) ?? 0 > 0
    }
    private static let word = SettingRule.form("a name or an ID", example: "public") {
        FlagRule.consists($0, of: "-_.: ")
    }
    private static let addresses = SettingRule.form("a list of IPv4 addresses", example: "192.0.2.53,192.0.2.54") {
        $0.split { $0 == "," || $0 == " " }.allSatisfy { IPv4Address(String($0)) != nil }
    }

    package let support = FieldSupport(
        features: [
            .machineTypes, .firewall, .anyProtocol, .sshKey, .ownNetwork, .privateTopology, .loadBalancer, .dnsZone,
            .balancerNames, .existingNetwork,
        ],
        cluster: [
            "cloudConfig": .fields([
                "csiDriver": .any, "manageStorageClasses": .any,
                "openstack": .fields([
                    "blockStorage": .fields([
                        "bs-version": .oneOf(["v3", "auto"]), "clusterName": word, "createStorageClass": .any,
                        "ignore-volume-az": .any,
                        "override-volume-az": word,
                    ]),
                    "insecureSkipVerify": .any,
                    "loadbalancer": .fields([
                        "flavorID": word, "floatingNetwork": .any, "floatingNetworkID": word, "floatingSubnet": .any,
                        "provider": word, "subnetID": word, "useOctavia": .any,
                        "enableIngressHostname": .any, "ingressHostnameSuffix": .any, "manageSecurityGroups": .any,
                        "method": .oneOf(["ROUND_ROBIN", "LEAST_CONNECTIONS", "SOURCE_IP", "SOURCE_IP_PORT"]),
                    ]),
                    "metadata": .fields(["configDrive": .any]),
                    "monitor": .fields(["delay": seconds, "timeout": seconds, "maxRetries": .number(1...10)]),
                    "network": .fields(["availabilityZoneHints": .any]),
                    "router": .fields([
                        "availabilityZoneHints": .any, "dnsServers": addresses, "externalNetwork": .any,
                        "externalSubnet": .any,
                    ]),
                ]),
            ])
        ],
        etcdMember: ["volumeType": .any],
        group: ["associatePublicIp": .any],
        remedy: "remove it, it has no effect on OpenStack yet"
    )

    package let options = [
        ProviderOption("os-network", field: "spec.networkID"),
        ProviderOption("os-ext-net", field: "spec.cloudConfig.openstack.router.externalNetwork"),
        ProviderOption("os-ext-subnet", field: "spec.cloudConfig.openstack.router.externalSubnet"),
        ProviderOption("os-dns-servers", field: "spec.cloudConfig.openstack.router.dnsServers"),
        ProviderOption("os-octavia", field: "spec.cloudConfig.openstack.loadbalancer.useOctavia", isFlag: true),
        ProviderOption("os-octavia-provider", field: "spec.cloudConfig.openstack.loadbalancer.provider"),
        ProviderOption("os-lb-floating-subnet", field: "spec.cloudConfig.openstack.loadbalancer.floatingSubnet"),
        ProviderOption(
            "os-kubelet-ignore-az",
            field: "spec.cloudConfig.openstack.blockStorage.ignore-volume-az",
            isFlag: true
        ),
    ]

    package init() {}

    /// Each cloud names its own zones.
    package func hasZone(_ zone: String) -> Bool {
        !zone.isEmpty && zone.count <= 63 && FlagRule.consists(zone, of: "-_.")
    }

    /// A subnet without a range gets a free sixteenth of the network.
    package func complete(_ spec: inout ClusterSpec, from declared: ClusterSpec) {
        for index in spec.subnets.indices where spec.subnets[index].cidr == nil && spec.subnets[index].id == nil {
            let parts = (0..<16).compactMap { spec.networkCIDR?.subnet(addingBits: 4, number: $0) }
            spec.subnets[index].cidr = parts.first { part in !spec.subnets.contains { $0.cidr?.overlaps(part) == true }
            }
        }
    }

    package func launchSettings(of spec: ClusterSpec) -> [String: JSONValue] {
        spec.openStack.part("metadata")?.values ?? [:]
    }

    package func problems(in check: ClusterCheck) -> [SpecProblem] {
        let small = check.full.subnets.enumerated().filter { $1.id == nil && $1.cidr?.prefix ?? 32 > 29 }.map {
            number,
            _ in
            SpecProblem(
                SpecPath("spec", "subnets").index(number).key("cidr"),
                "has no room for machines",
                remedy: "give it a free part of spec.networkCIDR of at least /29"
            )
        }
        return commonProblems(in: check) + small + labelProblems(check.full.cloudLabels)
            + check.subnetIDProblems(missing: "an existing network is never changed")
    }

    /// Only a guess, until Glance has been asked.
    package func architecture(of spec: InstanceGroupSpec) -> Architecture? {
        Self.architecture(inName: spec.image ?? "")
    }

    static func architecture(inName name: String) -> Architecture? {
        let name = name.lowercased()
        return Architecture.allCases.first { name.contains($0.rawValue) || name.contains($0.kernelName) }
    }

    package func problems(in check: GroupCheck) -> [SpecProblem] {
        let annotations = check.group.metadata.annotations
        let path = SpecPath("metadata", "annotations")
        var problems = labelProblems(check.group.spec.cloudLabels)
        if check.group.spec.image == nil {
            problems.append(
                SpecProblem(
                    SpecPath("spec", "image"),
                    "is missing",
                    remedy: "name an image of Debian or Ubuntu that openstack image list shows (--image)"
                )
            )
        }
        for (key, value) in annotations.sorted(by: <) where key.hasPrefix("openstack.kops.io/") {
            guard key == ServerGroup.annotation else {
                problems.append(
                    SpecProblem.unsupported(
                        path.key(key),
                        "is not supported",
                        remedy: key.contains("osVolume") ? "set spec.rootVolumeSize to boot from a volume" : "remove it"
                    )
                )
                continue
            }
            problems += SettingRule.oneOf(["soft-anti-affinity", "anti-affinity", "soft-affinity", "affinity"])
                .problems(of: .string(value), at: path.key(key))
        }
        return problems
    }

    /// An update adds what it finds in the project; see ``OpenStackCloud/addonParameters(of:beside:)``.
    package func addonParameters(of cluster: Cluster, account: String) -> [String: JSONValue] {
        [
            "authorities": .null, "floatingNetworkID": .null,
            "balancerProvider": cluster.spec.balancerProvider.map(JSONValue.string) ?? .null,
        ]
    }

    package func cloud(in context: CloudContext) -> any Cloud { OpenStackCloud(context: context) }

    /// Labels become a server's metadata, whose keys Nova restricts.
    private func labelProblems(_ labels: [String: String]) -> [SpecProblem] {
        labels.sorted(by: <).filter {
            $0.isEmpty || $0.count > 255 || $1.count > 255 || !FlagRule.consists($0, of: "-_:. ")
        }.map { key, _ in
            SpecProblem(
                SpecPath("spec", "cloudLabels").key(key),
                "cannot be metadata of a server",
                remedy:
                    "use up to 255 letters, digits, spaces and -_:. in the key, and up to 255 characters in the value"
            )
        }
    }
}

extension ClusterSpec {
    var openStack: CloudSettings { cloudSettings.part("cloudConfig")?.part("openstack") ?? CloudSettings() }

    /// The provider of load balancers; `nil` for the cloud's default, which kops calls `octavia`.
    var balancerProvider: String? {
        openStack.part("loadbalancer")?.text("provider").flatMap { $0 == "octavia" ? nil : $0 }
    }
}
