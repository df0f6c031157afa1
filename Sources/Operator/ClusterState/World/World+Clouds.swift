// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import Core
import ObjectStores
import StateStore

extension World {
    /// The cloud with the given name, for the clusters of a repository.
    package func cloud(named name: String, for repository: ClusterRepository) throws -> any Cloud {
        try cloud(named: name, among: repository.providers, in: context(for: repository))
    }

    /// The same cloud; throws if it cannot delete single machines.
    package func cloud(named name: String, deletingFor repository: ClusterRepository) throws -> any MachineDeleting {
        guard let cloud = try cloud(named: name, for: repository) as? any MachineDeleting else {
            throw CommandFailure("the cloud \(name) cannot control single machines")
        }
        return cloud
    }

    /// A cloud in which clusters are looked for in one place, whatever the store says; `nil` goes by the store.
    package func cloud(named name: String, at place: CloudPlace?, for repository: ClusterRepository) throws -> any Cloud
    {
        var context = context(for: repository)
        context.place = place
        return try cloud(named: name, among: repository.providers, in: context)
    }

    /// The network with an ID, or else that of some subnets; `nil` if neither is given, or the cloud cannot tell.
    package func existingNetwork(
        _ id: String?,
        subnets: [String],
        of clusterName: String,
        in rules: any CloudRules,
        at place: CloudPlace,
        for repository: ClusterRepository
    ) async throws -> FoundNetwork? {
        guard id != nil || !subnets.isEmpty else { return nil }
        let finder = try cloud(named: rules.name, at: place, for: repository) as? any NetworkFinding
        return try await finder?.network(id, subnets: subnets, for: clusterName)
    }

    /// The ranges that a new network must avoid; none if the account cannot be asked, since the first plan checks them again.
    package func networksOfAccount(in rules: any CloudRules, for repository: ClusterRepository) async -> [IPv4CIDR] {
        let cloud = try? cloud(named: rules.name, for: repository) as? any NetworkListing
        return await forHint { try await cloud?.networks() } ?? []
    }

    package func cloud(named name: String, among providers: ProviderList, in context: CloudContext) throws -> any Cloud
    {
        try providers.others.first { $0.name == name }?.cloud(in: context) ?? cloud(named: name)
    }

    var requests: StoreContext {
        var requests = StoreContext(http: http, environment: environment, now: { self.now }, clock: clock)
        requests.allowsPlainHTTP = environment["KOPSLITE_ALLOW_HTTP"] == "1"
        return requests
    }

    package func context(for repository: ClusterRepository) -> CloudContext {
        CloudContext(
            requests: requests,
            store: repository.store,
            shell: shell,
            cache: cacheDirectory,
            spec: { try await repository.existing($0).spec },
            // A cluster whose specs are lost or damaged can be deleted too.
            declared: { try await repository.declared($0).values.compactMap { try? JSONValue(parsing: $0.bytes) } }
        )
    }
}
