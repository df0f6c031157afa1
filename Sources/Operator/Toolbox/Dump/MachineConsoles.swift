// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import ClusterState
import Core

/// Gathers the consoles of machines that cannot be entered; nothing else tells of one that failed before it could report.
struct MachineConsoles: Sendable {
    let cloud: any MachineConsole
    let cluster: String

    func files(of machines: [String]) async -> DumpFiles {
        guard let first = machines.first else { return DumpFiles() }
        var all = DumpFiles()
        var isDenied = false
        // A missing permission is named once, however many machines there are.
        await all.gather("the console of \(first)") { files in
            do { try await add(first, to: &files) } catch let failure as Failure {
                isDenied = failure.isCloudDenial
                throw failure
            }
        }
        let others = Array(machines.dropFirst())
        if !isDenied {
            all.add(await DumpFiles.gathered(from: others) { await files(ofMachine: $0) })
        } else if !others.isEmpty {
            all.omissions.append("the consoles of the other machines, for the same reason")
        }

        return all
    }

    private func files(ofMachine machine: String) async -> DumpFiles {
        var files = DumpFiles()
        await files.gather("the console of \(machine)") { try await add(machine, to: &$0) }
        return files
    }

    private func add(_ machine: String, to files: inout DumpFiles) async throws {
        files.contents["machines/\(machine)/console.log"] = try await cloud.console(of: machine, of: cluster)
    }
}
