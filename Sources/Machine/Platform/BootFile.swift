// SPDX-License-Identifier: Apache-2.0
public import Core
public import NodeAPI

/// The contents of `boot.json`, which a machine completes with its identity to get its `BootConfig`.
public struct BootFile: Codable, Sendable, Equatable {
    var store: String
    package var clusterName: String
    package var instanceGroup: String
    var trust: [TrustedKey]
    var minimumGeneration: Int?
    /// The cloud that the machine asks for its identity; `nil` if it was enrolled, and has the next two fields.
    var platform: String?
    package var instance: String?
    package var address: String?
    /// Where and what the machine is, if it has joined with a ticket of its cloud.
    package var placement: MachinePlacement?
    /// Whether the machine may have been launched into a warm pool; `nil` means no.
    public var hasWarmPool: Bool?
    /// The proxy that the machine uses until it has read a generation; `nil` if there is none.
    public var egressProxy: EgressProxy?
    var trustBundle: String?

    /// Creates the file that all machines of a group share.
    public init(
        store: String,
        clusterName: String,
        instanceGroup: String,
        platform: String,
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
}
