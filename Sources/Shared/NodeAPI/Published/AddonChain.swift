// SPDX-License-Identifier: Apache-2.0
package import Core

/// A chain of iptables that an add-on's agent writes when it starts, and without which pods lose traffic.
package struct AddonChain: Codable, Sendable, Equatable {
    package let name: String
    /// The table, and its built-in chain that jumps to this one.
    package let table, hook: String
    /// The namespace of the agent's pod, and the name of its container.
    package let namespace, container: String

    /// Reads one of the `chains` in an entry of the catalogue; `nil` if a member is missing.
    package init?(document: JSONValue) {
        guard let name = document["name"]?.string, let table = document["table"]?.string,
            let hook = document["hook"]?.string, let namespace = document["namespace"]?.string,
            let container = document["container"]?.string
        else { return nil }
        self.name = name
        self.table = table
        self.hook = hook
        self.namespace = namespace
        self.container = container
    }
}
