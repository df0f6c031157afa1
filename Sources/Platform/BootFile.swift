// SPDX-License-Identifier: Apache-2.0
public import ClusterAPI
public import Core
import NodeOS

/// The contents of `boot.json`, which a machine completes with its identity to get its `BootConfig`.
public struct BootFile: Codable, Sendable, Equatable {
    /// Whom a machine asks for its identity.
    public enum PlatformName: String, Codable, Sendable {
        case local
        case metal
        case aws
    }

    var store: String
    var clusterName: String
    var instanceGroup: String
    var trust: [TrustedKey]
    var minimumGeneration: Int?
    /// `nil` means metal, which reads the next two fields.
    var platform: PlatformName?
    var instance: String?
    var address: String?
    /// Whether the machine may have been launched into a warm pool; `nil` means no.
    public var hasWarmPool: Bool?
    /// The proxy that the machine uses until it has read a generation; `nil` if there is none.
    public var egressProxy: EgressProxy?

    /// Creates the file that all machines of a group share.
    public init(
        store: String,
        clusterName: String,
        instanceGroup: String,
        platform: PlatformName,
        trust: [TrustedKey],
        minimumGeneration: Int? = nil
    ) {
        self.store = store
        self.clusterName = clusterName
        self.instanceGroup = instanceGroup
        self.platform = platform
        self.trust = trust
        self.minimumGeneration = minimumGeneration
    }

    func machinePlatform(on node: any NodeReader) -> any MachinePlatform {
        switch platform ?? .metal {
        case .local: LocalPlatform(node: node)
        case .aws: AWSPlatform()
        case .metal: MetalPlatform(boot: self)
        }
    }
}
