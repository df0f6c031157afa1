// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import StateStore

/// The cluster that `init` has made of this machine, which commands use if they are given no other.
package struct OwnCluster {
    package let name: String
    package let store: String
    /// The name of this machine's node.
    let machine: String?

    /// `nil` if the machine is no node, follows another store, or the user is not root.
    package init?(reading file: (String) throws -> [UInt8]) {
        guard let bytes = try? file(BootConfig.path), let boot = try? JSONValue(parsing: bytes),
            let name = boot["clusterName"]?.string, let store = boot["store"]?.string
        else { return nil }
        if store != LocalStore.url {
            let note = try? file("\(LocalStore.directory)/\(name)")
            guard note.flatMap(MoveNote.init(decoding:)) != nil else { return nil }
        }
        self.name = name
        self.store = store
        machine = boot["instance"]?.string
    }
}
