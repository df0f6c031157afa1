// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI

extension AWSSnapshot {
    /// Costs no call unless the cluster publishes its keys, or has until now.
    static func issuers(
        of secrets: [KeySecret],
        and kops: DiscoveryLocation?,
        in account: AWSAccount
    ) async throws -> [Target.Object] {
        var locations = secrets.flatMap(\.discoveryLocations)
        if let kops, !locations.contains(kops) { locations.append(kops) }
        var objects: [Target.Object] = try await DiscoveryStore.all(of: secrets, in: account) as [Target.Object]
        let providers = try await OIDCProvider.all(at: locations, in: account)
        objects += providers as [Target.Object]
        objects += try await IAMRole.all(trusting: providers.map(\.name), in: account) as [Target.Object]
        return objects
    }

    /// Whoever replaces an issuer's keys locks its cluster out, and gets the roles that trust it.
    func refuseForeignIssuer(in model: AWSModel) async throws {
        if let problem = AWSProvider().conflict(of: model.cluster.cluster, withStore: cloud.store ?? "") {
            throw SharedResources.refusal(DiscoveryStore.field, problem.message, problem.remedy ?? "")
        }
        for store in model.discoveryStores {
            if try await isTaken(store) { throw store.takenFailure }
        }
        for case let role as IAMRole in model.serviceAccountRoles()
        where !objects.contains(where: { $0.reference == role.reference }) {
            if let denial = await account.unlistedRoles { throw denial }
            // This notes the name as taken if the role is somebody else's.
            _ = try await role.current(in: account)
        }
        for provider in model.oidcProviders where !objects.contains(where: { $0.reference == provider.reference }) {
            _ = try await provider.current(in: account)
            let taken = await account.taken
            guard taken.contains(.reference(provider.reference)) else { continue }
            throw SharedResources.refusal(
                "serviceAccountIssuerDiscovery.enableAWSOIDCProvider",
                "somebody else has created a provider for \(provider.name)",
                "remove the field to keep that one, or delete it"
            )
        }
    }

    /// Even a known folder is read with credentials, since only that shows that its bucket is still the account's.
    private func isTaken(_ wanted: DiscoveryStore) async throws -> Bool {
        let stored = try await wanted.stored(in: account)
        for case let found as DiscoveryStore in objects where found.location == wanted.location {
            return found.isForeign(to: account)
        }
        // A takeover has made sure that this is the issuer of the cluster's tokens.
        if account.adoptsFromKops { return stored.isForeign(to: account) }
        let hasOtherKeys =
            stored.documents[DiscoveryStore.keysName] != nil && stored.keyIDs.isDisjoint(with: wanted.keyIDs)
        return hasOtherKeys || stored.isForeign(to: account)
    }
}
