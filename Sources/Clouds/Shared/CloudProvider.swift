// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
package import Core
package import ObjectStores
package import StateStore
package import SystemPackage

/// All that the CLI knows of one cloud: its rules, and how to open it.
package protocol CloudProvider: CloudRules {
    /// The cloud, without a request yet.
    func cloud(in context: CloudContext) -> any Cloud

    /// Its own options of `create cluster`.
    var options: [ProviderOption] { get }

    /// A Python program with which user-data reads nodeup from the state store; `nil` if the cloud delivers it.
    ///
    /// Its arguments are the store's URL, nodeup's folder, its size, and then these.
    func nodeupReader(for cluster: Cluster) -> (program: [UInt8], arguments: [String])?

    /// How a pod finds out whether the metadata service gives it anything; `nil` if the cloud has no such service.
    var metadataProbe: MetadataProbe? { get }

    /// The secret for a cluster's keyring, without a request yet; `nil` unless the store is a bucket of this cloud.
    func keyringVault(of cluster: String, beside store: any StateStore, _ requests: StoreContext) -> (any CloudVault)?

    /// Why a cluster's machines might be able to read that secret; `nil` if they cannot.
    func keyringExposure(in spec: ClusterSpec, _ groups: [InstanceGroup]) -> String?

    /// What an operator needs for the clusters of a store, and for what one of them names; `nil` unless that is a bucket of this cloud.
    func operatorAccess(to store: String, for cluster: Cluster?) throws -> OperatorAccess?
}

extension CloudProvider {
    package var options: [ProviderOption] { [] }
    package func nodeupReader(for cluster: Cluster) -> (program: [UInt8], arguments: [String])? { nil }
    package var metadataProbe: MetadataProbe? { facts.metadataAnswersPods ? .filtered : nil }
    package func keyringExposure(in spec: ClusterSpec, _ groups: [InstanceGroup]) -> String? { nil }
    package func operatorAccess(to store: String, for cluster: Cluster?) throws -> OperatorAccess? { nil }

    package func keyringVault(
        of cluster: String,
        beside store: any StateStore,
        _ requests: StoreContext
    ) -> (any CloudVault)? { nil }
}

/// An option of `create cluster` that stands for a field of the spec.
package struct ProviderOption: Sendable {
    /// Without dashes in front.
    package let name: String
    package let field: String
    /// The variable that has its default.
    package let variable: String?
    /// Whether it means `true` without a value.
    package let isFlag: Bool

    package init(_ name: String, field: String, variable: String? = nil, isFlag: Bool = false) {
        (self.name, self.field, self.variable, self.isFlag) = (name, field, variable, isFlag)
    }
}

/// A cloud on this host, which needs no state store and no network.
package protocol EmbeddedProvider: CloudProvider {
    /// The cloud, with a directory for downloads.
    func cloud(caching cache: FilePath) -> any Cloud
}

extension EmbeddedProvider {
    package func cloud(in context: CloudContext) -> any Cloud { cloud(caching: context.cache) }
}

/// Where in a cloud a cluster is to be looked for.
package struct CloudPlace: Sendable {
    package let region: String
    /// Those of the cluster's spec, such as its `project`.
    package let settings: CloudSettings
    /// The zone of its names; `nil` if it has none, or that is not known.
    package var dnsZone: String?
    /// The existing network that it is in; `nil` if it has its own, or that is not known.
    package var networkID: String?
    /// The `backupStore` of each etcd cluster that has one.
    package var backupStores: [String: String] = [:]

    package init(region: String, settings: CloudSettings) { (self.region, self.settings) = (region, settings) }

    /// Returns `nil` if the spec names no region.
    package init?(of spec: ClusterSpec, by rules: any CloudRules) {
        guard let region = rules.region(of: spec) else { return nil }
        self.init(region: region, settings: spec.cloudSettings)
        dnsZone = spec.dnsZone
        networkID = spec.networkID
        for etcd in spec.etcdClusters { backupStores[etcd.name] = etcd.backups?.backupStore }
    }
}

/// What a cloud is opened with.
package struct CloudContext: Sendable {
    /// The network, the environment and the clock.
    package let requests: StoreContext
    /// The state store whose clusters these are.
    package let store: any StateStore
    package let shell: any RemoteShell
    /// The directory for downloads.
    package let cache: FilePath
    /// A cluster's spec, given its name.
    package let spec: @Sendable (String) async throws -> ClusterSpec
    /// Those of a cluster's declared documents that can be read, given its name.
    package let declared: @Sendable (String) async throws -> [JSONValue]
    /// `nil` to go by each cluster's spec.
    package var place: CloudPlace?
    /// Who creates the resources.
    package var target = CloudTarget.direct
    /// Whether a plan of the direct target is checked against the caller's permissions and the account's quotas.
    package var checksAccount = false
    /// Whether plans are only shown, so that this check notes what it would refuse.
    package var isPreview = false
    /// `nil` unless the objects that kops has made for the cluster count as its own.
    package var takeover: CloudTakeover?

    package init(
        requests: StoreContext,
        store: any StateStore,
        shell: any RemoteShell,
        cache: FilePath,
        spec: @escaping @Sendable (String) async throws -> ClusterSpec,
        declared: @escaping @Sendable (String) async throws -> [JSONValue]
    ) {
        (self.requests, self.store, self.shell, self.cache) = (requests, store, shell, cache)
        (self.spec, self.declared) = (spec, declared)
    }

    /// A cluster's spec; `nil` if it is missing or damaged, since such a cluster can still be deleted.
    package func specUnlessLost(of cluster: String) async throws -> ClusterSpec? {
        do { return try await unlessDamaged { try await spec(cluster) } } catch {
            if try await store.read(ClusterLayout(clusterName: cluster).cluster())?.isRejected == false { throw error }
            return nil
        }
    }

    /// The settings of a cluster; none if its spec is lost.
    package func settings(of cluster: String) async throws -> CloudSettings {
        if let place { return place.settings }
        return try await specUnlessLost(of: cluster)?.cloudSettings ?? CloudSettings()
    }

    /// Where a cluster is.
    package func place(of cluster: String, by rules: any CloudRules) async throws -> CloudPlace {
        if let place { return place }
        guard let place = CloudPlace(of: try await spec(cluster), by: rules) else {
            throw Failure(
                .permanent,
                code: "cloud-mismatch",
                "spec.subnets of \(cluster) names no zone of \(rules.title)",
                hint: "correct the spec"
            )
        }
        return place
    }
}
