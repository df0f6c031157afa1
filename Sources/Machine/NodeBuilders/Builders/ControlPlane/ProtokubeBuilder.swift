// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import SystemPackage

struct ProtokubeBuilder: NodeBuilder {
    static let service = "protokube.service"

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard context.isControlPlane else { return [] }
        let program = Declare.install(
            try context.asset("protokube"),
            to: NodePaths.binaries.appending("protokube")
        )
        return [
            program,
            Declare.service(
                Self.service,
                definition: Self.unit,
                dropIns: context.network.apiAddress == nil ? [:] : ["address.conf": Self.addressDropIn],
                after: EtcdBuilder.needed(context) + [
                    .certificate(AdminBuilder.agentPair), .file(NodePaths.adminKubeconfig), .file(NodePaths.authority),
                    .directory(NodePaths.manifests), .directory(NodePaths.deferredManifests), .hosts,
                    .package("e2fsprogs"),
                ],
                restartOn: StartupFiles(by: .protokube, among: [program]).ids
            ),
        ]
    }

    /// The permissions for moving an address: adding it to an interface, and announcing it to the neighbours with a raw
    /// frame.
    private static let addressDropIn = UnitText.render([
        (
            "Service",
            ["CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW", "RestrictAddressFamilies=AF_PACKET"]
        )
    ])

    /// The unit as shipped in `systemd/protokube.service`.
    static let unit = String(decoding: PackageResources.protokube_service, as: UTF8.self)
}
