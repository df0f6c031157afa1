// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
public import ClusterAPI
public import NodeOS
public import SystemPackage

extension BootConfig {
    /// Reads this machine's boot configuration.
    ///
    /// `otherwise` is a hint for machines that belong to no cluster.
    ///
    /// - Throws: ``Failure`` `no-boot-config` on a machine without a cluster, or `boot-config-damaged`; both are
    ///   permanent.
    public init(from file: FilePath, on node: any NodeReader, otherwise: String? = nil) async throws {
        guard try await node.status(of: file) != nil else {
            throw Failure(
                .permanent,
                code: "no-boot-config",
                "\(file) does not exist, so this machine does not know its cluster",
                hint: "user-data creates it" + (otherwise.map { "; \($0)" } ?? "")
            )
        }
        do {
            self = try JSONDecoder().decode(BootConfig.self, from: Data(try await node.read(file)))
        } catch {
            throw Failure(.permanent, code: "boot-config-damaged", "\(file) cannot be read", cause: error)
        }
    }
}
