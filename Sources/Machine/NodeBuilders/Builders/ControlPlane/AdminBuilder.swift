// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import PKI
import SystemPackage

/// The administrator's credentials on a control-plane machine, for protokube and root's kubectl.
struct AdminBuilder: NodeBuilder {
    static let pair = CertificatePaths(in: NodePaths.adminPKI, "root")
    /// The agents are a user of their own, so that the audit log can leave out their reads and keep those of people.
    static let agentPair = CertificatePaths(in: NodePaths.adminPKI, "admin")

    static func agent(on instance: String) -> String { "kopslite-agent:\(instance)" }

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard context.isControlPlane else { return [] }
        func certificate(_ pair: CertificatePaths, of user: String) throws -> any NodeTask {
            let profile = CertificateProfile(commonName: user, organizations: ["system:masters"], usages: [.client])
            return Declare.certificate(pair, profile, signedBy: try context.keyset(KeysetName.kubernetes))
        }
        let link = Declare.symlink(NodePaths.rootKubeconfig, to: NodePaths.adminKubeconfig.string)
        return [
            Declare.directory(NodePaths.adminPKI, mode: 0o700),
            try certificate(Self.agentPair, of: Self.agent(on: context.boot.instance)),
            try certificate(Self.pair, of: "kubernetes-admin:\(context.boot.instance)"),
            try Declare.kubeconfig(
                NodePaths.adminKubeconfig,
                server: context.ownAPIURL,
                authority: NodePaths.authority,
                credential: Self.pair.credential
            ),
            Declare.install(try context.asset("kubectl"), to: NodePaths.binaries.appending("kubectl")),
        ] + (context.facts.hasOwnKubeconfig == true ? [] : [link])
    }
}
