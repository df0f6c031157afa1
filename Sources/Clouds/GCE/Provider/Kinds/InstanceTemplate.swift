// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core
import FoundationEssentials
import GCEMachine

/// What a group launches its machines from.
///
/// It cannot be changed, so each version is a resource with a name of its own.
enum InstanceTemplate: ComputeKind {
    static let collection = "instanceTemplates"
    static let scope = ComputeScope.global
    static let groupKey = "kops-k8s-io-instance-group-name"
    /// The key of the metadata that says in JSON what a machine cannot change once it is launched.
    static let launchKey = "kopslite-launched-from"

    static let schema = KindSchema(
        "instance-template",
        terraform: "google_compute_instance_template",
        isVersioned: true,
        [
            Attribute("instance_description", api: "properties.description"),
            Attribute("machine_type", api: "properties.machineType"),
            Attribute("can_ip_forward", api: "properties.canIpForward", .flag),
            Attribute("labels", api: "properties.labels", .map),
            Attribute("tags", api: "properties.tags.items", .texts),
            Attribute("metadata", api: "properties.metadata.items", .pairs(files: ["user-data", "startup-script"])),
            Attribute("disk.boot", api: "properties.disks.0.boot", .flag),
            Attribute("disk.auto_delete", api: "properties.disks.0.autoDelete", .flag),
            Attribute(
                "disk.source_image",
                api: "properties.disks.0.initializeParams.sourceImage",
                .text { $0.resourcePath }
            ),
            Attribute("disk.disk_size_gb", api: "properties.disks.0.initializeParams.diskSizeGb", .quotedNumber),
            Attribute("disk.disk_type", api: "properties.disks.0.initializeParams.diskType"),
            Attribute("disk.labels", api: "properties.disks.0.initializeParams.labels", .map),
            Attribute("network_interface.subnetwork", api: "properties.networkInterfaces.0.subnetwork", .link("id")),
            Attribute(
                "network_interface.access_config",
                api: "properties.networkInterfaces.0.accessConfigs",
                .blocks([Attribute("network_tier", api: "networkTier")])
            ),
            Attribute("scheduling.provisioning_model", api: "properties.scheduling.provisioningModel"),
            Attribute("scheduling.preemptible", api: "properties.scheduling.preemptible", .flag),
            Attribute("scheduling.automatic_restart", api: "properties.scheduling.automaticRestart", .flag),
            Attribute("scheduling.on_host_maintenance", api: "properties.scheduling.onHostMaintenance"),
            Attribute("scheduling.instance_termination_action", api: "properties.scheduling.instanceTerminationAction"),
            Attribute(
                "service_account.email",
                api: "properties.serviceAccounts.0.email",
                .reference(Attribute.Link(export: "email"))
            ),
            Attribute("service_account.scopes", api: "properties.serviceAccounts.0.scopes", .texts),
        ]
    )

    /// The newest version of each has the template's name, and older ones keep their own.
    static func list(in project: GCEProject) async throws -> [Resource] {
        named(try await listed(in: project, filter: "description = \"\(project.names.mark)\""), in: project)
    }

    static func read(_ resource: Resource, in project: GCEProject) async throws -> Resource? {
        guard resource.id.isEmpty else {
            return try await unlessAbsent { try await project.client.call(.compute, "GET", resource.id) }.map { _ in
                resource
            }
        }
        return try await versions(of: resource.name, in: project).first { $0.name == resource.name }
    }

    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var version = resource
        version.name = prefix(of: resource.name) + UUID().uuidString.lowercased().prefix(8)
        try await insert(version, in: project)
    }

    /// A change is a new version, to which the groups are then pointed.
    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        try await create(resource, in: project)
    }

    /// Deletes the older versions of a template, except those that are still in use.
    static func prune(_ name: String, in project: GCEProject) async throws {
        for old in try await versions(of: name, in: project) where old.name != name {
            do { try await delete(old, in: project) } catch let failure as Failure where failure.kind == .waiting {}
        }
    }

    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        [
            "name_prefix": .text(prefix(of: resource.name)), "description": .text(project.names.mark),
            "lifecycle": .block(["create_before_destroy": true]),
        ]
    }

    /// The instance group of a found template.
    static func group(of template: Resource) -> String {
        template.document["properties"]?["labels"]?.text(GCENames.groupLabel) ?? ""
    }

    /// What machines were launched from, given the properties of a template or of an instance.
    static func launch(in properties: JSONValue) -> [String: String] {
        let text = properties["metadata"]?.list("items").first { $0.text("key") == launchKey }?.text("value") ?? ""
        return (try? JSONValue(parsing: Array(text.utf8)))?.object?.compactMapValues(\.string) ?? [:]
    }

    /// As in kops, it leaves room for the 26 digits that Terraform adds.
    private static func prefix(of name: String) -> String {
        (name.count <= 32 ? name : "\(name.prefix(25))-\(name.shortHash)") + "-"
    }

    private static func versions(of name: String, in project: GCEProject) async throws -> [Resource] {
        let all = named(try await listed(in: project, filter: "name eq \"\(prefix(of: name)).*\""), in: project)
        return all.filter { project.names.suffixed(group(of: $0)) == name }
    }

    private static func named(_ documents: [JSONValue], in project: GCEProject) -> [Resource] {
        let dated = documents.filter(project.names.owns).map {
            ($0.time("creationTimestamp") ?? .distantPast, found($0, in: project))
        }
        var seen: Set<String> = []
        return dated.sorted { ($0.0, $0.1.name) > ($1.0, $1.1.name) }.map { _, version in
            var version = version
            let name = project.names.suffixed(group(of: version))
            if version.name.hasPrefix(prefix(of: name)), seen.insert(name).inserted { version.name = name }
            return version
        }
    }
}
