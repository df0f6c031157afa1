// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine
import ObjectStores

/// Refuses a plan that GCE would certainly stop halfway.
struct PlanCheck {
    let found: Snapshot<GCEProject>
    let context: CloudContext
    let groups: [InstanceGroup]
    let declared: [Resource]

    /// By kind: the permission that creates an object, and the quota that it counts for.
    private static let creations: [String: (permission: String, quota: String?)] = [
        Network.schema.kind: ("compute.networks.create", "NETWORKS"),
        Subnetwork.schema.kind: ("compute.subnetworks.create", "SUBNETWORKS"),
        Firewall.schema.kind: ("compute.firewalls.create", "FIREWALLS"),
        Router.schema.kind: ("compute.routers.create", "ROUTERS"),
        Disk.schema.kind: ("compute.disks.create", nil),
        InstanceTemplate.schema.kind: ("compute.instanceTemplates.create", "INSTANCE_TEMPLATES"),
        InstanceGroupManager.schema.kind: ("compute.instanceGroupManagers.create", "INSTANCE_GROUP_MANAGERS"),
        Address.schema.kind: ("compute.addresses.create", nil),
        HealthCheck.schema.kind: ("compute.regionHealthChecks.create", nil),
        BackendService.schema.kind: ("compute.regionBackendServices.create", nil),
        ForwardingRule.schema.kind: ("compute.forwardingRules.create", nil),
        ServiceAccount.schema.kind: ("iam.serviceAccounts.create", nil),
        CustomRole.schema.kind: ("iam.roles.create", nil),
        KeySecret.schema.kind: ("secretmanager.secrets.create", nil),
        ProjectBinding.schema.kind: ("resourcemanager.projects.setIamPolicy", nil),
    ]

    private var project: GCEProject { found.account }

    /// A plan that is only shown gets notes for permissions and quotas instead: somebody else may apply it, or later.
    func run(on changes: [PlanEntry]) async throws -> [PlanEntry] {
        let cores = try await machineTypes()
        try await checkBucket()
        guard context.checksAccount, context.target.feature == nil,
            context.requests.variable("KOPSLITE_SKIP_GCE_CHECKS") != "1"
        else { return changes }
        // The permissions and quotas for the firewall rules of a shared VPC are those of its host project.
        let isShared = project.networkProject != project.client.project
        let created = changes.filter { $0.action == .create && !(isShared && $0.kind == Firewall.schema.kind) }
        let missing = try await missingPermissions(for: created)
        let excesses = excesses(of: created, cores: cores)
        let lack = "the caller lacks \(missing.map(GoogleRole.explaining).joined(separator: "; "))"
        if !context.isPreview, !missing.isEmpty {
            throw Failure.cloudDenied(lack, hint: "grant that in \(project.client.project); nothing has been changed")
        }
        if !context.isPreview, !excesses.isEmpty { throw Failure.cloudQuota(excesses.joined(separator: "; ")) }
        var plan = changes
        plan[0].notes += (missing.isEmpty ? [] : [lack]) + excesses
        return plan
    }

    /// Checks the zones and machine types, and returns the number of CPUs of each type.
    private func machineTypes() async throws -> [String: Int] {
        var cores: [String: Int] = [:]
        var checked = Set<String>()
        for group in groups {
            let type = group.spec.machineType ?? ""
            for zone in group.spec.zones where checked.insert("\(zone)/\(type)").inserted {
                guard project.zones.contains(zone) else {
                    throw group.refusal(
                        of: "zones",
                        "there is no zone \(zone)",
                        hint: "use one of \(project.zones.sorted().joined(separator: ", "))"
                    )
                }
                guard
                    let offer = try await unlessAbsent({
                        try await project.client.call(
                            .compute,
                            "GET",
                            "\(project.path)/zones/\(zone)/machineTypes/\(type)"
                        )
                    })
                else {
                    throw group.refusal(
                        of: "machineType",
                        "\(zone) has no machine type \(type)",
                        hint: "see them with gcloud compute machine-types list --zones \(zone)"
                    )
                }
                if let offered = Architecture(named: offer.text("architecture")),
                    offered != GCEProvider().declaredArchitecture(of: group)
                {
                    let hint =
                        "say so in the group's annotation \(InstanceGroup.architecturesAnnotation), or use another type"
                    throw group.refusal(of: "machineType", "\(type) is for \(offered)", hint: hint)
                }
                // Types with shared cores count for less than they show.
                if case .int(let count)? = offer["guestCpus"] { cores[type] = offer["isSharedCpu"] == true ? 0 : count }
            }
        }
        return cores
    }

    private func checkBucket() async throws {
        guard let bucket = project.bucket, found.all(BucketBinding.self).isEmpty else { return }
        let settings = try await project.client.call(.storage, "GET", "b/\(bucket)")["iamConfiguration"]
        guard settings?["uniformBucketLevelAccess"]?["enabled"] != true else { return }
        throw Failure.cloudRefused(
            "machines cannot be given a part of the bucket \(bucket), since it lacks uniform access",
            hint: "run gcloud storage buckets update gs://\(bucket) --uniform-bucket-level-access"
        )
    }

    private func missingPermissions(for created: [PlanEntry]) async throws -> [String] {
        // New accounts get a policy, and templates use them.
        let accounts = created.contains { $0.kind == ServiceAccount.schema.kind } ? ["actAs", "setIamPolicy"] : []
        let needed = Set(
            created.compactMap { Self.creations[$0.kind]?.permission } + accounts.map { "iam.serviceAccounts.\($0)" }
        ).sorted()
        guard !needed.isEmpty else { return [] }
        let body: JSONValue = ["permissions": .array(needed.map(JSONValue.string))]
        let granted = try await project.client.call(
            .resourceManager,
            "POST",
            "\(project.path):testIamPermissions",
            body: body
        ).list("permissions")
        return needed.filter { !granted.contains(.string($0)) }
    }

    /// A line for each quota that is too low.
    private func excesses(of created: [PlanEntry], cores: [String: Int]) -> [String] {
        var needs: [String: (amount: Int, fields: Set<String>)] = [:]
        func need(_ amount: Int, of metric: String, for field: String) {
            guard amount > 0 else { return }
            needs[metric, default: (0, [])].amount += amount
            needs[metric]?.fields.insert(field)
        }
        func metric(ofDisk type: String) -> String {
            type == "pd-standard" ? "DISKS_TOTAL_GB" : type.hasPrefix("pd-") ? "SSD_TOTAL_GB" : ""
        }
        let objects = Dictionary(declared.map { ($0.reference, $0) }) { first, _ in first }
        let sizes = Dictionary(found.all(InstanceGroupManager.self).map { ($0.name, Int($0["target_size"]) ?? 0) }) {
            first,
            _ in first
        }
        for entry in created {
            need(1, of: Self.creations[entry.kind]?.quota ?? "", for: "spec.project")
            guard entry.kind == Disk.schema.kind,
                let disk = objects[ResourceReference(kind: entry.kind, name: entry.name)]
            else { continue }
            need(Int(disk["size"]) ?? 0, of: metric(ofDisk: disk["type"]), for: "spec.etcdClusters")
        }
        for manager in declared where manager.kind == InstanceGroupManager.schema.kind {
            guard let size = Int(manager["target_size"]),
                let template = manager.attributes["version.instance_template"]?.references.first.flatMap({ objects[$0] }
                )
            else { continue }
            let added = size - sizes[manager.name, default: 0]
            let field = "InstanceGroup \(manager["base_instance_name"]): spec.minSize"
            need(
                added * (Int(template["disk.disk_size_gb"]) ?? 0),
                of: metric(ofDisk: template["disk.disk_type"]),
                for: field
            )
            need(added, of: "INSTANCES", for: field)
            need(template["network_interface.access_config"].isEmpty ? 0 : added, of: "IN_USE_ADDRESSES", for: field)
            let family = template["machine_type"].prefix { $0 != "-" }.uppercased()
            // Spot machines may have a quota of their own.
            let count =
                template.isSet("scheduling.preemptible") ? 0 : added * cores[template["machine_type"], default: 0]
            need(count, of: "CPUS_ALL_REGIONS", for: field)
            need(count, of: ["E2", "N1"].contains(family) ? "CPUS" : "\(family)_CPUS", for: field)
        }
        return project.quotas.compactMap { quota in
            guard let (amount, fields) = needs[quota.text("metric")],
                let limit = Double(quota["limit"]?.scalarText ?? ""), limit >= 0
            else { return nil }
            let free = Int(min(limit, 1e15) - (Double(quota["usage"]?.scalarText ?? "") ?? 0))
            guard amount > free else { return nil }
            return
                "\(fields.sorted().prefix(3).joined(separator: ", ")): the plan needs \(amount) of the quota \(quota.text("metric")), but \(max(free, 0)) are left"
        }
    }
}
