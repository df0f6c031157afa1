// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterOperations
import ClusterState
import Core
import StateStore

/// The cluster that `init` has made of this machine, which commands use if they are given no other.
enum OwnCluster {
    /// Its name; `nil` if the machine is no node, follows another store, or the user is not root.
    static func name(in context: CommandContext) -> String? { boot(in: context)?["clusterName"]?.string }

    /// The store for a command that is given none.
    static func store(in context: CommandContext) -> String? { boot(in: context)?["store"]?.string }

    /// The name of this machine's node.
    static func machine(in context: CommandContext) -> String? { boot(in: context)?["instance"]?.string }

    private static func boot(in context: CommandContext) -> JSONValue? {
        guard let bytes = try? context.readFile(BootConfig.path), let boot = try? JSONValue(parsing: bytes) else {
            return nil
        }
        if boot["store"]?.string == LocalStore.url { return boot }
        let note = try? context.readFile("\(LocalStore.directory)/\(boot["clusterName"]?.string ?? "")")
        return note.flatMap(MoveNote.init(decoding:)) == nil ? .none : .some(boot)
    }

    /// The name for a command that is given neither a cluster nor a store; a cluster is only made or deleted by its name.
    static func impliedName(in context: CommandContext) -> String? {
        guard context.world.environment["KOPS_STATE_STORE"] == nil,
            !context.arguments.contains(where: { $0.hasPrefix("--state") || $0.hasPrefix("--config") }),
            let name = name(in: context), let path = try? Invocation(context.arguments, in: context.dialect).path,
            !["create", "delete", "adopt"].contains(where: { path == [$0, "cluster"] })
        else { return nil }
        return name
    }
}
