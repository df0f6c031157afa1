// SPDX-License-Identifier: Apache-2.0
package import Foundation
package import StateStore

/// The versions of a cluster's objects that an operator's machine has written or seen, which the store cannot take back.
package struct Sightings: Codable, Equatable, Sendable {
    /// The newest known version of one object.
    package struct Sighting: Codable, Equatable, Sendable {
        /// See `StoreWitness`.
        package var stamp: Int
        /// The generation that was current when it was last there.
        package var generation: Int?
        /// Whether this machine has removed it, at the time of the stamp.
        package var isRemoved: Bool?
        /// Whether it is the record of a backup that was not scheduled, which is kept for longer.
        package var isWanted: Bool?
        /// When the store was first found without this version.
        package var missed: Date?

        package init(
            stamp: Int,
            generation: Int? = nil,
            isRemoved: Bool? = nil,
            isWanted: Bool? = nil,
            missed: Date? = nil
        ) {
            self.stamp = stamp
            self.generation = generation
            self.isRemoved = isRemoved
            self.isWanted = isWanted
            self.missed = missed
        }
    }

    /// By key.
    package var objects: [String: Sighting] = [:]
    /// The digest of the `StoreMarker`, which has no code, by the URL of its store.
    package var markers: [String: String] = [:]
    /// When an operator last accepted the store as it was, as a stamp; what control planes saw before does not count.
    package var accepted: Int?
    /// The URL of the store from which this machine has deleted the cluster.
    var deletedFrom: String?

    package init(accepted: Int? = nil) {
        self.accepted = accepted
    }

    /// Whether a later version of an object, or its removal, is known.
    func hasNewer(than object: StoredObject, at key: String) -> Bool { object.stamp < objects[key]?.stamp ?? 0 }

    /// Notes a version, unless a newer one is known.
    package mutating func note(_ sighting: Sighting, at key: StoreKey) {
        if sighting.stamp > objects[key.description]?.stamp ?? -1 { objects[key.description] = sighting }
    }
}

extension ClusterRepository {
    package func sightings(of cluster: String) async throws -> Sightings {
        if let snapshotStore, snapshotStore.cluster == cluster { return snapshotStore.known.sightings }
        let location = keyringPlace(of: cluster)
        guard let own = location.own, let keyring = try await location.available() else { return Sightings() }
        return try own.sightings(for: keyring)
    }

    package func changeSightings(of cluster: String, _ change: (inout Sightings) -> Void) async throws {
        let location = keyringPlace(of: cluster)
        guard let own = location.own, let keyring = try await location.available() else { return }
        try own.changeSightings(for: keyring, change)
    }
}
