// SPDX-License-Identifier: Apache-2.0
public import ClusterAPI
import Core
import FoundationEssentials
public import NodeOS
public import SystemPackage

extension BootConfig {
    /// Reads this machine's boot configuration, and asks its platform for its name and address.
    ///
    /// `otherwise` is a hint for machines that belong to no cluster.
    ///
    /// - Throws: ``Failure`` `no-boot-config` on a machine without a cluster, `boot-config-damaged` or
    ///   `no-instance-metadata`; all are permanent.
    public init(from file: FilePath, on node: any NodeReader, otherwise: String? = nil) async throws {
        guard try await node.status(of: file) != nil else {
            throw Failure(
                .permanent,
                code: "no-boot-config",
                "\(file) does not exist, so this machine does not know its cluster",
                hint: "user-data creates it, or `nodeup join`" + (otherwise.map { "; \($0)" } ?? "")
            )
        }
        try StoredFormat.check((try? await node.read(file)) ?? [], of: file)
        let boot: BootFile
        do {
            boot = try JSONDecoder().decode(BootFile.self, from: Data(try await node.read(file)))
        } catch {
            throw Failure(.permanent, code: "boot-config-damaged", "\(file) cannot be read", cause: error)
        }
        let identity = try await boot.machinePlatform(on: node).identity()
        self.init(
            store: boot.store,
            clusterName: boot.clusterName,
            instanceGroup: boot.instanceGroup,
            instance: identity.name,
            address: identity.address,
            trust: boot.trust
        )
        minimumGeneration = boot.minimumGeneration
        awsRegion = identity.awsRegion
        hasWarmPool = boot.hasWarmPool
        egressProxy = boot.egressProxy
    }
}
