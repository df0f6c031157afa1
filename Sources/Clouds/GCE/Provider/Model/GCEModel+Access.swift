// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine
import ObjectStores
import StateStore

/// Who the machines are, and the least that they need.
extension GCEModel {
    func access() throws -> [Resource] {
        let accounts =
            project.sharedAccount != nil
            ? []
            : InstanceRole.allCases.map { ServiceAccount.declared($0.rawValue, ["display_name": .text($0.rawValue)]) }
        return try accounts + InstanceRole.allCases.flatMap(storeBindings) + controlPlaneBindings + addonBindings
            + repairBindings + registryBindings + backupBindings + [
                secret()
            ]
    }

    func account(of role: InstanceRole) -> AttributeValue {
        project.sharedAccount.map(AttributeValue.text) ?? ServiceAccount.reference(role.rawValue)
    }

    private func storeBindings(of role: InstanceRole) -> [Resource] {
        guard let location = BucketLocation(url: context.store.url) else { return [] }
        return GCSPolicy(access: launch.storeAccess(of: role, at: context.store.url), location: location).bindings.map {
            binding(
                BucketBinding.self,
                "\(role.rawValue)-\($0.name)",
                .text($0.role),
                for: role,
                if: $0.expression
            )
        }
    }

    /// The role that writes also reads and deletes.
    private var backupBindings: [Resource] {
        let access = StoreAccess(toCopyBackupsOf: cluster.name)
        return cluster.secondStores(beside: context.store.url).sorted { $0.key < $1.key }.flatMap {
            etcd,
            url -> [Resource] in
            let kinds: [(String?, any Binding.Type)] = [
                (project.bucket, BucketBinding.self),
                (project.backupBuckets[MainBackupBinding.etcdCluster], MainBackupBinding.self),
                (project.backupBuckets[EventsBackupBinding.etcdCluster], EventsBackupBinding.self),
            ]
            guard let location = BucketLocation(url: url), let kind = kinds.first(where: { $0.0 == location.bucket })?.1
            else { return [] }
            return GCSPolicy(access: access, location: location).bindings.filter { [.list, .write].contains($0.verb) }
                .map { binding(kind, "\(etcd)-backups-\($0.verb.rawValue)", .text($0.role), if: $0.expression) }
        }
    }

    private var registryBindings: [Resource] {
        guard cluster.cluster.spec.allowsCloudRegistry else { return [] }
        return InstanceRole.allCases.map {
            binding(ProjectBinding.self, "\($0.rawValue)-registry", .text("roles/artifactregistry.reader"), for: $0)
        }
    }

    /// It lists and admits machines, attaches etcd's disks and no others, reads the keys, and changes the cluster's DNS zone.
    private var controlPlaneBindings: [Resource] {
        let permissions = [
            "disks.list", "disks.use", "instances.attachDisk", "instances.list",
            "regions.get", "zoneOperations.get",
        ]
        let role = CustomRole.declared(
            CustomRole.name,
            [
                "title": .text("Control plane of \(cluster.name)"), "stage": .text("GA"),
                "permissions": .texts(permissions.map { "compute.\($0)" }),
            ]
        )
        let ownDisks =
            ["resource.type != 'compute.googleapis.com/Disk'"]
            + disks.map { "resource.name.endsWith('/disks/\($0.name)')" }
        var keys = binding(SecretBinding.self, role.name, .text("roles/secretmanager.secretAccessor"))
        keys.attributes["secret_id"] = KeySecret.reference(names.keys)
        let zone =
            project.dnsZone == nil || cluster.cluster.dnsServer != nil
            ? [] : [binding(ZoneBinding.self, role.name, .text("roles/dns.admin"))]
        return zone + [
            role, keys, binding(AccountBinding.self, role.name, .text("roles/iam.serviceAccountUser")),
            binding(ProjectBinding.self, role.name, .reference(role.reference), if: ownDisks.joined(separator: " || ")),
        ]
    }

    /// A condition sees only an instance's zone and its name, which begins with that of its group.
    private var repairBindings: [Resource] {
        guard !cluster.repairDelays.isEmpty else { return [] }
        let role = CustomRole.declared(
            CustomRole.repair,
            [
                "title": .text("Repair of \(cluster.name)"), "stage": .text("GA"),
                "permissions": .texts(["compute.instances.delete"]),
            ]
        )
        return [role]
            + cluster.groups.filter { cluster.repairDelays[$0.metadata.name] != nil }.map { group in
                let name = group.metadata.name
                let starts = sizes.sizes(of: group).map { zone, _, _ in "\(zone)/instances/\(name)-" }
                return binding(
                    ProjectBinding.self,
                    "\(role.name)-\(name.shortHash)",
                    .reference(role.reference),
                    if: starts.map { "resource.name.extract('/zones/{rest}').startsWith('\($0)')" }.joined(
                        separator: " || "
                    )
                )
            }
    }

    /// Add-ons run on the control plane, with a role of their own that gives them no disks but those of claims.
    private var addonBindings: [Resource] {
        let permissions = Set(cluster.addonNeeds.flatMap(\.permissions).compactMap(\.string)).sorted()
        guard !permissions.isEmpty else { return [] }
        let role = CustomRole.declared(
            CustomRole.addons,
            ["title": .text("Add-ons of \(cluster.name)"), "stage": .text("GA"), "permissions": .texts(permissions)]
        )
        let claims =
            "resource.type != 'compute.googleapis.com/Disk' || resource.name.extract('/disks/{name}').startsWith('pvc-')"
        // Whoever attaches a disk to a worker has to be allowed to act as it.
        var workers = binding(WorkerAccountBinding.self, role.name, .text("roles/iam.serviceAccountUser"))
        workers.attributes["service_account_id"] = account(of: .node)
        return [role, binding(ProjectBinding.self, role.name, .reference(role.reference), if: claims)]
            + (permissions.contains("compute.instances.attachDisk") && project.sharedAccount == nil ? [workers] : [])
    }

    private func binding<Kind: Binding>(
        _ kind: Kind.Type,
        _ name: String,
        _ granted: AttributeValue,
        for role: InstanceRole = .controlPlane,
        if expression: String = Kind.always
    ) -> Resource {
        Kind.declared(
            name,
            [
                "role": granted,
                "member": project.sharedAccount.map { .text("serviceAccount:\($0)") } ?? account(of: role),
                "condition.title": .text(Kind.title(of: name, in: project)), "condition.expression": .text(expression),
            ]
        )
    }

    private func secret() throws -> Resource {
        var annotations = [KeySecret.clusterAnnotation: cluster.name]
        for (tag, value) in Ownership.tags(target: context.target.name, store: context.store.url) {
            annotations[KeySecret.annotation(tag)] = value
        }
        let keys = launch.unknown.contains(.keys) ? nil : launch.keys
        var secret = KeySecret.declared(
            names.keys,
            [
                "annotations": .texts(byKey: annotations),
                "keys": keys.map { .text("\($0.controlPlane), \($0.node)") } ?? .pending,
            ]
        )
        secret.secret = try keys?.encoded()
        return secret
    }
}
