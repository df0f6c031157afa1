// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders

/// ConfigMaps that every control plane writes from its own watches.
///
/// Each notes how far its writer had seen, so that a machine whose watch lags behind never takes back what another has
/// written.
struct StampedConfigMaps {
    /// The annotation with the resource versions of the watches, separated by commas.
    let stamp: String
    /// Those of this machine.
    let versions: [String]

    /// A stamp that is newer than the ConfigMap itself comes from another etcd, and says nothing.
    func isAhead(_ found: JSONValue?) -> Bool {
        guard let written = found?["metadata"]?["resourceVersion"]?.string.flatMap({ UInt64($0) }) else { return false }
        return zip(versions, found?.annotation(stamp)?.split(separator: ",") ?? []).contains { own, stamped in
            guard let seen = UInt64(own), let stamped = UInt64(stamped) else { return false }
            return seen < stamped && stamped <= written
        }
    }

    /// Fails with a conflict if the ConfigMap is no longer as it was found.
    func write(
        _ name: String,
        labels: JSONValue,
        data: JSONValue,
        over found: JSONValue?,
        with client: KubeClient
    ) async throws {
        var metadata: JSONValue = [
            "name": .string(name), "labels": labels,
            "annotations": .object([stamp: .string(versions.joined(separator: ","))]),
        ]
        metadata["resourceVersion"] = found?["metadata"]?["resourceVersion"]
        let object: JSONValue = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data]
        if case .none = found {
            try await client.create(object, in: PodRouteTable.collection)
        } else {
            try await client.replace(object, at: "\(PodRouteTable.collection)/\(name)")
        }
    }
}
