// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// Tells machines that the store has a new generation, so that they need not wait for their timers.
///
/// It is only a hint: a machine believes nothing but the signed store. Nodes may read it, but not write it.
///
/// - Shape: the ConfigMap `kube-system/kopslite-generation`, with two numbers. A Lease would cost the API server more, since
///   older releases compare every watch of Leases with each kubelet's renewal.
package struct Doorbell: Sendable, Equatable {
    package static let name = "kopslite-generation"
    private static let collection = "/api/v1/namespaces/kube-system/configmaps"
    package static let watchPath = "\(collection)?fieldSelector=metadata.name%3D\(name)"

    /// How many machines may read the store in a second.
    private static let readRate = 250
    private static let spreadSeconds = 2...20

    package let generation: Int
    /// About how many machines hear it.
    package let machines: Int

    package init(generation: Int, machines: Int) {
        self.generation = generation
        self.machines = machines
    }

    /// Returns `nil` if the object names no generation.
    package init?(_ object: JSONValue) {
        func number(_ key: String) -> Int? { object["data"]?[key]?.string.flatMap { Int($0) } }
        guard let generation = number("generation") else { return nil }
        self.init(generation: generation, machines: number("machines") ?? .max)
    }

    /// The time over which workers spread their reads.
    package var spread: Duration {
        .seconds(min(max(machines / Self.readRate, Self.spreadSeconds.lowerBound), Self.spreadSeconds.upperBound))
    }

    /// For a control plane, which may follow an earlier generation than the one that has been rung.
    package func ringUnlessOvertaken(in api: any TurnAPI) async throws {
        let rung = try await api.object(at: "\(Self.collection)/\(Self.name)").flatMap { Doorbell($0) }
        if rung?.generation ?? 0 < generation { try await ring(in: api) }
    }

    package func ring(in api: any TurnAPI) async throws {
        let data: JSONValue = ["generation": .string("\(generation)"), "machines": .string("\(machines)")]
        do {
            try await api.patch("\(Self.collection)/\(Self.name)", with: ["data": data])
        } catch let error as KubeError where error.code == 404 {
            let metadata: JSONValue = ["name": .string(Self.name)]
            let object: JSONValue = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data]
            try await api.post(object, to: Self.collection)
        }
    }
}
