// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import StateStore

enum StorageClasses {
    static let collection = "/apis/storage.k8s.io/v1/storageclasses"

    /// The names of those among some objects that are marked as the default.
    static func defaults(among objects: [JSONValue]) -> [String] {
        objects.filter { $0.annotation("storageclass.kubernetes.io/is-default-class") == "true" }.map(\.objectName)
    }
}

extension ClusterUpdate {
    /// Refuses to make local-path a second default StorageClass, since new claims would silently get directories.
    ///
    /// - Returns: A warning if the cluster could not be asked.
    func refuseSecondDefaultClass(over current: Generation?, isRunning: Bool) async throws -> [String] {
        guard cluster.hasLocalPathProvisioner else { return [] }
        let own = "local-path"
        var defaults = StorageClasses.defaults(among: try addons.published.addons().flatMap(\.objects))
        guard defaults.contains(own) else { return [] }
        var warnings: [String] = []
        if isRunning, let current {
            // Those of the former add-ons change with this update.
            let former = StorageClasses.defaults(
                among: try await PublishedAddons(of: current).addons().flatMap(\.objects)
            )
            do {
                let live =
                    former.contains(own) ? [] : try await kubeAPI().get(StorageClasses.collection)["items"]?.array ?? []
                defaults += StorageClasses.defaults(among: live).filter { !former.contains($0) }
            } catch let error where !(error is CancellationError) {
                warnings = [
                    "spec.localPathProvisioner: the API does not say whether the cluster has a default StorageClass already"
                ]
            }
        }
        guard let other = defaults.first(where: { $0 != own }) else { return warnings }
        let problem = SpecProblem(
            SpecPath("spec", "localPathProvisioner", "defaultClass"),
            "\(other) is the default StorageClass already",
            remedy: "set this to false"
        )
        throw SpecError(subject: "Cluster \(cluster.name)", problems: [problem])
    }
}
