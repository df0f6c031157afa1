// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import Platform
import StateStore
import SystemPackage

/// `drift` compares the machine with what it was last told to be, and reports to the store.
struct DriftCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drift",
        abstract: "Report how this machine has drifted from its declaration.",
        discussion: """
            Compares this machine with the sealed inputs of the last apply without changing it, and writes the \
            differences to the cluster's state store. Reports nothing while another nodeup is changing the machine.
            """
    )

    func run() async throws {
        let run = DriftRun(node: LiveNode(), lock: { try RunLock.look(below: "/") }, now: { Date() })
        switch try await run.compare() {
        case .disturbed(let lock):
            Console.print(
                "another nodeup\(lock.owner) \(lock.isHeld ? "is changing" : "has just changed") this machine: no report"
            )
        case .compared(let plan, let report, let inputs):
            Console.print(plan.text + "drift \(report.digest)")
            await DriftNote.write(report, on: LiveNode())
            let store = AuthenticatedStore(try inputs.boot.writableStore(), keys: MachineKeyFile(on: run.node))
            try await DriftRun.publish(report, of: inputs.boot.clusterName, to: store)
            if !report.isAsDeclared { throw ExitCode(2) }
        }
    }
}
