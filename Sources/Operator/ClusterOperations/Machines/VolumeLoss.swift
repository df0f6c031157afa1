// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import KubeAPI
import StateStore

/// The local volumes that would be lost with some machines.
package struct VolumeLoss: Sendable {
    private var volumes: [LocalVolume] = []
    /// Only a cluster with the provisioner's field stops for them, since scripts rely on the others going on.
    private var isGuarded = false
    /// Why they could not be listed.
    private var doubt: String?
    /// The same if nothing shows that the cluster is down.
    private var refusal: CommandFailure?

    init() {}

    /// Asks the API; the machines of a cluster that is down can be deleted all the same.
    package init(
        on machines: [String],
        of cluster: ResolvedCluster,
        isCloudOnly: Bool,
        in repository: ClusterRepository,
        _ world: any World
    ) async {
        isGuarded = cluster.hasLocalPathProvisioner
        guard !machines.isEmpty, isGuarded || !isCloudOnly else { return }
        do {
            let all =
                try await world.kubeAPI(of: cluster, in: repository).get(LocalVolume.collection)["items"]?.array ?? []
            volumes = LocalVolume.all(on: machines, among: all)
        } catch {
            guard isGuarded else { return }
            let subject = "any local volumes on \(TrafficCheck.listing(machines)) would be lost"
            let cause = CommandFailure.lines(of: error).joined(separator: "; ")
            doubt = "\(subject), but the API does not answer, so they cannot be named: \(cause)"
            // A server that refuses the list is not down, and could name them on another try.
            if let refusal = error as? KubeError, !refusal.isTransient {
                self.refusal = CommandFailure(
                    "\(subject), and the API server refuses to list them: \(refusal)",
                    remedy: "use credentials that may list PersistentVolumes"
                )
            } else if error is StoreError {
                refusal = CommandFailure("\(subject), and the store cannot be read: \(cause)", remedy: "try again")
            }
        }
    }

    package var warnings: [String] {
        volumes.map { "the local volume \($0) is lost with its machine" } + [doubt].compactMap(\.self)
    }

    /// Throws unless the operator has given all of them up.
    package func refuse(alsoInDoubt: Bool = false) throws {
        if let refusal { throw refusal }
        if alsoInDoubt, let doubt { throw CommandFailure(doubt, remedy: "try again") }
        let kept = volumes.filter { !$0.isDiscarded }
        guard isGuarded, !kept.isEmpty else { return }
        let command =
            "kubectl annotate persistentvolume \(kept.map(\.name).joined(separator: " ")) \(LocalVolume.discardAnnotation)=true"
        throw CommandFailure(
            reasons: kept.map { "the local volume \($0) would be lost" },
            details: ["save the data and delete the claims, or give it up: \(command)"]
        )
    }
}

extension ResolvedCluster {
    var hasLocalPathProvisioner: Bool {
        cluster.spec.override(of: "local-path-provisioner")?.enabled ?? cluster.spec.addonSettings.part(
            "localPathProvisioner"
        )?.flag("enabled") ?? false
    }
}
