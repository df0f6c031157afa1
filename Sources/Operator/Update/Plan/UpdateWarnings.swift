// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Etcd
import Machines
import ObjectStores
import StateStore
import Validation

/// What would keep a cluster from working, although its plan can be applied.
package struct UpdateWarnings: UpdatePart {
    let context: UpdateContext
    private let plan: UpdatePlan

    package init(about plan: UpdatePlan) {
        context = plan.context.asRequested
        self.plan = plan
    }

    /// Those about the store, and then the others.
    package func all() async throws -> [String] {
        try await StoreAudit(of: cluster, in: repository).weaknesses() + ofCluster()
    }

    package func ofCluster() async -> [String] {
        // Fields that are accepted without an effect, such as a `configBase` in another store.
        let check = ClusterCheck(
            cluster: cluster.cluster,
            groups: cluster.groups + cluster.bastions,
            store: store.url,
            clouds: repository.providers.rules
        )
        var lines = check.warnings().map(\.description)
        lines += RuntimeAge.warnings(for: cluster) + UnsupportedImage.warnings(for: cluster) + plan.warnings
        lines += RemovedSettings.warnings(for: cluster, in: cluster.kubernetesVersion, serving: cluster.servedVersion)
        if options.isUrgent, !options.isPreview { lines.append(UrgentPublication.warning) }
        if let failure = plan.outdatedAgents.failure { lines.append(failure.summary) }
        if !plan.removal.spared.isEmpty {
            lines.append(
                "\(Urgency.option) deletes no machine, so it only publishes, and leaves the cloud as it is with"
                    + " \(TrafficCheck.listing(plan.removal.spared)); afterwards, run kopslite update cluster \(cluster.name)"
            )
        }
        lines += cluster.rules.warnings(about: cluster.keeping(plan.context.cluster.defaults))
        lines += plan.lock.imageWarnings + cluster.schedulingOffer + KopsDefaultsOffer.warnings(for: cluster)
        lines += Set(plan.changes.flatMap(\.warnings)).sorted()
        if let exposure = await repository.keyringExposure(of: cluster.cluster, cluster.groups + cluster.bastions) {
            lines.append(exposure)
        }
        lines += await secondStoreWarnings()
        let spec = cluster.cluster.spec
        if spec.topology?.bastion?.bastionPublicName != nil, !cluster.bastions.isEmpty, cluster.cluster.wantsHostedZone,
            !options.leavesMachines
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
            let subject = "the backupStore \(options.withholdsFreeText ? "" : "\(url.prefix { $0 != "?" }) ")"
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
}
