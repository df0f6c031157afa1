// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage

/// Reads the add-ons of the current generation from the state store, or from the local copy if the store is
/// unavailable.
struct AddonSource: Sendable {
    struct Set: Codable, Sendable, Equatable {
        var followed: FollowedGeneration
        var addons: [Entry]
        /// The operator's own add-ons by name, as JSON text because they may be large and are seldom due.
        var custom: [String: String]?
        /// The same for those of the catalogue.
        var catalogue: [String: String]?
        /// `nil` in the copy of an older release, which may have left add-ons out.
        var index: AddonIndex?
        /// When the generation was published.
        var created: String?
        /// The minor release that all API servers have to reach before kube-proxy follows; `nil` if it does not wait.
        var awaitedMinor: Int?
        /// The images that kube-proxy changes to once the nodes have them; `nil` if it does not wait.
        var awaitedImages: ProxyImages?
        /// The generation's minor release; `nil` in the copy of an older release.
        var minor: Int?
        /// `nil` means no.
        var isUrgent: Bool?

        var generation: Int { followed.number }

        /// Whether the cluster cannot work without the add-on with a key.
        func isRequired(_ key: String) -> Bool {
            Addon.Origin.split(key).origin == .builtIn || index?.addons[key]?.isRequired == true
        }

        var proxy: [JSONValue] { addons.first { $0.name == Component.proxy.rawValue }?.objects ?? [] }

        /// Keeps the former kube-proxy, or leaves that to the machines that know it.
        mutating func holdProxy(until minor: Int, as former: Set?) {
            let name = Component.proxy.rawValue
            guard let place = addons.firstIndex(where: { $0.name == name }) else { return }
            awaitedMinor = minor
            addons.replaceSubrange(place...place, with: former?.addons.filter { $0.name == name } ?? [])
        }

        /// The built-in add-ons, those of the catalogue, and the operator's own.
        func addonSet(without gone: [String] = []) throws -> AddonSet {
            var set = AddonSet([], owner: "cluster")
            for entry in addons {
                var addon = Addon(name: entry.name, objects: entry.objects)
                addon.origin = .builtIn
                set.addons.append(addon)
            }
            for (origin, texts) in [(Addon.Origin.catalogue, catalogue), (.custom, custom)] {
                for (name, text) in (texts ?? [:]).sorted(by: { $0.key < $1.key }) {
                    var addon = try Addon(key: origin.key(of: name), json: Array(text.utf8))
                    addon.pruneRules = index?.addons[addon.key]?.prune ?? []
                    if !gone.contains(addon.key) { set.addons.append(addon) }
                }
            }
            set.released = (index?.kept ?? []).subtracting(set.addons.map(\.key))
            set.revision = AddonSet.Revision(number: generation, created: created ?? "")
            set.isPartial = index == nil || awaitedMinor != nil
            return set
        }

        struct Entry: Codable, Sendable, Equatable {
            var name: String
            var objects: [JSONValue]
        }
    }

    /// The local copy, with which the machine can boot without the store.
    static let cache: FilePath = "/var/lib/kopslite/addons/current.json"

    let nodeState: NodeState
    let clusterState: ClusterState
    /// Where the nodes say which images they have.
    var cluster: (any TrialCluster)?

    /// The current add-ons, and the failure if the store could not be read.
    ///
    /// A generation newer than the one nodeup has sealed is followed at once, because add-ons belong to the cluster and
    /// not to a machine. The exception is a generation that moves pods to another address of the API servers: it has to
    /// wait until this machine knows that address.
    ///
    /// - Throws: ``Failure`` if the local copy cannot be read, or the store cannot and there is no copy.
    func current() async throws -> (set: Set, storeFailure: Failure?) {
        let inputs = try await nodeState.inputs()
        let cached = try await readCache()
        do {
            let generation = try await clusterState.generation(after: Self.newer(inputs.followed, cached?.followed))
            if let cached, cached.followed == generation.followed, cached.index != nil {
                guard let awaited = cached.awaitedMinor, try await isServed(awaited),
                    await areDue(cached.awaitedImages)
                else { return (cached, nil) }
            }
            let config = try await config(of: generation, group: inputs.config.instanceGroup)
            if let cached, config.network.apiAddress != inputs.config.network.apiAddress { return (cached, nil) }
            var set = try await read(generation, config)
            set.minor = config.minor
            // It would reach every node at once. Only a change of the minor costs a look at the other servers.
            let isSettled = cached?.minor == config.minor && cached?.awaitedMinor == nil
            if let minor = config.minor {
                let isEarly = isSettled ? false : try await !isServed(minor)
                let images = ProxyImages(in: set.proxy, after: cached?.proxy ?? [], of: config)
                if isEarly ? true : await !areDue(images) {
                    set.holdProxy(until: minor, as: cached)
                    set.awaitedImages = images
                }
            }
            try await writeCache(set)
            return (set, nil)
        } catch {
            let failure = Failure(error, during: "addons")
            guard let cached else { throw failure }
            return (cached, failure)
        }
    }

    /// Whether no API server says that it is behind a minor release.
    private func isServed(_ minor: Int) async throws -> Bool {
        try await clusterState.servedMinors().allSatisfy { $0 >= minor }
    }

    /// Whether the nodes have been seen to have kube-proxy's next images; without one, its old pod would go for nothing.
    private func areDue(_ images: ProxyImages?) async -> Bool {
        guard let images, let cluster else { return true }
        // The next step reports an API server that does not answer.
        do { return try await images.areDue(in: cluster) } catch { return false }
    }

    /// The sealed secrets and the certificate authority that nodeup has acquired.
    func secrets() async throws -> SecretSource {
        let inputs = try await nodeState.inputs()
        return SecretSource(
            secrets: inputs.secrets,
            authority: inputs.keysets[KeysetName.kubernetes],
            dnsDomain: inputs.config.network.dnsDomain
        )
    }

    private func config(of generation: Generation, group: String) async throws -> NodeConfig {
        let key = "nodes/\(group).json"
        return try decode(NodeConfig.self, try await clusterState.object(key, of: generation), key)
    }

    private func read(_ generation: Generation, _ config: NodeConfig) async throws -> Set {
        var entries: [Set.Entry] = []
        for name in config.controlPlane?.addons ?? [] {
            let key = "addons/\(name).json"
            let objects = try decode([JSONValue].self, try await clusterState.object(key, of: generation), key)
            entries.append(Set.Entry(name: name, objects: objects))
        }
        var texts: [Addon.Origin: [String: String]] = [.catalogue: [:], .custom: [:]]
        for path in generation.manifest.objects.keys {
            guard let (origin, name) = AddonIndex.key(of: path).map(Addon.Origin.split), origin != .builtIn else {
                continue
            }
            texts[origin]?[name] = String(decoding: try await clusterState.object(path, of: generation), as: UTF8.self)
        }
        var index = AddonIndex()
        if generation.manifest.objects[AddonIndex.objectName] != nil {
            index = try AddonIndex(json: await clusterState.object(AddonIndex.objectName, of: generation))
        }
        return Set(
            followed: generation.followed,
            addons: entries,
            custom: texts[.custom],
            catalogue: texts[.catalogue],
            index: index,
            created: generation.manifest.created,
            isUrgent: generation.manifest.urgency.map { _ in true }
        )
    }

    /// nodeup and protokube follow generations independently; the newer one counts.
    private static func newer(_ sealed: FollowedGeneration, _ cached: FollowedGeneration?) -> FollowedGeneration {
        guard let cached, cached.number > sealed.number else { return sealed }
        return cached
    }

    private func decode<Value: Decodable>(_ type: Value.Type, _ bytes: [UInt8], _ key: String) throws -> Value {
        do {
            return try JSONDecoder().decode(type, from: Data(bytes))
        } catch {
            throw Failure(
                .permanent,
                code: "addon-damaged",
                "\(key) of the current generation cannot be parsed",
                hint:
                    "publish again with this release: `kopslite update cluster \(clusterState.boot.clusterName) --yes`"
            )
        }
    }

    /// The add-ons that ``current()`` has returned last.
    func readCache() async throws -> Set? {
        guard let bytes = try await nodeState.node.readIfPresent(Self.cache) else { return nil }
        return try? JSONDecoder().decode(Set.self, from: Data(bytes))
    }

    private func writeCache(_ set: Set) async throws {
        let node = nodeState.node
        try await node.makeDirectory(Self.cache.removingLastComponent(), attributes: FileAttributes(mode: 0o700))
        try await node.write(
            try [UInt8](JSONEncoder.sorted().encode(set)),
            to: Self.cache,
            attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0)
        )
    }
}
