// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage

/// The proxy through which nodeup reaches the store and its downloads.
enum MachineProxy {
    private struct Boot: Decodable {
        var egressProxy: EgressProxy?
    }

    /// That of the generation which the machine follows, or before the first one that of its boot configuration.
    ///
    /// If the former cannot be read, the process keeps its proxy, or takes the latter, so that it can still report that.
    static func read(on node: any NodeReader, boot: FilePath = FilePath(BootConfig.path)) async -> EgressProxy? {
        do {
            if let sealed = try await SealedInputs.read(from: node) { return sealed.config.egressProxy }
        } catch {
            // Lists of tasks need neither root nor a proxy.
            if (error as? Failure)?.code != "permission-denied" { Console.warn(error) }
            if let present = EgressProxy.current { return present }
        }
        do { return (try await node.note(at: boot) as Boot?)?.egressProxy } catch { return EgressProxy.current }
    }

    /// Changes to another proxy, but only if the store can be read through it: otherwise no correction would arrive.
    ///
    /// - Returns: Why the old one stays; `nil` if the new one is in use.
    static func change(
        from old: EgressProxy?,
        to new: EgressProxy?,
        use: (EgressProxy?) -> Void,
        readStore: () async throws -> Void
    ) async -> Failure? {
        guard new != old else { return nil }
        use(new)
        do {
            try await readStore()
            return nil
        } catch {
            use(old)
            let way = new.map { "through the proxy \($0.url)" } ?? "without a proxy"
            return Failure(
                .transient,
                code: "proxy-unusable",
                "this machine keeps its settings, because it cannot read the state store \(way)",
                hint: "correct spec.egressProxy and update the cluster, or let the proxy admit this machine",
                cause: error
            )
        }
    }
}

extension InputsRun {
    /// Changes this process to the authorities and the proxy of some inputs, and returns why the present ones stay.
    func route(as inputs: NodeInputs) async throws -> Failure? {
        let head = try ClusterLayout(clusterName: inputs.boot.clusterName).head()
        let readStore = { _ = try await store.read(head) }
        if let refusal = try await MachineTrust(node: node).change(to: inputs.config.trustBundle, readStore: readStore)
        {
            return refusal
        }
        return await MachineProxy.change(
            from: EgressProxy.current,
            to: inputs.config.egressProxy,
            use: { EgressProxy.current = $0 },
            readStore: readStore
        )
    }
}
