// SPDX-License-Identifier: Apache-2.0
package import Assets
package import ClusterAPI
import Core
import Foundation
import HTTP
package import StateStore

/// Makes the lock of the next generation, for which only new files need a download site.
///
/// The projects' own sites are not asked about a file that the signed lock has. A cluster's own repository is, since
/// that is how new agents and images arrive; while it is down, the signed lock answers for it.
package struct LockRenewal {
    /// The codes of the failures by which a repository says nothing about its files.
    private static let outages = ["repository-unavailable", "repository-refused", "digest-damaged"]

    private let inventory: AssetInventory

    package init(of inventory: AssetInventory) { self.inventory = inventory }

    /// The lock after that of a generation, and who has answered; without one, every file is looked up.
    package func lock(
        after generation: Generation?
    ) async throws -> (lock: AssetLock, resolver: AssetResolver, warnings: [String]) {
        let known = try await Self.entries(of: generation)
        let (base, mirrors) = inventory.repository()
        let http = inventory.world.downloads
        guard base != AssetCatalogue.releaseSite || known.isEmpty else {
            let resolver = AssetResolver(recalling: known, base: base, mirrors: mirrors, http: http)
            return (try await inventory.lock(from: resolver), resolver, [])
        }
        do {
            var resolver = try await AssetResolver(base: base, mirrors: mirrors, http: http)
            resolver.known = known
            return (try await inventory.lock(from: resolver), resolver, [])
        } catch let failure as Failure where Self.outages.contains(failure.code) && !known.isEmpty {
            let resolver = AssetResolver(recalling: known, base: base, mirrors: mirrors, http: Outage(failure: failure))
            // Whatever the signed lock lacks may well be in the repository, so the outage is the cause.
            let lock: AssetLock
            do { lock = try await inventory.lock(from: resolver) } catch { throw failure }
            return (
                lock, resolver,
                [
                    "\(failure.chain); the update goes on with the published digests, but new machines may need that repository"
                ]
            )
        }
    }

    /// The files of a generation; none if its lock is damaged.
    private static func entries(of generation: Generation?) async throws -> [AssetLock.Entry] {
        guard let generation else { return [] }
        do {
            let bytes = try await generation.object(named: AssetLock.objectName)
            return try JSONDecoder().decode(AssetLock.self, from: Data(bytes)).assets
        } catch is GenerationError {
            return []
        }
    }

    /// Stands for a repository that has just failed.
    private struct Outage: HTTPClient {
        let failure: Failure

        func send(_ request: HTTPRequest) async throws -> HTTPResponse { throw failure }
    }
}
