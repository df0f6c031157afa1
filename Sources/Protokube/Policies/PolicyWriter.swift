// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import Policies

/// Writes those ConfigMaps of a `PolicyPublication` that differ.
struct PolicyWriter: Sendable {
    static let stamp = "kopslite.io/policy-versions"
    /// How many are written at once.
    private static let width = 8

    let maps: StampedConfigMaps
    /// The ConfigMaps as the watch has them at this moment, since other control planes write the same ones.
    let found: @Sendable () -> [String: JSONValue]
    let client: KubeClient

    /// One that fails does not hold up the others.
    ///
    /// - Returns: The resource versions of those that were left because their writer had seen more.
    func write(_ publication: PolicyPublication, of policies: [String: JSONValue]) async throws -> Set<String> {
        let (index, oversized) = (PolicyConfigMaps.namespacesName, PolicyConfigMaps.oversizedName)
        let before = found()
        var machines: [String: String?] = before.mapValues { _ in nil }.merging(publication.machines) { $1 }
        for name in [index, oversized] { machines.removeValue(forKey: name) }
        // A machine holds the pods that it is not told of in the listed namespaces, so that list shrinks first and grows last.
        let former: IsolatingNamespaces? = forHint { try before[index].map(PolicyConfigMaps.content) }
        let remaining = publication.namespaces.filter { former?[$0.key] != nil }
        let stages = [
            remaining.count < former?.count ?? 0 ? [index: try Self.text(remaining)] : [:], machines,
            [index: try Self.text(publication.namespaces), oversized: try Self.text(publication.oversized)],
        ]
        var outcomes: [Result<String?, any Error>] = []
        for stage in stages { outcomes += await write(stage.filter { $1 != Self.text(of: before[$0]) }) }
        let left = Set(try outcomes.compactMap { try $0.get() })
        let named: [String]? = forHint { try before[oversized].map(PolicyConfigMaps.content) }
        for name in publication.oversized where left.isEmpty && named?.contains(name) != true {
            try await client.warn(
                about: policies[name] ?? [:],
                kind: "NetworkPolicy",
                apiVersion: "networking.k8s.io/v1",
                "PolicyTooLarge",
                "It isolates its pods and admits nothing, since its addresses and ports are too many to publish;"
                    + " name fewer or wider ranges",
                from: "protokube",
                at: Date()
            )
        }
        return left
    }

    private func write(_ texts: [String: String?]) async -> [Result<String?, any Error>] {
        await withTaskGroup(of: Result<String?, any Error>.self) { group in
            var outcomes: [Result<String?, any Error>] = []
            // Control planes that start at different ends share the work.
            for (count, (name, text)) in texts.shuffled().enumerated() {
                if count >= Self.width, let outcome = await group.next() { outcomes.append(outcome) }
                group.addTask { await Result(awaiting: { try await write(name, text) }) }
            }
            for await outcome in group { outcomes.append(outcome) }
            return outcomes
        }
    }

    /// Deletes it without a text; returns its resource version if it is ahead.
    private func write(_ name: String, _ text: String?) async throws -> String? {
        let present = found()[name]
        guard text != Self.text(of: present) else { return nil }
        guard !maps.isAhead(present) else { return present?["metadata"]?["resourceVersion"]?.string }
        do {
            if let text {
                let labels = JSONValue.object([PolicyConfigMaps.label: .string(name)])
                let data = JSONValue.object([PolicyConfigMaps.key: .string(text)])
                try await maps.write(name, labels: labels, data: data, over: present, with: client)
            } else {
                try await client.delete(present, at: "\(PolicyConfigMaps.collection)/\(name)")
            }
        } catch let error as KubeError where [404, 409].contains(error.code) {
            // Another machine was faster, which the watch will show, or the add-on has not made the namespace yet.
        }
        return nil
    }

    private static func text(_ content: some Collection & Encodable) throws -> String? {
        content.isEmpty ? nil : String(decoding: try JSONEncoder.sorted().encode(content), as: UTF8.self)
    }

    private static func text(of configMap: JSONValue?) -> String? {
        configMap.map { $0["data"]?[PolicyConfigMaps.key]?.string ?? "" }
    }
}
