// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
import Core
package import StateStore

/// What every ``Launcher`` makes machines from.
package struct MachineRenderer {
    let cluster: ResolvedCluster
    let repository: ClusterRepository
    let world: any World
    /// The keys for the machines' secrets; `nil` before they are created.
    let keyring: Keyring?
    let credentials: MachineCredentials
    private let lock: AssetLock
    /// The oldest generation that new machines may follow.
    package var generation: Int?
    /// The keys of the machines that may be launched, by name.
    package var keys: [String: MachineKey] = [:]

    package init(
        _ cluster: ResolvedCluster,
        _ lock: AssetLock,
        _ keyring: Keyring?,
        in repository: ClusterRepository,
        _ world: any World
    ) {
        self.cluster = cluster
        self.keyring = keyring
        self.repository = repository
        self.world = world
        credentials = MachineCredentials(environment: world.environment)
        self.lock = lock
    }

    /// The URL of the store, for the machines.
    var store: String { repository.store.url }
    var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }

    func group(_ name: String) -> InstanceGroup? { cluster.groups.first { $0.metadata.name == name } }

    /// The nodeup of a group's new machines.
    func nodeup(of group: String) -> AssetLock.Entry? {
        let architecture = self.group(group).flatMap { cluster.architectures(of: $0).first }
        return lock.entry(named: AssetInventory.agent, on: architecture ?? .amd64)
    }

    func requiredNodeup(of group: String) throws -> AssetLock.Entry {
        guard let nodeup = nodeup(of: group) else {
            throw Failure(.permanent, code: "asset-unknown", "the file repository has no nodeup", hint: "make release")
        }
        return nodeup
    }

    /// The script that starts nodeup on any machine of a group, and that holds no secret.
    func script(for group: String, keepsTrying: Bool = false, hasWarmPool: Bool = false) throws -> String {
        try UserData.script(
            store: store,
            clusterName: cluster.name,
            instanceGroup: group,
            trust: keyring?.trust ?? [],
            minimumGeneration: generation,
            nodeup: requiredNodeup(of: group),
            platform: cluster.rules.name,
            keepsTrying: keepsTrying,
            hasWarmPool: hasWarmPool,
            proxy: cluster.egressProxy,
            trustBundle: TrustBundle(of: cluster).text
        )
    }

    /// What a cloud's machines in a group cannot change once they are launched, other than their image and zone.
    func digest(of group: InstanceGroup) throws -> LaunchDigest {
        let spec = cluster.cluster.spec
        var parts = LaunchSettings(of: group, in: cluster).parts
        parts[.sshKey] = ["key": .string(spec.cloudSettings.text("sshKeyName") ?? cluster.sshCredential?.line ?? "")]
        parts[.nodeup] = ["sha256": .string(nodeup(of: group.metadata.name)?.sha256 ?? "")]
        parts[.readerKey] = ["id": .string(try keyring?.key(of: SecretReader(group.spec.role.role)).id ?? "")]
        return try LaunchAliases.applying(cluster.launchAliases[group.metadata.name], to: LaunchDigest(hashing: parts))
    }
}
