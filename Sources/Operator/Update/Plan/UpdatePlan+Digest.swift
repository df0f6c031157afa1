// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterState
import Convergence
import Core
import Rollout
import StateStore

extension UpdatePlan {
    /// The SHA-256 of everything that decides what is applied, as 64 hex digits, by which the plan is approved.
    ///
    /// Neither the time nor any private key goes into it, so equal input gives an equal digest.
    package var digest: String { complete.digest }

    /// Throws unless this is the plan that was approved by its digest.
    func require(digest expected: String) throws {
        guard isEmpty, rollout?.isEmpty != false, digest != expected else {
            return try complete.require(digest: expected)
        }
        // Still a failure, since what has been applied may be somebody else's plan.
        throw CommandFailure(
            "there is nothing to do: the approved plan has been applied already, or its specs have been replaced",
            remedy: "see what was published with kopslite log \(desired.cloud.clusterName)"
        )
    }

    /// The plan with all that its text abbreviates or leaves out; the objects include the specs and the assets' digests.
    private var complete: Plan {
        let objects: [Change] = desired.objects.sorted { $0.key < $1.key }.map {
            Change($0.key, to: .digest($0.value.sha256, bytes: $0.value.count))
        }
        let disruptions: [String] = rollout?.groups.flatMap(\.disruptions).sorted() ?? []
        var circumstances: [String: String] = [
            "store": desired.cloud.store,
            "scope": request.options.scope,
            "replaced generation": "\(standing.place.number) \(standing.place.manifest ?? "")",
            "removed machines": removal.machines.joined(separator: " "),
            "order": removal.order.joined(separator: "\n"),
            "rolling update": disruptions.joined(separator: "\n"),
        ]
        circumstances["location"] = location?.description
        let others: [Change] = circumstances.sorted { $0.key < $1.key }.map { Change($0.key, to: .text($0.value)) }
        let entries = changes.sorted() + [PlanEntry(.create, "input", changes: objects + others)]
        return Plan(entries: entries.map(\.approval))
    }
}

extension RolloutPlan.Group {
    /// The steps that can disturb pods or delete instances; machines take the others by themselves, at any time.
    fileprivate var disruptions: [String] {
        let updated: [String] = outdated.filter { $0.cost >= MachineCost.restart }.map {
            "\($0.cost) \($0.name), \(width) at a time, surge \(surge)"
        }
        let deleted: [String] = (spares + surplus + outdatedWarmed).map { "delete \($0)" }
        return updated + deleted
    }
}
