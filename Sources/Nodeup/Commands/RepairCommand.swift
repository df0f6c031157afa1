// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import Platform
import StateStore
import SystemPackage

/// `repair` does for `nodeup monitor` what its sandbox forbids.
struct RepairCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "repair",
        abstract: "Restore what nodeup monitor has found lost, and report its verdict.",
        discussion: "nodeup-repair.service runs this. To repair a machine by hand, use nodeup apply.",
        shouldDisplay: false
    )

    func run() async throws {
        try Nodeup.requireRoot()
        let node = LiveNode()
        let inputs = try await SealedInputs.required(on: node, by: "repair", for: "there is nothing to repair")
        let lock = try RunLock.acquire(below: "/")
        defer { lock.release() }
        guard let request = try await RepairRequest.take(on: node), var status = await StatusReporter.newest(on: node),
            status.started == request.run
        else { return }

        if let boot = request.reboot {
            return try await PendingReboot.end(boot: boot, on: node, runner: SubprocessRunner())
        }
        if !request.repairs.isEmpty {
            var check = HealthCheck(ProbeContext(required: try NodeRequirements(inputs), node: node), scope: .machine)
            await HealthCheck.repair(
                await check.look().symptoms.filter { request.repairs.contains($0.subject) },
                on: node
            )
        }
        guard let report = request.report else { return }
        status.note(report)
        status.updated = Date()
        _ = await StatusReporter.note(status, on: node)
        let key = try ClusterLayout(clusterName: inputs.boot.clusterName).status(of: "nodeup", on: inputs.boot.instance)
        let store = AuthenticatedStore(try inputs.boot.writableStore(), keys: MachineKeyFile(on: node))
        try await store.write(status.encoded(), to: key, when: .always)
    }
}
