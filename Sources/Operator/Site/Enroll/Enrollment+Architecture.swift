// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import StateStore
import Update

extension Enrollment {
    func machineArchitecture() async throws -> Architecture {
        // A login script may print something first.
        let name = try await run(["uname", "-m"]).split(separator: "\n").last ?? "x86_64"
        let remedy = "enroll a machine with a 64-bit system for amd64 or arm64"
        guard let architecture = Architecture(named: name) else {
            throw CommandFailure("--host: \(login.address) is \(name); nothing has been changed", remedy: remedy)
        }
        // Raspberry Pi OS runs its 32-bit programs on a 64-bit kernel.
        guard try await run(["getconf", "LONG_BIT"]).split(separator: "\n").last != "32" else {
            throw CommandFailure(
                "--host: \(login.address) runs a 32-bit system on \(name); nothing has been changed",
                remedy: remedy
            )
        }
        return architecture
    }

    /// A generation with the group's files for an architecture; if they are missing, they alone are published.
    func generation(for architecture: Architecture, progress: (String) -> Void) async throws -> Generation {
        try await withoutActuallyEscaping(progress) { progress in
            let lease = try ClusterLease(of: cluster.name, in: repository, world, note: progress)
            return try await lease.replanning { try await generation(for: architecture, under: lease, progress) }
        }
    }

    private func generation(
        for architecture: Architecture,
        under lease: ClusterLease,
        _ progress: (String) -> Void
    ) async throws -> Generation {
        let (current, name) = (try await generation(), group.metadata.name)
        let published = try await NodeConfig("nodes/\(name).json", in: current).publishedArchitectures
        guard !published.contains(architecture) else { return current }
        guard group.statedArchitectures?.contains(architecture) != false else {
            throw CommandFailure(
                "InstanceGroup \(name): \(InstanceGroup.architecturesPath): lacks \(architecture), which \(login.address) is",
                remedy: "add it, or choose another group"
            )
        }
        try await requirePlace()
        var declared = try await repository.resolved(cluster.name)
        guard try await planner(for: declared).plan().isEmpty else {
            throw CommandFailure(
                "\(login.address) needs files for \(architecture), which would be published together with other changes",
                remedy: "first review and apply those with kopslite update cluster \(cluster.name)"
            )
        }
        declared.foundArchitectures[name] =
            cluster.machines(of: group).isEmpty ? [architecture] : Architecture.allCases
        let plan = try await plan(for: declared)
        for warning in plan.lock.imageWarnings { progress("warning: \(warning)") }
        let number = try await UpdateApplier(of: plan) { _ in }.apply(under: lease).generation
        progress("published generation \(number), which has the files of \(name) for \(architecture)")
        return try await generation()
    }

    private func planner(for declared: ResolvedCluster) throws -> UpdatePlanner {
        let request = UpdateRequest(repository: repository, cluster: declared)
        return try UpdatePlanner(request.with { ($0.leavesMachines, $0.keepsDefaults) = (true, true) }, in: world)
    }

    /// The command that accepts doubtful digests only sees the new files once the group's spec asks for them.
    private func plan(for declared: ResolvedCluster) async throws -> UpdatePlan {
        do {
            return try await planner(for: declared).plan()
        } catch let failure as CommandFailure where !failure.details.isEmpty {
            let annotation = "\(InstanceGroup.architecturesAnnotation): amd64,arm64"
            let first = "first give the instance group \(group.metadata.name) the annotation \(annotation)"
            throw CommandFailure(reasons: failure.reasons, details: [first] + failure.details)
        }
    }
}
