// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
import Core
import ObjectStores

/// Machines that exist already, and that an operator enrolls one by one.
package struct MetalProvider: CloudProvider {
    package let name = "metal"
    package let title = "bare metal"
    package let facts = CloudFacts(
        launch: .enrolled,
        apiAddress: .declared,
        podRouting: .link,
        keys: .joinDocument,
        metadataAnswersPods: false
    )
    package let defaults = CloudDefaults(
        zones: ["a", "b", "c"],
        networkCIDR: nil,
        etcdVolumeSize: Cluster.standardVolumeSize,
        image: nil,
        imageOfNewGroups: nil
    )
    package let support = FieldSupport(features: [], remedy: "remove it, it has no effect on bare metal")

    package init() {}

    /// Operators name their own zones.
    package func hasZone(_ zone: String) -> Bool { DNSName.isLabel(zone) }

    package func problems(in check: ClusterCheck) -> [SpecProblem] {
        let spec = check.cluster.spec
        var problems = problems(ofLabels: spec.cloudLabels, andSurge: spec.rollingUpdate)
        if spec.networkCIDR == nil {
            let remedy = "name the network that the machines are in, such as 192.168.1.0/24 (--network-cidr)"
            problems.append(SpecProblem(SpecPath("spec", "networkCIDR"), "is missing", remedy: remedy))
        }
        // The completed spec has to stay valid.
        for (member, path) in spec.membersWithPaths
        where member.volumeSize ?? defaults.etcdVolumeSize != defaults.etcdVolumeSize {
            let remedy = "remove it, and choose a disk or a directory with --etcd-volume when you enroll the machine"
            problems.append(
                SpecProblem.unsupported(path.key("volumeSize"), "has no effect on bare metal", remedy: remedy)
            )
        }
        return problems
    }

    package func problems(in check: GroupCheck) -> [SpecProblem] {
        let spec = check.group.spec
        let stated = [
            ("additionalUserData", !spec.additionalUserData.isEmpty),
            ("compressUserData", spec.compressUserData == true),
            ("image", spec.image != nil),
        ]
        return problems(ofLabels: spec.cloudLabels, andSurge: spec.rollingUpdate)
            + stated.filter(\.1).map {
                SpecProblem.unsupported(
                    SpecPath("spec", $0.0),
                    "bare-metal machines are not launched",
                    remedy: "remove it"
                )
            }
    }

    package func cloud(in context: CloudContext) -> any Cloud {
        MetalCloud(store: context.store, shell: context.shell, now: context.requests.now())
    }

    private func problems(ofLabels labels: [String: String], andSurge update: RollingUpdateSpec?) -> [SpecProblem] {
        var problems: [SpecProblem] = []
        if !labels.isEmpty {
            problems.append(
                SpecProblem.unsupported(
                    SpecPath("spec", "cloudLabels"),
                    "bare metal has nothing to label",
                    remedy: "use nodeLabels"
                )
            )
        }
        if let surge = update?.maxSurge, surge.value > 0 {
            let path = SpecPath("spec", "rollingUpdate", "maxSurge")
            problems.append(SpecProblem.unsupported(path, "has no effect on bare metal", remedy: "use maxUnavailable"))
        }
        return problems
    }
}
