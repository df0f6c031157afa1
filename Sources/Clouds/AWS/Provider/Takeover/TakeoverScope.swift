// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// What an update may change while a cluster is being taken over from kops.
///
/// Before the commit, that is only what our machines need, so that little has to be undone for kops.
struct TakeoverScope {
    typealias Object = AWSSnapshot.Target.Object

    /// `nil` in the update that ends it.
    private let takeover: Takeover?
    private let snapshot: AWSSnapshot

    init(_ takeover: Takeover?, of snapshot: AWSSnapshot) { (self.takeover, self.snapshot) = (takeover, snapshot) }

    private var names: AWSNames { snapshot.account.names }

    /// The objects that are to exist, and the found ones that may be changed or deleted.
    func narrowing(_ declared: [Object], _ found: [Object]) async throws -> (declared: [Object], found: [Object]) {
        guard let takeover else { return (declared, withoutOthersRoles(found, declared)) }
        guard takeover.stage != .committed else {
            // The managed policies are deleted afterwards, when the roles are certain to have their statements.
            let rest = found.filter { !($0 is TakeoverPolicy) }
            return (declared.map(admittingWorkers), withoutOthersRoles(rest, declared))
        }
        let existing = snapshot.objects.filter { !staysWithKops($0) }
        let wanted = Dictionary(declared.map { ($0.reference, $0) }) { first, _ in first }
        var kept: [Object] = []
        for old in existing where !(old is TakeoverPolicy) {
            if let role = old as? IAMRole, let new = wanted[old.reference] as? IAMRole {
                kept += try await shared(role, with: new)
            } else {
                kept.append(wanted[old.reference].map { switched(old, to: $0) } ?? old)
            }
        }
        let new = declared.filter { object in
            (object is KeySecret || object is EBSVolume) && !existing.contains { $0.reference == object.reference }
        }
        return (kept + new, existing)
    }

    private func switched(_ found: Object, to wanted: Object) -> Object {
        if wanted is KeySecret || wanted is EBSVolume { return wanted }
        if var template = wanted as? LaunchTemplate, let old = found as? LaunchTemplate {
            template.tags = old.tags
            return template
        }
        if var group = found as? AutoscalingGroup, let new = wanted as? AutoscalingGroup {
            group.tags = group.tags.adding(new.tags.values.filter { !$0.key.hasPrefix(LifecycleHook.tagPrefix) })
            (group.minSize, group.maxSize, group.version) = (new.minSize, new.maxSize, new.version)
            group.awaitsKeys = new.awaitsKeys
            return group
        }

        if var vpc = found as? VPC, let new = wanted as? VPC {
            vpc.tags = claimed(vpc.tags, like: new.tags)
            return vpc
        }
        if var firewall = found as? SecurityGroup, let new = wanted as? SecurityGroup {
            firewall.tags = claimed(firewall.tags, like: new.tags)
            return firewall
        }
        return found
    }

    /// Our machines need neither the issuer, nor the roles of pods, nor the bastions.
    private func staysWithKops(_ object: Object) -> Bool {
        let tags = (object as? LaunchTemplate)?.tags ?? (object as? AutoscalingGroup)?.tags
        return object is OIDCProvider || object is DiscoveryStore || (object as? IAMRole)?.provider != nil
            || tags?.values[AWSNames.bastionTag] != nil
    }

    private func claimed(_ tags: Tags, like wanted: Tags) -> Tags {
        tags.adding(wanted.values.filter { Ownership.keys.contains($0.key) })
    }

    /// A role of machines with the statements of both tools, since kops' add-ons and workers still use it.
    private func shared(_ found: IAMRole, with wanted: IAMRole) async throws -> [Object] {
        let old = found.policy?["Statement"]?.array ?? []
        let added = (wanted.policy?["Statement"]?.array ?? []).filter { !old.contains($0) }
        var role = found
        role.tags = found.tags.adding([AWSAccount.regionTag: snapshot.account.client.region])
        var merged = role
        merged.policy = IAMRole.policy(of: old + added)
        let size = try await AWSLimits(of: snapshot).inlineSizes(of: merged).values.reduce(0, +)
        guard size > AWSModel.policyLimit, !added.isEmpty else { return [merged] }
        return [role, TakeoverPolicy(role: role.name, policy: IAMRole.policy(of: added))]
    }

    /// kops' workers reach the API servers through the load balancer.
    private func admittingWorkers(_ object: Object) -> Object {
        let name = BalancedService.api.securityGroup(of: names.cluster)
        guard let ingress = object as? Ingress, ingress.name == name,
            let found = snapshot.objects.lazy.compactMap({ $0 as? Ingress }).first(where: { $0.name == name })
        else { return object }
        // Their groups may have a security group of the operator's.
        let kept = found.rules.filter { if case .group = $0.source { true } else { false } }
        return Ingress(name: name, rules: ingress.rules.union(kept))
    }

    /// The roles of kops' own controllers are never claimed, and so are not deleted either.
    private func withoutOthersRoles(_ found: [Object], _ declared: [Object]) -> [Object] {
        found.filter { object in
            guard let role = object as? IAMRole, role.tags.values[AWSAccount.regionTag] == nil else { return true }
            return declared.contains { $0.reference == role.reference }
        }
    }
}
