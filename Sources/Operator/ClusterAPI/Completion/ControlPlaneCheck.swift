// SPDX-License-Identifier: Apache-2.0
import Core

/// Compares the control-plane groups with the members of etcd.
struct ControlPlaneCheck {
    private let cluster: Cluster
    private let groups: [InstanceGroup]
    private let rules: any CloudRules
    /// The etcd clusters with their defaults.
    private let etcdClusters: [EtcdClusterSpec]
    /// The `maxSize` of each control-plane group, by its name.
    private let sizes: [String: Int]

    init(_ check: ClusterCheck) {
        cluster = check.cluster
        groups = check.groups
        rules = check.rules
        etcdClusters = check.full.etcdClusters
        sizes = check.groups.filter { $0.spec.role.role == .controlPlane }.reduce(into: [String: Int]()) {
            $0[$1.metadata.name] = $1.completed(in: check.cluster, by: check.rules).spec.maxSize ?? 1
        }
    }

    /// What is wrong even between two edits.
    func problems() -> [SpecProblem] {
        let top = SpecPath()
        var problems = missingRole()
        if !sizes.isEmpty, machineCount == 0, !rules.facts.launching.providesMachines {
            problems.append(
                SpecProblem(
                    top,
                    "cannot be parked, because its machines are enrolled, and no update starts or deletes them",
                    remedy: "leave the control planes at the size 1, take a backup of etcd, and switch the machines off"
                )
            )
        }
        if !isBetweenSizes(sizes.count) { problems += impliedCountProblems() }
        for (member, path) in declaredMembers
        where sizes[member.instanceGroup] == nil && exists(member.instanceGroup) {
            problems.append(SpecProblem(path, "instance group \(member.instanceGroup) does not have role ControlPlane"))
        }
        for (name, size) in sizes.sorted(by: { $0.key < $1.key }) where size > 1 {
            problems.append(
                SpecProblem(
                    top,
                    "has \(size) machines in the control-plane instance group \(name)",
                    remedy: "declare an InstanceGroup with role ControlPlane and size 1 for each etcd member"
                )
            )
        }
        return problems
    }

    func missingRole() -> [SpecProblem] {
        let remedy = "declare an InstanceGroup with role ControlPlane and size 1"
        return sizes.isEmpty
            ? [SpecProblem(SpecPath(), "has no instance group for the control plane", remedy: remedy)] : []
    }

    /// What one edit may leave to the next, since each changes only one object.
    func mismatches() -> [SpecProblem] {
        let counts = isBetweenSizes(sizes.count) ? impliedCountProblems() : []
        return counts + missingGroups() + missingMembers() + parkedMajority()
    }

    /// The numbers of members that are only reached on the way from one allowed number to the next.
    func evenCounts() -> [SpecProblem] {
        cluster.spec.etcdClusters.enumerated().filter { isBetweenSizes($0.element.etcdMembers.count) }.map {
            Self.badCount(of: $0.element, at: membersPath($0.offset))
        }
    }

    static func badCount(of etcd: EtcdClusterSpec, at path: SpecPath) -> SpecProblem {
        SpecProblem(path, "has \(etcd.etcdMembers.count) members", remedy: EtcdQuorum.remedy)
    }

    /// Whether a control-plane group still lacks its members.
    func awaitsMembers(_ group: String) -> Bool {
        sizes[group] != nil && !cluster.spec.etcdClusters.isEmpty
            && !declaredMembers.contains { $0.member.instanceGroup == group }
    }

    private var machineCount: Int { sizes.values.reduce(0, +) }

    private var declaredMembers: [(member: EtcdMemberSpec, path: SpecPath)] {
        var members: [(member: EtcdMemberSpec, path: SpecPath)] = []
        for (number, etcd) in cluster.spec.etcdClusters.enumerated() {
            for (place, member) in etcd.etcdMembers.enumerated() {
                members.append((member, membersPath(number).index(place).key("instanceGroup")))
            }
        }
        return members
    }

    private func membersPath(_ number: Int) -> SpecPath {
        SpecPath("spec", "etcdClusters").index(number).key("etcdMembers")
    }

    private func exists(_ group: String) -> Bool { groups.contains { $0.metadata.name == group } }

    private func isBetweenSizes(_ count: Int) -> Bool {
        EtcdQuorum.sizes.contains(count - 1) && EtcdQuorum.sizes.contains(count + 1)
    }

    /// Without `etcdClusters`, each control-plane group has a member, even if it is parked.
    private func impliedCountProblems() -> [SpecProblem] {
        guard cluster.spec.etcdClusters.isEmpty, !sizes.isEmpty, !EtcdQuorum.sizes.contains(sizes.count),
            !EtcdQuorum.sizes.contains(machineCount)
        else { return [] }
        return [SpecProblem(SpecPath(), "has \(sizes.count) control-plane groups", remedy: EtcdQuorum.remedy)]
    }

    private func missingGroups() -> [SpecProblem] {
        let names = groups.map(\.metadata.name)
        return declaredMembers.filter { !exists($0.member.instanceGroup) }.map { member, path in
            let near = Spelling.nearest(to: member.instanceGroup, in: names)
            let guess = near.map { "did you mean \($0)? Otherwise " } ?? ""
            return SpecProblem(
                path,
                "there is no instance group \"\(member.instanceGroup)\"",
                remedy: guess + "create the group, or remove the member"
            )
        }
    }

    private func missingMembers() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        for (number, etcd) in cluster.spec.etcdClusters.enumerated() {
            let named = Set(etcd.etcdMembers.map(\.instanceGroup))
            for name in sizes.keys.sorted() where sizes[name] != 0 && !named.contains(name) {
                problems.append(
                    SpecProblem(
                        membersPath(number),
                        "has no member for the control-plane instance group \(name)",
                        remedy:
                            "add a member with instanceGroup \(name), or remove the group: every control-plane"
                            + " machine runs a member of each etcd cluster"
                    )
                )
            }
        }
        return problems
    }

    /// The machines that stay would cost money, and could not serve.
    private func parkedMajority() -> [SpecProblem] {
        guard machineCount > 0 else { return [] }
        for etcd in etcdClusters {
            let members = etcd.etcdMembers.map(\.instanceGroup)
            let parked = members.filter { sizes[$0] == 0 }
            let staying = members.count - parked.count
            guard !parked.isEmpty, staying < EtcdQuorum.majority(of: members.count) else { continue }
            let others = sizes.keys.sorted().filter { sizes[$0] != 0 }.joined(separator: ", ")
            var remedy = "to park the cluster, give \(others) the size 0 too; to run it, give a majority the size 1"
            if EtcdQuorum.sizes.contains(staying) {
                let names = parked.joined(separator: " ")
                let name = cluster.metadata.name
                remedy += "; to remove the members for good: kopslite delete instancegroup \(names) --name \(name)"
            }
            let message = "etcd \(etcd.name) would have no quorum with \(parked.joined(separator: ", ")) at the size 0"
            return [SpecProblem(SpecPath(), message, remedy: remedy)]
        }
        return []
    }
}

extension ResolvedCluster {
    /// Whether no control-plane group may have a machine, so that only etcd's volumes hold the cluster.
    package var isParked: Bool { groups.allSatisfy { $0.spec.role.role != .controlPlane || $0.spec.maxSize == 0 } }

    /// The names of the groups of the size 0 whose members stay in etcd.
    package var parkedGroups: [String] {
        guard facts.launching.providesMachines else { return [] }
        let named = Set(etcd.etcdMembers.map(\.instanceGroup))
        return groups.filter { $0.spec.maxSize == 0 && named.contains($0.metadata.name) }.map(\.metadata.name)
    }

    /// What commands say of a cluster that ``isParked``.
    package var parkingNote: String {
        "\(name) is parked, and etcd's volumes keep its data; to wake it, set minSize and maxSize of"
            + " \(parkedGroups.joined(separator: ", ")) to 1, and run kopslite update cluster \(name) --yes"
    }
}
