// SPDX-License-Identifier: Apache-2.0

package import Core

/// What the catalogue of add-ons makes of specs.
package protocol AddonRules: Sendable {
    /// The settings that no add-on takes, and the add-ons that do not suit the cluster.
    func problems(in check: ClusterCheck) -> [SpecProblem]
    /// The settings that are accepted, although they deserve a word.
    func warnings(in check: ClusterCheck) -> [SpecProblem]
}

/// What an add-on needs of the machines and of the cloud; `needs` in an entry of the catalogue.
package struct AddonNeeds: Sendable, Equatable {
    /// The pods that call the cloud.
    package struct Identity: Sendable, Equatable {
        package let namespace, serviceAccount: String

        package init(namespace: String, serviceAccount: String) {
            (self.namespace, self.serviceAccount) = (namespace, serviceAccount)
        }
    }

    private let needs: CloudSettings

    package init(_ document: JSONValue?) { needs = CloudSettings(document?.object ?? [:]) }

    /// Kernel settings, the types of file systems by their mount points, the texts of files by their paths, and flags.
    package var sysctls: [String: String] { texts("sysctls") }
    package var mounts: [String: String] { texts("mounts") }
    package var files: [String: String] { texts("files") }
    package var kubeletFlags: [String: String] { texts("kubelet") }
    /// The directories in which it keeps data that is no business of the machine's other accounts.
    package var privateDirectories: [String] { needs.texts("privateDirectories") }
    /// The labels that the nodes of control planes need.
    package var controlPlaneLabels: [String: String] { texts("controlPlaneLabels") }

    /// What its pods send to those on other machines, such as `udp/8472`, or `ip/4` for a protocol of IP.
    package var ports: [String] { needs.texts("ports") }
    /// The numbers of the protocols among the ``ports``, which no firewall admits unless it is told to.
    package var ipProtocols: [Int] {
        ports.filter { $0.hasPrefix("ip/") }.compactMap { Int($0.dropFirst("ip/".count)) }
    }
    /// The chains of iptables that show that its agent works.
    package var chains: [AddonChain] { (needs.values["chains"]?.array ?? []).compactMap { AddonChain(document: $0) } }
    /// Whether pods get their addresses from the machines' network.
    package var sharesMachineNetwork: Bool { needs.flag("machineNetwork") == true }
    /// The server that API servers have to ask about tokens.
    package var tokenWebhook: TokenWebhook? {
        guard let url = texts("tokenWebhook")["url"], let directory = texts("tokenWebhook")["directory"] else {
            return nil
        }
        return TokenWebhook(url: url, directory: directory)
    }
    /// In the terms of the cluster's cloud.
    package var permissions: [JSONValue] { needs.values["permissions"]?.array ?? [] }

    /// The workload that uses the permissions, as the target of a patch.
    package var workload: JSONValue? { permissions.isEmpty ? .none : needs.values["workload"] }

    /// The keys of the taints that the workload has to tolerate besides those of the control plane.
    package var toleratedTaints: [String] { needs.texts("tolerations") }
    /// Whether workers use the permissions too, unless the ``identity`` has them.
    package var runsEverywhere: Bool { needs.flag("everyNode") == true }

    /// `nil` if it needs no permissions.
    package var identity: Identity? {
        guard let parts = needs.text("serviceAccount")?.split(separator: "/"), parts.count == 2, !permissions.isEmpty
        else { return nil }
        return Identity(namespace: String(parts[0]), serviceAccount: String(parts[1]))
    }

    private func texts(_ name: String) -> [String: String] {
        needs.part(name)?.values.compactMapValues(\.scalarText) ?? [:]
    }
}

extension ResolvedCluster {
    /// The protocols of IP besides TCP and UDP that the add-ons send between machines, sorted.
    package var neededProtocols: [Int] { Set(addonNeeds.flatMap(\.ipProtocols)).sorted() }
}

/// A group of the cloud's that cluster-autoscaler may resize.
package struct ScalingGroup: Sendable {
    /// As cluster-autoscaler takes it.
    package let name: String
    package let sizes: ClosedRange<Int>

    package init(name: String, sizes: ClosedRange<Int>) { (self.name, self.sizes) = (name, sizes) }
}

/// Checks `tasks`, `hooks` and `volumeMounts`, which takes the kinds of task.
package protocol TaskRules: Sendable {
    /// The problems of a group's own, beside its cluster's; without a group, those of the cluster's.
    func problems(of group: InstanceGroup?, in cluster: Cluster) -> [SpecProblem]
}
