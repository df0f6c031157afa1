// SPDX-License-Identifier: Apache-2.0

package import Core
import FoundationEssentials
package import KubeAPI

/// The record of what each add-on has applied, which is all that may be pruned.
///
/// - Shape: the ConfigMap `kube-system/kopslite-addons`, with JSON in `inventory.json`.
package struct AddonInventory: Codable, Sendable, Equatable {
    /// What one add-on has applied.
    package struct Record: Codable, Sendable, Equatable {
        /// The ``AddonSet/owner`` of the add-on.
        var owner: String
        /// Each as `apiVersion`, kind, namespace and name, separated by spaces.
        var objects: [String] = []
        /// That of the add-on as it was last applied whole, and had passed its trial if it gets one.
        package var digest: String?
        /// The change that has not reached all pods; `nil` if there is none.
        package var trial: AddonTrial?
        /// Why the last attempt has failed.
        package var failure: String?
        /// The declared fields that controllers have taken.
        package var yielded: [String]?

        var references: [ObjectReference] {
            get {
                objects.compactMap { line in
                    let parts = line.split(separator: " ", maxSplits: 3, omittingEmptySubsequences: false).map(
                        String.init
                    )
                    guard parts.count == 4 else { return nil }
                    let namespace = parts[2].isEmpty ? nil : parts[2]
                    return ObjectReference(apiVersion: parts[0], kind: parts[1], namespace: namespace, name: parts[3])
                }
            }
            set {
                objects = Set(newValue.map { "\($0.apiVersion) \($0.kind) \($0.namespace ?? "") \($0.name)" }).sorted()
            }
        }
    }

    /// By the keys of the add-ons.
    package var addons: [String: Record] = [:]
    /// The newest generation that any control plane has begun to apply.
    var revision: AddonSet.Revision?

    package static let reference = ObjectReference(
        apiVersion: "v1",
        kind: "ConfigMap",
        namespace: "kube-system",
        name: "kopslite-addons"
    )
    private static let file = "inventory.json"

    /// Reads the ConfigMap; one that is missing or damaged lists nothing, so that nothing is pruned.
    ///
    /// - Throws: ``Failure`` `format-newer`.
    package init(_ configMap: JSONValue?) throws {
        let bytes = Array((configMap?["data"]?[Self.file]?.string ?? "").utf8)
        try StoredFormat.check(bytes, of: Self.reference)
        if let read = try? JSONDecoder().decode(Self.self, from: Data(bytes)) { self = read }
    }

    /// Changes the inventory in a cluster, once more whenever another control plane was faster.
    static func change(in cluster: any AddonCluster, _ edit: (inout Self) -> Void) async throws {
        for attempt in 1... {
            let stored = try await cluster.find(reference)
            let before = try Self(stored)
            var after = before
            edit(&after)
            guard after != before else { return }
            do {
                _ = try await cluster.write(after.configMap(replacing: stored), isDryRun: false)
                return
            } catch let error as KubeError where error.code == 409 && attempt < 5 {}
        }
    }

    private func configMap(replacing stored: JSONValue?) throws -> JSONValue {
        var metadata: JSONValue = ["name": .string(Self.reference.name), "namespace": "kube-system"]
        metadata["resourceVersion"] = stored?["metadata"]?["resourceVersion"]
        let text = String(decoding: try JSONEncoder.sorted().encode(self), as: UTF8.self)
        return ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": [Self.file: .string(text)]]
    }
}
