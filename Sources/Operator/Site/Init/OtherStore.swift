// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import StateStore

/// The store to which a cluster had moved before `init --from` would give it one on this machine.
struct OtherStore {
    /// How many workers are asked, since each that is off costs ssh's timeout.
    private static let askedLimit = 3

    let url: String
    private let cluster: String
    private let world: any World

    /// Returns `nil` if the backup names this machine's store, and no worker that answers follows another.
    init?(
        of cluster: ResolvedCluster,
        saved: String,
        recoveredAt address: String,
        _ world: any World,
        note: (String) -> Void
    ) async throws {
        (self.cluster, self.world) = (cluster.name, world)
        guard saved == LocalStore.url else {
            url = saved
            return
        }
        // The backup may be older than the move.
        let own = cluster.hosts.filter { $0.role == .controlPlane }.map(\.login.address) + [address]
        guard let followed = try await Self.followed(byWorkersOf: cluster, world, note: note),
            followed != LocalStore.url, !own.contains(where: { followed.hasPrefix("https://\($0):") })
        else { return nil }
        url = followed
    }

    /// Throws unless the operator says that the store is lost, and this machine does not see the cluster there.
    func refuse(unless isLost: Bool, replacing former: EnrolledHost) async throws {
        var isThere = false
        var seen: String
        do {
            isThere = try await world.store(at: url).read(ClusterLayout(clusterName: cluster).cluster()) != nil
            seen = isThere ? "that store still has the cluster" : "that store no longer has the cluster"
        } catch let error where !(error is CancellationError) {
            seen = "that store cannot be read from here: \(CommandFailure.reason(of: error))"
        }
        guard isThere || !isLost else { return }
        var details = [
            seen,
            "to go on with that store, pass it in --state, with its credentials and the keyring, to these commands:",
            "  kopslite delete instance \(former.name) --name \(cluster) --cloudonly",
            "  kopslite toolbox enroll \(cluster) --instance-group \(former.group) --host ADDRESS",
            "  kopslite etcd restore \(cluster)",
        ]
        if !isThere {
            details.append("only if it is lost for good, add --accept-differences; each worker then has to join again")
        }
        throw CommandFailure(
            reasons: ["nothing was written, because the machines of \(cluster) follow the store \(url)"],
            details: details
        )
    }

    /// The store in the boot configuration of the first worker that ssh reaches; `nil` if none tells.
    private static func followed(
        byWorkersOf cluster: ResolvedCluster,
        _ world: any World,
        note: (String) -> Void
    ) async throws -> String? {
        for worker in cluster.hosts.filter({ $0.role == .node }).prefix(askedLimit) {
            note("Asking \(worker.name) over ssh which store it follows.")
            do {
                guard let text = try await RootShell(worker.login, in: world).text(of: BootConfig.path) else {
                    continue
                }
                let boot = try JSONValue(parsing: Array(text.utf8))
                if boot["clusterName"]?.string == cluster.name { return boot["store"]?.string?.onOneLine }
            } catch let error where !(error is CancellationError) {
                note("\(worker.name) has not told: \(CommandFailure.reason(of: error))")
            }
        }
        return nil
    }
}
