// SPDX-License-Identifier: Apache-2.0

import CloudObjects
import Clouds
package import ClusterAPI
import ClusterState
import Core
import Foundation
import ObjectStores
import StateStore

/// What an update makes of the store itself.
extension ClusterUpdate {
    /// The fields of the cluster's spec that are accepted without an effect, such as a `configBase` in another store.
    package var specWarnings: [SpecProblem] {
        ClusterCheck(
            cluster: cluster.cluster,
            groups: cluster.groups + cluster.bastions,
            store: store.url,
            clouds: repository.providers.rules
        ).warnings()
    }

    /// What would keep the cluster from working, although the plan can be applied.
    package func warnings(about plan: UpdatePlan) async -> [String] {
        var lines = RuntimeAge.warnings(for: cluster) + UnsupportedImage.warnings(for: cluster) + plan.addonWarnings
        lines += RemovedSettings.warnings(for: cluster, in: cluster.kubernetesVersion, serving: cluster.servedVersion)
        if request.isUrgent, !request.isPreview { lines.append(UrgentPublication.warning) }
        if !plan.removal.spared.isEmpty {
            lines.append(
                "\(Urgency.option) deletes no machine, so it only publishes, and leaves the cloud as it is with"
                    + " \(TrafficCheck.listing(plan.removal.spared)); afterwards, run kopslite update cluster \(cluster.name)"
            )
        }
        lines += cluster.rules.warnings(about: cluster.keeping(plan.defaults))
        lines += plan.lock.imageWarnings + cluster.schedulingOffer
        lines += Set(plan.changes.flatMap(\.warnings)).sorted()
        if let exposure = await repository.keyringExposure(of: cluster.cluster, cluster.groups + cluster.bastions) {
            lines.append(exposure)
        }
        lines += await secondStoreWarnings()
        let spec = cluster.cluster.spec
        if spec.topology?.bastion?.bastionPublicName != nil, !cluster.bastions.isEmpty, cluster.cluster.wantsHostedZone,
            !request.leavesMachines
        {
            lines.append(
                "spec.topology.bastion.bastionPublicName: no public hosted zone was found for \(cluster.name); set spec.dnsZone"
            )
        }
        // Only the zone is looked up: a resolver would remember for minutes that the cluster's names do not exist yet.
        if plan.changes.publishes, let zone = spec.dnsZone, zone.contains("."), spec.topology?.dns?.type != .private,
            await world.isUnknownToResolver(zone)
        {
            lines.append(
                "spec.dnsZone: \(zone) does not resolve from here, so a kubeconfig would not work; delegate it to its name servers with NS records in its parent zone"
            )
        }
        return lines
    }

    /// The second buckets that would have nothing on the day when the state store is lost.
    private func secondStoreWarnings() async -> [String] {
        func server(_ url: String) -> Substring? { url.split { "?&".contains($0) }.first { $0.hasPrefix("endpoint=") } }
        var lines: [String] = []
        for url in Set(cluster.secondStores(beside: store.url).values).sorted() {
            guard let second = BucketLocation(url: url) else { continue }
            let subject = "the backupStore \(request.withholdsFreeText ? "" : "\(url.prefix { $0 != "?" }) ")"
            let own = BucketLocation(url: store.url)
            if own?.scheme == second.scheme, own?.bucket == second.bucket,
                server(SecondStore.url(url, beside: store.url)) == server(store.url)
            {
                lines.append(
                    subject + "is in the state store's own bucket, and would be lost with it; name another bucket"
                )
            } else if await (try? SecondStoreView(at: url, of: cluster.name, beside: store.url, world))?.isMissing()
                == true
            {
                lines.append(subject + "is in a bucket that does not exist, so it gets no copies; create the bucket")
            }
        }
        return lines
    }

    /// Writes the current generation's ``RecoveryCopy`` if it has none; returns a warning if that fails.
    package func keepRecoveryCopy(after plan: UpdatePlan, published: Int? = nil) async -> String? {
        let head = published ?? plan.standing.place.number
        return await RecoveryCopy(of: cluster.name, in: repository).renew(unlessOf: head, now: now)
    }

    /// Probes the store if it has no marker, and accepts it as it is if the request says so; part of ``apply(_:progress:)``.
    package func confirmStore() async throws {
        let marker = try await StoreMarker.ensure(in: store, now: now)
        try await repository.changeSightings(of: cluster.name) {
            if request.acceptsRollback { $0 = Sightings(accepted: Int(now.timeIntervalSince1970 * 1000)) }
            $0.markers[store.url] = marker.sha256
        }
    }
}
