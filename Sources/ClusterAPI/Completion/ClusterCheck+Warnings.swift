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
        return placeWarnings() + managerWarnings() + (cluster.spec.authorization?.alwaysAllow == nil ? [] : [open])
            + rules.warnings(in: self) + clouds.addons.warnings(in: self)
    }

    private func managerWarnings() -> [SpecProblem] {
        cluster.spec.etcdClusters.enumerated().flatMap { number, etcd in
            (etcd.manager?.container.values.keys.sorted() ?? []).map { name in
                let path = SpecPath("spec", "etcdClusters").index(number).key("manager").key(name)
                return SpecProblem(
                    path,
                    "is not used, since protokube manages etcd, not a container",
                    remedy: "remove the field"
                )
            }
        }
    }

    /// A file from kops names the bucket that kops has used.
    private func placeWarnings() -> [SpecProblem] {
        // The options of a store's URL say how to reach it, and are no part of a path in it.
        guard let store = store?.split(separator: "?").first else { return [] }
        let (spec, base) = (SpecPath("spec"), "\(store)/\(cluster.metadata.name)")
        let backups = cluster.spec.etcdClusters.enumerated().map { number, etcd in
            let path = spec.key("etcdClusters").index(number).key("backups").key("backupStore")
            return (path, etcd.backups?.backupStore, "\(base)/etcd/\(etcd.name)/backups")
        }
        let stated = [
            (spec.key("configBase"), cluster.spec.configBase, base),
            (spec.key("keyStore"), cluster.spec.keyStore, base + "/pki"),
            (spec.key("secretStore"), cluster.spec.secretStore, base + "/secrets"),
        ]
        return (stated + backups).compactMap { path, value, used in
            guard let value, value != used else { return nil }
            return SpecProblem(path, "\(value) is not used; \(used) in the state store is", remedy: "remove the field")
        }
    }
}
