// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
package import NodeProtocols
package import SystemPackage

extension BootConfig {
    /// Reads this machine's boot configuration, and asks its platform for its name and address.
    ///
    /// `otherwise` is a hint for machines that belong to no cluster.
    ///
    /// - Throws: ``Failure`` `no-boot-config` on a machine without a cluster, `boot-config-damaged` or
    ///   `no-instance-metadata`; all are permanent.
    package init(
        from file: FilePath,
        on node: any NodeReader,
        otherwise: String?,
        asking platform: (String?) -> (any MachinePlatform)?
    ) async throws {
        guard let bytes = try await node.readIfPresent(file) else {
            throw Failure(
                .permanent,
                code: "no-boot-config",
                "\(file) does not exist, so this machine does not know its cluster",
                hint: "user-data creates it, or `nodeup join`" + (otherwise.map { "; \($0)" } ?? "")
            )
        }
        try StoredFormat.check(bytes, of: file)
        let boot: BootFile
        do {
            boot = try JSONDecoder().decode(BootFile.self, from: Data(bytes))
        } catch {
            throw Failure(.permanent, code: "boot-config-damaged", "\(file) cannot be read", cause: error)
        }
        guard let identity = try await platform(boot.platform)?.identity(of: boot, on: node) else {
            throw Failure(
                .permanent,
                code: "boot-config-damaged",
                "\(file) names the unknown cloud \(boot.platform ?? "")",
                hint: "install the release that wrote it"
            )
        }
        self.init(
            store: boot.store,
            clusterName: boot.clusterName,
            instanceGroup: boot.instanceGroup,
            instance: identity.name,
            address: identity.address,
            trust: boot.trust
        )
        minimumGeneration = boot.minimumGeneration
        (self.platform, placement) = (boot.platform, identity.placement)
        hasWarmPool = boot.hasWarmPool
        (egressProxy, trustBundle) = (boot.egressProxy, boot.trustBundle)
    }
}
