// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
package import Core

extension UpdatePlan {
    /// The plan for scripts; it has the same values as ``text``, and so no secret either.
    package var document: JSONValue {
        let entries: [JSONValue] = changes.sorted().map { change in
            [
                "action": .string(change.action.rawValue), "resource": .string(change.resource),
                "cost": .string("\(change.cost)"), "details": .array(change.details.map(JSONValue.string)),
            ]
        }
        var document: JSONValue = [
            "cluster": .string(desired.cloud.clusterName), "digest": .string(digest), "changes": .array(entries),
            "order": .array(removal.order.map(JSONValue.string)),
        ]
        document["account"] = location?.account.map(JSONValue.string)
        document["region"] = location.map { .string($0.region) }
        return document
    }
}
