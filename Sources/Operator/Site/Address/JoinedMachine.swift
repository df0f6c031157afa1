// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core

/// Who a machine is by its own boot configuration.
package struct JoinedMachine: Equatable {
    package let cluster: String
    package let store: String
    package let name: String
    package let address: String
    /// Tells two machines apart that were started from copies of one disk.
    let bootID: String

    /// Returns `nil` if it has joined no cluster, or a cloud tells it its name and its address.
    package init?(behind shell: RootShell) async throws {
        let read = #"[ ! -e "$0" ] || cat /proc/sys/kernel/random/boot_id "$0""#
        let lines = try await shell.run(["sh", "-c", read, BootConfig.path]).split(separator: "\n", maxSplits: 1)
        guard lines.count == 2 else { return nil }
        let boot: JSONValue
        do { boot = try JSONValue(parsing: Array(lines[1].utf8)) } catch {
            throw CommandFailure(
                "the machine's \(BootConfig.path) cannot be parsed",
                remedy: "mend that file, or run nodeup reset there"
            )
        }
        guard let cluster = boot["clusterName"]?.string, let store = boot["store"]?.string,
            let name = boot["instance"]?.string, let address = boot["address"]?.string
        else { return nil }
        (self.cluster, self.store, self.name, self.address) = (cluster, store, name, address)
        bootID = String(lines[0])
    }
}
