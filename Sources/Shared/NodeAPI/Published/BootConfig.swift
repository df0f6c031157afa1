// SPDX-License-Identifier: Apache-2.0
public import Core

/// What a machine knows before it reads the store; user-data writes it to `/etc/kopslite/boot.json`.
///
/// - Note: It contains no secrets, since user-data stays readable after boot on every cloud.
public struct BootConfig: Codable, Sendable, Equatable {
    /// The state store's URL, such as `file:///srv/kopslite`.
    public var store: String
    /// The cluster's DNS name.
    public var clusterName: String
    /// The name of the instance group the machine belongs to.
    public var instanceGroup: String
    /// The machine's name, which is also its host name, its node name and its prefix below `status/`.
    public var instance: String
    /// The address at which other machines reach it.
    public var address: String
    /// The keys trusted to sign the first head; each generation names those for the next.
    public var trust: [TrustedKey]
    /// The generation that was current when the machine was launched; it follows no older one.
    public var minimumGeneration: Int?
    /// The name of the cloud that has launched the machine; `nil` if it was enrolled.
    public var platform: String?
    /// Where and what the machine is; `nil` if the cloud does not say.
    public var placement: MachinePlacement?
    /// Whether the machine may have been launched into a warm pool; `nil` means no.
    public var hasWarmPool: Bool?
    /// The proxy that the machine uses until it has read a generation; `nil` if there is none.
    public var egressProxy: EgressProxy?
    /// The further certificates that an enrolled machine trusts until then, in PEM; `nil` if there are none.
    package var trustBundle: String?

    /// Where user-data writes the file.
    public static let path = "/etc/kopslite/boot.json"
    /// Where a machine finds credentials for the store, if its cloud provides none.
    public static let credentialsPath = "/etc/kopslite/credentials"

    /// Creates a boot configuration from its parts.
    public init(
        store: String,
        clusterName: String,
        instanceGroup: String,
        instance: String,
        address: String,
        trust: [TrustedKey] = []
    ) {
        self.store = store
        self.clusterName = clusterName
        self.instanceGroup = instanceGroup
        self.instance = instance
        self.address = address
        self.trust = trust
    }

    /// The keys trusted to sign the next head: those of the last generation, which cannot revoke the recovery key.
    public func trust(after named: [TrustedKey]?) -> [TrustedKey] {
        named.map { named in trust.filter { $0.isRecovery == true && !named.contains($0) } + named } ?? trust
    }
}
