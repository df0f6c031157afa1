// SPDX-License-Identifier: Apache-2.0
import Core

extension ClusterCheck {
    /// The fields that are accepted, although something else happens than they say.
    package func warnings() -> [SpecProblem] {
        let open = SpecProblem(
            SpecPath("spec", "authorization", "alwaysAllow"),
            "makes every user, node and pod an administrator",
            remedy: "use rbac: {}"
        )
        let all: [[SpecProblem]] = [
            placeWarnings(), managerWarnings(), cluster.spec.authorization?.alwaysAllow == nil ? [] : [open],
            componentChecks.flatMap(\.warnings), fileWarnings(), cluster.written.warnings, dnsWarnings(),
            cluster.spec.containerd?.warnings(in: cluster.spec) ?? [], roomWarnings(), rules.warnings(in: self),
            clouds.addons.warnings(in: self), cluster.metadata.architectureWarnings(isOfGroup: false),
            apiWarnings(), bastionWarnings(), schedulingWarnings(), BalancerAddresses(of: full).warnings(),
            groups.flatMap(sizeWarnings), zoneWarnings(), chartWarnings(), nodePortWarnings(),
            EtcdMetricsCheck.warnings(of: full), ControlPlaneFiles(in: self).warningsInSpaces(),
            [store.flatMap { rules.conflict(of: cluster, withStore: $0) }].compactMap(\.self),
        ]
        return all.flatMap { $0 }
    }

    private func chartWarnings() -> [SpecProblem] {
        cluster.spec.addons.enumerated().compactMap { index, addon in
            guard let url = addon.repository, url.hasPrefix("http://"),
                url.prefixMatch(of: #/http:\/\/(localhost|127(\.[0-9]+){3}|\[::1\])([:\/]|$)/#) == nil
            else { return nil }
            return SpecProblem(
                SpecPath("spec", "addons").index(index).key("repository"),
                "has no TLS, so whoever is on the network when the chart is first fetched can put anything into the cluster",
                remedy: "use https://"
            )
        }
    }

    /// The problems of one of its groups that only deserve a warning.
    package func warnings(of group: InstanceGroup) -> [SpecProblem] {
        let all: [[SpecProblem]] = [
            GroupCheck(group: group, cluster: cluster, rules: rules, clouds: clouds).kubeletCheck.warnings,
            group.written.warnings, group.spec.containerd?.warnings(in: cluster.spec) ?? [],
            group.metadata.architectureWarnings(isOfGroup: true),
            TopologyExposure.warnings(of: group, in: cluster.spec),
        ]
        return all.flatMap { $0 }
    }

    /// Nothing scales a control plane up, so such a group is neither parked nor woken.
    private func sizeWarnings(of group: InstanceGroup) -> [SpecProblem] {
        let spec = group.completed(in: cluster, by: rules).spec
        guard spec.role.role == .controlPlane, spec.minSize == 0, spec.maxSize != 0 else { return [] }
        return [
            SpecProblem(
                SpecPath(),
                "the group \(group.metadata.name) has the minSize 0, so no control-plane machine is launched for it",
                remedy: "set that to 1, or set maxSize to 0 too to park the group"
            )
        ]
    }

    /// A subnet cannot grow later, and a rolling update needs an address besides those of the machines.
    private func roomWarnings() -> [SpecProblem] {
        guard rules.has(.machineTypes) else { return [] }
        // The network's own two, the gateway, and what clouds keep for name servers and load balancers.
        let reserved = 5
        let specs = groups.map { $0.completed(in: cluster, by: rules).spec }
        func size(_ group: InstanceGroupSpec) -> Int {
            rules.facts.launching.capacity(of: group) ?? 0
        }
        func warning(_ range: IPv4CIDR?, _ machines: Int, at path: SpecPath) -> SpecProblem? {
            guard let range, machines > 0, UInt64(machines + 1 + reserved) > range.count else { return nil }
            return SpecProblem(
                path,
                "\(range) has too few addresses for \(Count.of(machines, "machine")) and a rolling update",
                remedy: "give it a larger range before the first update"
            )
        }
        guard rules.has(.ownNetwork) else {
            return [warning(full.networkCIDR, specs.map(size).reduce(0, +), at: SpecPath("spec", "networkCIDR"))]
                .compactMap(\.self)
        }
        return full.subnets.enumerated().compactMap { number, subnet in
            let shares = specs.filter { $0.subnets.contains(subnet.name) }.map {
                (size($0) + $0.subnets.count - 1) / $0.subnets.count
            }
            let path = SpecPath("spec", "subnets").index(number).key("cidr")
            return subnet.id == nil ? warning(subnet.cidr, shares.reduce(0, +), at: path) : nil
        }
    }

    private func apiWarnings() -> [SpecProblem] {
        guard full.api?.dns != nil, full.api?.loadBalancer != nil else { return [] }
        return [SpecProblem(SpecPath("spec", "api", "dns"), "has no effect beside loadBalancer", remedy: "remove it")]
    }

    private func managerWarnings() -> [SpecProblem] {
        full.etcdClusters.enumerated().flatMap { number, etcd in
            (etcd.manager?.container.values.keys.sorted() ?? []).flatMap { name -> [SpecProblem] in
                let path = SpecPath("spec", "etcdClusters").index(number).key("manager").key(name)
                if name == "env" { return EtcdVariables(of: etcd).warnings(at: path) }
                let message = "is not used, since protokube manages etcd, not a container"
                return [SpecProblem(path, message, remedy: "remove the field")]
            }
        }
    }

    /// A file from kops names the bucket that kops has used.
    private func placeWarnings() -> [SpecProblem] {
        // The options of a store's URL say how to reach it, and are no part of a path in it.
        guard let store = store?.split(separator: "?").first else { return [] }
        let (spec, base) = (SpecPath("spec"), "\(store)/\(cluster.metadata.name)")
        let backups = cluster.spec.etcdClusters.enumerated().compactMap { number, etcd -> SpecProblem? in
            let value = etcd.backups?.backupStore
            let destination = BackupDestination(value, of: cluster.metadata.name, in: String(store), on: rules)
            guard case .unusable(let reason) = destination else { return nil }
            return SpecProblem(
                spec.key("etcdClusters").index(number).key("backups").key("backupStore"),
                "is not used, because \(reason), so backups are only in the state store",
                remedy: "name a second bucket, or remove the field"
            )
        }
        let stated = [
            (spec.key("configBase"), cluster.spec.configBase, base),
            (spec.key("keyStore"), cluster.spec.keyStore, base + "/pki"),
            (spec.key("secretStore"), cluster.spec.secretStore, base + "/secrets"),
        ]
        return stated.compactMap { path, value, used in
            guard let value, value != used else { return nil }
            return SpecProblem(path, "\(value) is not used; \(used) in the state store is", remedy: "remove the field")
        } + backups
    }
}
