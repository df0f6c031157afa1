// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI

/// A cluster as the entries of the catalogue see it.
struct AddonSubject {
    /// With its defaults, like the groups.
    let cluster: Cluster
    let groups: [InstanceGroup]
    let rules: any CloudRules
    let account: String
    let spec: JSONValue
    /// The parameters that the cloud has given.
    var found: [String: String] = [:]
    /// The versions of the add-ons that it runs, by their names.
    var published: [String: String] = [:]
    /// Whether kops has installed its add-ons.
    var isFromKops = false

    init(_ cluster: Cluster, groups: [InstanceGroup], rules: any CloudRules, account: String) {
        self.cluster = cluster
        self.groups = groups
        self.rules = rules
        self.account = account
        spec = cluster.spec.document
    }

    var kubernetes: KubernetesVersion { cluster.emulatedVersion ?? cluster.spec.kubernetesVersion }

    /// How many replicas of a controller fit on the control plane, where each takes the same ports.
    var replicas: Int { groups.count { $0.spec.role == SpecRole(.controlPlane) } > 1 ? 2 : 1 }

    /// What a pod has to tolerate to run on any control plane, and some more taints.
    func tolerations(besides others: [String]) -> JSONValue {
        let roles = ["control-plane", "master"].map { "node-role.kubernetes.io/\($0)" }
        let own = groups.filter { $0.spec.role == SpecRole(.controlPlane) }.flatMap(\.spec.taints).map {
            String($0.prefix { !"=:".contains($0) })
        }
        let keys = roles + others + Set(own).subtracting(roles + others).sorted()
        return .array(keys.map { ["key": .string($0), "operator": "Exists"] })
    }

    /// The parameters that all entries share, given the names of those that are switched on.
    func parameters(with addons: [String]) -> JSONValue {
        var cloud = JSONValue.object(rules.addonParameters(of: cluster, account: account))
        for (name, value) in found { cloud[name] = .string(value) }
        cloud["name"] = .string(rules.name)
        cloud["metadataAnswersPods"] = .bool(rules.facts.metadataAnswersPods)
        cloud["podRouting"] = .string(rules.facts.podRouting.rawValue)
        cloud["region"] = rules.region(of: cluster.spec).map(JSONValue.string)
        let facts: JSONValue = [
            "name": .string(cluster.metadata.name), "minor": .int(kubernetes.minor), "replicas": .int(replicas),
            "subnets": .int(cluster.spec.subnets.count), "kubeProxy": .bool(!cluster.spec.omitsKubeProxy),
            "tolerations": tolerations(besides: []), "apiPort": .int(cluster.spec.apiPort),
            "hasNodeBalancer": .bool(cluster.spec.hasNodeBalancer), "kopsDefaults": .bool(cluster.hasKopsDefaults),
        ]
        let others = JSONValue.object(addons.reduce(into: [:]) { $0[$1] = true })
        return ["spec": spec, "cloud": cloud, "cluster": facts, "addons": others, "scaling": scaling]
    }

    /// The workers' groups that take part in autoscaling, and patterns for their names by priority.
    private var scaling: JSONValue {
        var scaled: [JSONValue] = []
        var priorities: [String: [JSONValue]] = [:]
        for group in groups
        where group.spec.role == SpecRole(.node) && group.spec.cloudSettings.flag("autoscale") != false {
            for each in rules.scalingGroups(of: group, in: cluster) {
                scaled.append([
                    "name": .string(each.name), "min": .int(each.sizes.lowerBound), "max": .int(each.sizes.upperBound),
                ])
                // cluster-autoscaler matches the whole ID of a group, which is a URL on some clouds.
                let pattern = "(^|/)\((each.name.split(separator: "/").last ?? "").replacing(".", with: "\\."))$"
                priorities["\(group.spec.cloudSettings.number("autoscalePriority") ?? 0)", default: []].append(
                    .string(pattern)
                )
            }
        }
        return ["groups": .array(scaled), "priorities": .object(priorities.mapValues(JSONValue.array))]
    }
}
