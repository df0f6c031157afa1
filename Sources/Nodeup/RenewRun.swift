// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeBuilders
import NodeOS
import NodeTasks

/// Renews this machine's certificates if they are due, and changes nothing else.
///
/// It keeps neither a journal nor an ownership record: it creates only what the last apply declared, the next check
/// finds a pair that was only half written, and `nodeup status` keeps showing that apply.
struct RenewRun {
    let node: any NodeWriter

    /// Converges the certificates of the sealed inputs; needs neither the store nor a network.
    ///
    /// - Throws: ``Failure`` `nothing-sealed` or `no-boot-config` if the machine has no sealed inputs, and whatever
    ///   `NodeGraph.tasks(for:)` throws.
    func converge() async throws -> ConvergeReport {
        let inputs = try await SealedInputs.required(on: node, by: "renew", for: "there is no certificate to renew")
        let graph = try NodeTaskGraph(try NodeGraph.certificates(for: inputs))
        return await graph.converge(on: node, reader: node, observer: WaitPrinter())
    }
}
