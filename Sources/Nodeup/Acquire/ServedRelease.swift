// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import StateStore

/// Gives a new worker the release of the control planes while they have not reached that of the current generation.
struct ServedRelease {
    /// How many generations back it looks.
    private static let depth = 50

    let store: any StateStore
    let fresh: NodeInputs

    /// The same inputs with the former release; `nil` if there is no need, or no generation has one.
    func inputs() async throws -> NodeInputs? {
        let layout = ClusterLayout(clusterName: fresh.boot.clusterName)
        guard fresh.config.role == .node, fresh.followed.number > 1, let minor = fresh.config.minor,
            let served = try await APIEndpoints(store: store, layout: layout).minors(for: fresh.config).compactMap(
                \.self
            ).min(),
            served < minor
        else { return nil }
        let trust = HeadTrust(fresh.boot.trust(after: fresh.followed.trust))
        let reader = GenerationReader(store: store, layout: layout, trust: trust)
        var generation = try await reader.current()
        for _ in 0..<Self.depth {
            guard let earlier = try await reader.predecessor(of: generation) else { break }
            generation = earlier
            guard let former = try await worker(in: generation), former.minor == served else { continue }
            var inputs = fresh
            inputs.config = fresh.config.takingRelease(of: former)
            inputs.keptGeneration = generation.number
            if inputs.lock != nil, former.assetsSealed {
                let known = Set(fresh.lock?.assets.map(\.sha256) ?? [])
                inputs.lock?.assets += try await AssetLock(of: generation).assets.filter { !known.contains($0.sha256) }
            }
            return inputs.preloadingProxy(of: fresh)
        }
        return nil
    }

    /// The machine's own group, or else any other that it may read and that has the files for it.
    private func worker(in generation: Generation) async throws -> NodeConfig? {
        let own = "nodes/\(fresh.boot.instanceGroup).json"
        let names = generation.manifest.objects.keys.filter { $0.hasPrefix("nodes/") }.sorted {
            ($0 == own ? "" : $0) < ($1 == own ? "" : $1)
        }
        for name in names {
            let bytes: [UInt8]
            do {
                bytes = try await generation.object(named: name)
            } catch StoreError.refused(let refusal) where refusal.code == "store-denied" && name != own {
                continue
            }
            let config = try JSONDecoder().decode(NodeConfig.self, from: Data(bytes))
            guard config.publishedArchitectures.contains(.current),
                config.containerRuntime == fresh.config.containerRuntime
            else {
                continue
            }
            return config.narrowed(to: .current)
        }
        return nil
    }
}
