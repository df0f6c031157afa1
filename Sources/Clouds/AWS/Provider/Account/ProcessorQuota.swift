// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import Clouds
import ClusterAPI
import Core

/// A limit on the vCPUs of the running instances of some families in one region.
///
/// - Source: "Amazon EC2 instance type quotas".
struct ProcessorQuota: Sendable {
    private static let standard: Set<Substring> = ["a", "c", "d", "h", "i", "im", "is", "m", "r", "t", "z"]
    static let all = [
        Self(title: "standard On-Demand", code: "L-1216C47A", families: standard, initial: 5),
        Self(title: "standard Spot", code: "L-34B43A08", families: standard, initial: 5, isSpot: true),
        Self(title: "G and VT On-Demand", code: "L-DB2E81BA", families: ["g", "gr", "vt"]),
        Self(title: "P On-Demand", code: "L-417A185B", families: ["p"]),
        Self(title: "X On-Demand", code: "L-7295265B", families: ["x"]),
    ]

    let title: String
    let code: String
    /// The letters with which the names of their types begin.
    let families: Set<Substring>
    /// What a new account has.
    var initial = 0
    var isSpot = false

    /// Adds to a survey what a new cluster would lack, with the extra machines of a rolling update.
    func check(_ cluster: ResolvedCluster, _ client: AWSClient, in survey: inout AccountSurvey) async throws {
        // What a group with mixed instances launches is not certain.
        let groups = (cluster.groups + cluster.bastions).filter {
            $0.spec.cloudSettings.part("mixedInstancesPolicy") == nil && $0.spec.minSize ?? 0 > 0
                && counts($0.spec.machineType ?? "", isSpot: $0.spec.cloudSettings.text("maxPrice") != nil)
        }
        guard !groups.isEmpty else { return }
        let running = try await runningTypes(client)
        let sizes = try await Self.processors(of: Set(running + groups.compactMap(\.spec.machineType)), client)
        func size(_ group: InstanceGroup) -> Int { sizes[group.spec.machineType ?? ""] ?? 0 }
        let used = running.reduce(0) { $0 + sizes[$1, default: 0] }
        let needed = groups.reduce(0) { $0 + size($1) * ($1.spec.minSize ?? 0) }
        let extra = groups.map { size($0) * cluster.surge(of: $0) }.max() ?? 0
        let wanted = used + needed + extra
        guard wanted > initial else { return }

        let need =
            "the cluster needs \(needed) vCPUs of \(title) instances"
            + (extra == 0 ? "" : ", and \(extra) more for a rolling update")
        let request = Quota.request(for: wanted, of: code, service: "ec2", in: client.region)
        let limit: Int?
        do {
            limit = try await Quota.value(code, of: "ec2", client)
        } catch let failure as Failure where failure.isCloudDenial {
            return survey.notes.append(
                "\(need); a new account has \(initial), and the caller may not read that quota; to raise it: \(request)"
            )
        }
        guard let limit, wanted > limit else { return }
        let stopsMachines = used + needed > limit
        let shrinking = Self.shrinking(groups, by: used + needed - limit, of: cluster, size: size)
        let choice =
            shrinking.isEmpty ? "declare fewer or smaller machines" : "shrink the workers as below, or have it raised"
        let escape = "; \(choice), or to go on anyway, export KOPSLITE_SKIP_AWS_CHECKS=1"
        survey.lacks.append(
            AccountSurvey.Lack(
                "\(need), but the quota in \(client.region) is \(limit), with \(used) in use"
                    + (stopsMachines ? escape : ""),
                commands: shrinking + [request],
                stopsMachines: stopsMachines
            )
        )
    }

    /// The commands that take some vCPUs from the largest groups of workers; none if no worker would be left.
    private static func shrinking(
        _ groups: [InstanceGroup],
        by excess: Int,
        of cluster: ResolvedCluster,
        size: (InstanceGroup) -> Int
    ) -> [String] {
        let workers = groups.filter { $0.spec.role == SpecRole(.node) && size($0) > 0 }
        var (counts, excess) = (workers.map { $0.spec.minSize ?? 0 }, excess)
        while excess > 0 {
            guard counts.reduce(0, +) > 1, let place = counts.lastIndex(of: counts.max() ?? 0) else { return [] }
            counts[place] -= 1
            excess -= size(workers[place])
        }
        return zip(workers, counts).filter { $0.spec.minSize != $1 }.map {
            "kopslite set ig \($0.metadata.name) --name \(cluster.name) spec.minSize=\($1)"
        }
    }

    private func counts(_ type: String, isSpot: Bool) -> Bool {
        isSpot == self.isSpot && families.contains(type.prefix(while: \.isLetter))
    }

    /// The type of each instance that counts.
    private func runningTypes(_ client: AWSClient) async throws -> [String] {
        let filters = JSONValue.ec2Filters(["instance-state-name": ["pending", "running"]])
        return try await client.list("reservationSet", .ec2, "DescribeInstances", filters)
            .flatMap { $0.list("instancesSet") }
            .filter { $0["placement", "tenancy"] != "host" }
            .filter { counts($0["instanceType"], isSpot: $0["instanceLifecycle"] == "spot") }
            .map { $0["instanceType"] }
    }

    private static func processors(of types: Set<String>, _ client: AWSClient) async throws -> [String: Int] {
        let filters = JSONValue.ec2Filters(["instance-type": types.sorted()])
        return try await client.list("instanceTypeSet", .ec2, "DescribeInstanceTypes", filters)
            .reduce(into: [:]) { $0[$1["instanceType"]] = Int($1["vCpuInfo", "defaultVCpus"]) }
    }
}
