// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import Core

/// vSphere, where an update clones the machines from a template.
package struct VSphereProvider: TicketProvider {
    package let name = "vsphere"
    package let title = "vSphere"
    package let facts = CloudFacts(
        launch: .byName,
        apiAddress: .declared,
        podRouting: .link,
        keys: .joinDocument,
        metadataAnswersPods: false
    )
    package let defaults = CloudDefaults(
        zones: ["a"],
        networkCIDR: nil,
        etcdVolumeSize: 20,
        image: nil,
        imageOfNewGroups: nil
    )
    package let support = FieldSupport(
        features: [.machineTypes, .sshKey],
        cluster: [
            "cloudConfig": .fields([
                "csiDriver": .any, "manageStorageClasses": .any, "vSphereDatacenter": .any, "vSphereDatastore": .any,
                "vSphereFolder": .any, "vSphereNetwork": .any, "vSphereResourcePool": .any,
                "vSphereServer": .form("a host", example: "vcenter.example.com") { FlagRule.consists($0, of: "-.:") },
                "vSphereUsername": .refused(remedy: "remove it, and set GOVC_USERNAME"),
                "vSpherePassword": .refused(remedy: "remove it, and set GOVC_PASSWORD"),
            ])
        ],
        remedy: "remove it, it has no effect on vSphere yet"
    )

    package let options = [
        ProviderOption("vsphere-server", field: "spec.cloudConfig.vSphereServer"),
        ProviderOption("vsphere-datacenter", field: "spec.cloudConfig.vSphereDatacenter", variable: "GOVC_DATACENTER"),
        ProviderOption(
            "vsphere-resource-pool",
            field: "spec.cloudConfig.vSphereResourcePool",
            variable: "GOVC_RESOURCE_POOL"
        ),
        ProviderOption("vsphere-datastore", field: "spec.cloudConfig.vSphereDatastore", variable: "GOVC_DATASTORE"),
        ProviderOption("vsphere-folder", field: "spec.cloudConfig.vSphereFolder", variable: "GOVC_FOLDER"),
        ProviderOption("vsphere-network", field: "spec.cloudConfig.vSphereNetwork", variable: "GOVC_NETWORK"),
    ]

    package init() {}

    /// A zone is only a name.
    package func hasZone(_ zone: String) -> Bool { DNSName.isLabel(zone) }

    package func complete(_ spec: inout InstanceGroupSpec) {
        spec.machineType = spec.machineType ?? MachineSize.standard.description
    }

    package func launchSettings(of spec: ClusterSpec) -> [String: JSONValue] {
        spec.cloudSettings.part("cloudConfig")?.values.filter {
            ["vSphereFolder", "vSphereNetwork", "vSphereResourcePool"].contains($0.key)
        } ?? [:]
    }

    package func problems(in check: ClusterCheck) -> [SpecProblem] {
        let settings = check.full.cloudSettings.part("cloudConfig")
        var problems = commonProblems(in: check) + refusal(ofLabels: check.full.cloudLabels)
        for (field, option) in [
            ("vSphereDatacenter", "datacenter"), ("vSphereDatastore", "datastore"),
            ("vSphereResourcePool", "resource-pool"),
        ] where settings?.text(field) == nil {
            problems.append(
                SpecProblem(
                    SpecPath("spec", "cloudConfig").key(field),
                    "is missing",
                    remedy: "name an existing one (--vsphere-\(option))"
                )
            )
        }
        if check.cluster.spec.networkCIDR == nil {
            problems.append(
                SpecProblem(
                    SpecPath("spec", "networkCIDR"),
                    "is missing",
                    remedy: "name the network in which DHCP gives machines their addresses (--network-cidr)"
                )
            )
        }
        // The name of a machine has room for 80 characters.
        for group in check.groups where group.metadata.name.count + check.cluster.metadata.name.count > 74 {
            problems.append(
                SpecProblem(
                    SpecPath("metadata", "name"),
                    "is too long for the machines of \(group.metadata.name)",
                    remedy: "keep both names to 74 characters together"
                )
            )
        }
        return problems
    }

    package func warnings(in check: ClusterCheck) -> [SpecProblem] {
        guard check.groups.count(where: { $0.spec.role.role == .controlPlane }) > 1,
            check.cluster.metadata.annotations[Cluster.apiAddressAnnotation] == nil
        else { return [] }
        return [
            SpecProblem(
                SpecPath("metadata", "annotations").key(Cluster.apiAddressAnnotation),
                "is missing, so a kubeconfig leads to one control plane only",
                remedy: "name an unused address of the network (--api-address)"
            )
        ]
    }

    package func problems(in check: GroupCheck) -> [SpecProblem] {
        let spec = check.group.spec
        var problems = refusal(ofLabels: spec.cloudLabels)
        if spec.image == nil {
            problems.append(
                SpecProblem(
                    SpecPath("spec", "image"),
                    "is missing",
                    remedy: "name a template of Debian or Ubuntu with cloud-init and open-vm-tools (--image)"
                )
            )
        }
        if let type = spec.machineType, MachineSize(type) == nil {
            problems.append(
                SpecProblem(
                    SpecPath("spec", "machineType"),
                    value: type,
                    isNot: "a size",
                    remedy: "use one such as \(MachineSize.standard)"
                )
            )
        }
        return problems
    }

    package func cloud(in context: CloudContext) -> any Cloud { VSphereCloud(context: context) }
}

/// A machine type, which is written like `2cpu-4gb`.
struct MachineSize: CustomStringConvertible {
    static let standard = MachineSize(cpus: 2, memory: 4)

    let cpus: Int
    /// In GiB.
    let memory: Int

    var description: String { "\(cpus)cpu-\(memory)gb" }
}

extension MachineSize {
    init?(_ text: String) {
        guard let match = text.wholeMatch(of: /([1-9][0-9]{0,2})cpu-([1-9][0-9]{0,4})gb/), let cpus = Int(match.1),
            let memory = Int(match.2)
        else { return nil }
        self.init(cpus: cpus, memory: memory)
    }
}
