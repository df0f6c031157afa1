// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core
import Platform

/// Gives a cluster's objects back to kops, by comparing them with how they were.
struct KopsRestore {
    private let before: KopsState
    private let found: AWSSnapshot
    private var account: AWSAccount { found.account }

    init(to before: KopsState, from found: AWSSnapshot) { (self.before, self.found) = (before, found) }

    /// Makes the groups' next machines those of kops, with kops' volumes.
    func restoreLaunches() async throws {
        // One that `kops update` has made meanwhile is blank, and etcd-manager might take it for the real one.
        for volume in found.kopsVolumes where before.volumes[volume.id] == nil {
            try await park(volume.id, Tags(volume.found.tags))
        }
        for (id, tags) in before.volumes.sorted(by: { $0.key < $1.key }) {
            let isUntouched = found.kopsVolumes.contains {
                $0.id == id && !$0.found.tags.keys.contains { $0.hasPrefix(Tags.parkedPrefix) }
            }
            if !isUntouched { try await account.retag(id, from: Tags(tags).parked(account.names), to: Tags(tags)) }
        }
        for case let template as LaunchTemplate in found.objects { try await deleteOwnVersions(of: template) }
        for case let group as AutoscalingGroup in found.objects { try await restore(group, resizing: false) }
    }

    /// Restores the rest, and returns the IDs of our own volumes, if they are kept.
    func run(keepingVolumes: Bool) async throws -> [String] {
        try await restoreRecords()
        var kept: [String] = []
        for object in found.objects {
            if let volume = object as? EBSVolume {
                if keepingVolumes {
                    try await park(volume.id, volume.tags)
                    kept.append(volume.id)
                } else {
                    try await volume.delete(in: account)
                }
            }
            if let secret = object as? KeySecret { try await secret.delete(in: account) }
            if let policy = object as? TakeoverPolicy { try await policy.delete(in: account) }
        }
        for object in found.objects {
            if let group = object as? AutoscalingGroup { try await restore(group, resizing: true) }
            if let role = object as? IAMRole { try await restore(role) }
            if let vpc = object as? VPC { try await release(vpc.id, vpc.tags) }
            if let firewall = object as? SecurityGroup { try await release(firewall.id, firewall.tags) }
        }
        return kept
    }

    private func park(_ id: String, _ tags: Tags) async throws {
        try await account.retag(id, from: tags, to: tags.parked(account.names))
    }

    private func release(_ id: String, _ tags: Tags) async throws {
        try await account.retag(id, from: tags, to: Tags(tags.values.filter { !Ownership.keys.contains($0.key) }))
    }

    /// kops' versions, which tag instances as ours do not, stay even if they are newer: its store then expects them.
    private func deleteOwnVersions(of template: LaunchTemplate) async throws {
        let query: JSONValue = ["LaunchTemplateId": .string(template.id)]
        let versions = try await account.client.list(
            "launchTemplateVersionSet",
            .ec2,
            "DescribeLaunchTemplateVersions",
            query
        )
        let own = versions.filter { version in
            version["defaultVersion"] != "true"
                && version.list("launchTemplateData", "tagSpecificationSet").map { $0["resourceType"] } == ["volume"]
        }
        guard !own.isEmpty else { return }
        var deletion = query
        deletion["LaunchTemplateVersion"] = .array(own.map { .string($0["versionNumber"]) })
        let answer = try await account.ec2("DeleteLaunchTemplateVersions", deletion)
        guard let refused = answer.list("unsuccessfullyDeletedLaunchTemplateVersionSet").first else { return }
        throw Failure(
            .transient,
            code: "aws-refused",
            "cannot delete version \(refused["versionNumber"]) of \(template.reference): \(refused["responseError", "message"])",
            hint: "try again"
        )
    }

    private func restore(_ group: AutoscalingGroup, resizing: Bool) async throws {
        guard let state = before.groups[group.name] else { return }
        var old = group
        old.version = state.templateVersion
        old.tags = Tags(state.tags)
        if resizing { (old.minSize, old.maxSize) = (state.minSize, state.maxSize) }
        let changed = Set(old.attributes.filter { group.attributes[$0.key] != $0.value }.keys)
        if !changed.isEmpty { try await old.put(changed, over: group, in: account) }
    }

    private func restore(_ role: IAMRole) async throws {
        guard role.provider == nil, role.tags.values[AWSAccount.regionTag] != nil || before.policies[role.name] != nil
        else { return }
        let policy = before.policies[role.name]
        // kops gives a role no policy if it needs none.
        if policy == nil, role.policy != nil { try await role.deletePolicy(role.name, account) }
        var old = role
        (old.policy, old.tags) = (policy, Tags(role.tags.values.filter { $0.key != AWSAccount.regionTag }))
        try await old.put(policy == role.policy ? [] : ["policy"], over: role, in: account)
    }

    /// Only those that are missing, since dns-controller may have been faster.
    func restoreRecords() async throws {
        guard let names = before.zone, names.count == 2, !before.records.isEmpty else { return }
        let zone = Route53Zone(id: names[0], name: names[1], client: account.client)
        let existing = try await zone.records(named: before.records.map(\.name))
        let missing = before.records.filter { old in !existing.contains { $0.name == old.name && $0.type == old.type } }
        guard !missing.isEmpty else { return }
        try await zone.replace(
            [],
            with: missing.map { RecordSet(name: $0.name, type: $0.type, ttl: $0.ttl, values: $0.values) }
        )
    }
}
