// SPDX-License-Identifier: Apache-2.0
import Core

extension ClusterCheck {
    /// Checks the etcd clusters without the instance groups.
    func etcdProblems() -> [SpecProblem] {
        let path = SpecPath("spec", "etcdClusters")
        var problems: [SpecProblem] = []
        for (number, etcd) in cluster.spec.etcdClusters.enumerated() {
            let here = path.index(number)
            let isRepeated = cluster.spec.etcdClusters[..<number].contains { $0.name == etcd.name }
            problems += nameProblems(of: etcd, isRepeated: isRepeated, at: here.key("name"))
            problems += memberProblems(of: etcd, at: here.key("etcdMembers"))
            problems += versionProblems(of: etcd, at: here.key("version"))

            problems += etcd.rangeProblems(at: here)
            problems += EtcdVariables(of: etcd).problems(at: here.key("manager").key("env"))
        }
        if !cluster.spec.etcdClusters.isEmpty, main == nil {
            problems.append(SpecProblem(path, "does not include main", remedy: "add it, or remove etcdClusters"))
        }
        return problems + EtcdMetricsCheck.problems(of: cluster.spec, at: path)
    }

    private var main: EtcdClusterSpec? { full.etcdClusters.first { $0.name == EtcdClusterConfig.names[0] } }

    private func nameProblems(of etcd: EtcdClusterSpec, isRepeated: Bool, at path: SpecPath) -> [SpecProblem] {
        if isRepeated { return [SpecProblem(path, "\"\(etcd.name)\" is used twice")] }
        guard !EtcdClusterConfig.names.contains(etcd.name) else { return [] }
        let remedy = "use \(EtcdClusterConfig.names.joined(separator: " or "))"
        return [SpecProblem(path, value: etcd.name, isNot: "an etcd cluster", remedy: remedy)]
    }

    private func memberProblems(of etcd: EtcdClusterSpec, at path: SpecPath) -> [SpecProblem] {
        let members = etcd.etcdMembers
        guard !members.isEmpty else { return [SpecProblem(path, "is empty", remedy: "list 1, 3 or 5 members")] }
        var problems: [SpecProblem] = []
        if !EtcdQuorum.sizes.contains(members.count) {
            problems.append(ControlPlaneCheck.badCount(of: etcd, at: path))
        }
        for (number, member) in members.enumerated() {
            let here = path.index(number)
            if !DNSName.isLabel(member.name) {
                problems.append(SpecProblem(here.key("name"), value: member.name, isNot: "a DNS label"))
            } else if members[..<number].contains(where: { $0.name == member.name }) {
                problems.append(SpecProblem(here.key("name"), "\"\(member.name)\" is used twice"))
            }
            if let size = member.volumeSize, !(1...16_384).contains(size) {
                problems.append(
                    SpecProblem(here.key("volumeSize"), mustBe: "between 1 and 16384 GiB", found: "\(size)")
                )
            }
            guard let other = members[..<number].first(where: { $0.instanceGroup == member.instanceGroup }) else {
                continue
            }
            problems.append(
                SpecProblem(
                    here.key("instanceGroup"),
                    "members \(other.name) and \(member.name) would share the machine of \(member.instanceGroup)",
                    remedy: "declare an InstanceGroup with role ControlPlane and size 1 for each member"
                )
            )
        }
        return problems
    }

    private func versionProblems(of etcd: EtcdClusterSpec, at path: SpecPath) -> [SpecProblem] {
        if let version = etcd.version, EtcdVersion(version)?.isSupported != true {
            return [
                SpecProblem(
                    path,
                    "etcd \(version) is not supported",
                    remedy: "use release 3.4 or later, such as \(VersionPolicy.recommendedEtcd)"
                )
            ]
        }
        guard let version = full.etcdClusters.first(where: { $0.name == etcd.name })?.version,
            let other = main?.version, other != version
        else { return [] }
        return [
            SpecProblem(
                path,
                "\(etcd.name) has etcd \(version), but main has \(other)",
                remedy: "use the same release for both, since they share one binary on each machine"
            )
        ]
    }
}
