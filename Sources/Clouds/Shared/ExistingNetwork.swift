// SPDX-License-Identifier: Apache-2.0

package import CloudObjects
package import ClusterAPI
package import Core

extension ClusterCheck {
    /// The subnets whose `id` does not go with `spec.networkID`; `missing` says why a subnet needs one, if it does.
    package func subnetIDProblems(missing: String?) -> [SpecProblem] {
        full.subnets.enumerated().compactMap { number, subnet in
            let path = SpecPath("spec", "subnets").index(number).key("id")
            if subnet.id != nil, full.networkID == nil {
                return SpecProblem(
                    path,
                    "needs spec.networkID",
                    remedy: "name the network of that subnet (--network-id)"
                )
            }
            guard subnet.id == nil, full.networkID != nil, let missing else { return nil }
            return SpecProblem(path, "is missing, and \(missing)", remedy: "name an existing subnet (--subnets)")
        }
    }
}

extension Resource {
    /// The refusal of a spec that names another network than this found object is in.
    package func refusal(ofNetwork new: String?, insteadOf old: String) -> Failure {
        refusal(of: "spec.networkID", from: old, to: new ?? "a network of the cluster's own")
    }
}
