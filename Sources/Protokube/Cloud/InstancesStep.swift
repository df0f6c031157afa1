// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeBuilders
import Platform
import StateStore

/// Follows the machines that autoscaling groups launch and terminate: lists them in the store, has new workers admitted, and
/// cleans up after those that are gone.
///
/// Every control plane does so, without a leader: all of them derive the same changes from the cloud's list, and two answers
/// to one request for keys are equally good.
struct InstancesStep: Step {
    let cloud: any InstanceListing
    let nodeState: NodeState
    let clusterState: ClusterState
    let kube: @Sendable () async throws -> KubeClient
    let nodes: @Sendable () async throws -> [JSONValue]
    let admission: AdmissionStep

    let name = "instances"
    let activity = "following the cloud's machines"
    let patience: Duration = .seconds(120)
    let cadence: Duration = .seconds(10)
    let isEssential = false

    static let collection = "/api/v1/nodes"
    /// On a worker's Node: the ID of the machine that has registered it.
    static let idAnnotation = "kopslite.io/instance-id"
    /// Per run, so that other steps get their turn.
    private static let limit = 20

    private var cluster: String { clusterState.boot.clusterName }
    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster) }

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        let instances: [CloudInstance]
        do { instances = try await cloud.instances() } catch let partial as PartialListing {
            // Successors in other zones are needed most during an outage.
            let nodes = Set(try await self.nodes().compactMap { $0["metadata"]?["name"]?.string })
            admission.expect(partial.instances.filter { $0.isRunning && $0.role == .node && !nodes.contains($0.name) })
            throw partial.failure
        }
        guard instances.contains(where: { $0.name == clusterState.boot.instance }) else {
            throw Failure(
                .waiting,
                code: "instance-unlisted",
                "the cloud does not list this machine as one of \(cluster)",
                hint: "check that it has the tags or labels of its cluster and its instance group"
            )
        }
        let (store, kube) = (try clusterState.open(), try await kube())
        let listed = try await self.nodes()
        var gone: [String] = []
        for name in Self.leftovers(among: listed, beside: instances, in: cloud) {
            // The watch may still show the former node of that name.
            let live = try await kube.get("\(Self.collection)/\(name)")
            if let live, Self.leftovers(among: [live], beside: instances, in: cloud).isEmpty { continue }
            try await kube.delete("\(Self.collection)/\(name)")
            gone.append(name)
        }
        let nodes = Set(listed.compactMap { $0["metadata"]?["name"]?.string }).subtracting(gone)
        for (node, id) in Self.unmarked(among: listed, beside: instances).filter({ nodes.contains($0.node) }).prefix(
            Self.limit
        ) {
            let patch: JSONValue = ["metadata": ["annotations": .object([Self.idAnnotation: .string(id)])]]
            _ = try? await kube.merge(patch, into: "\(Self.collection)/\(node)")
        }
        try await retireControlPlanes(in: store, besides: instances.map(\.name))
        let machines = Self.machines(among: instances, nodes: nodes)
        try await record(machines, in: store)
        admission.expect(machines.filter { $0.role == .node && !nodes.contains($0.name) })
    }

    /// The nodes whose machines are gone, also if a new worker has the same name, which could not be admitted otherwise.
    ///
    /// A new control plane needs no admission, and takes over the node of its name.
    static func leftovers(
        among nodes: [JSONValue],
        beside instances: [CloudInstance],
        in cloud: any InstanceListing
    ) -> [String] {
        let byName = Dictionary(instances.map { ($0.name, $0) }) { first, _ in first }
        return nodes.compactMap { node in
            guard let name = node["metadata"]?["name"]?.string else { return nil }
            guard let instance = byName[name] else {
                // A machine that is shutting down may still report its volumes unmounted, which saves six minutes.
                if node.isReady, node["status"]?["volumesInUse"]?.array?.isEmpty == false { return nil }
                return cloud.hasLaunched(node: name, providerID: node["spec"]?["providerID"]?.string) ? name : nil
            }
            if instance.role == .node, let id = instance.id,
                let known = node["metadata"]?["annotations"]?[idAnnotation]?.string
            {
                return known == id ? nil : name
            }
            guard instance.role == .node, let created = instance.created,
                let text = node["metadata"]?["creationTimestamp"]?.string,
                let registered = try? Date(text, strategy: .iso8601)
            else { return nil }
            return registered < created ? name : nil
        }
    }

    /// The workers' nodes that do not name their machines' IDs yet.
    static func unmarked(among nodes: [JSONValue], beside instances: [CloudInstance]) -> [(node: String, id: String)] {
        let plain = Set(
            nodes.filter { $0["metadata"]?["annotations"]?[idAnnotation]?.string == .none }.compactMap {
                $0["metadata"]?["name"]?.string
            }
        )
        return instances.filter { $0.role == .node && plain.contains($0.name) }.compactMap { instance in
            instance.id.map { (instance.name, $0) }
        }
    }

    /// Leaves out the stopped instances of warm pools, for whose reports the CLI would wait for ever.
    static func machines(among instances: [CloudInstance], nodes: Set<String>) -> [CloudInstance] {
        instances.filter { $0.isRunning || $0.role == .controlPlane || nodes.contains($0.name) }
    }

    /// Withdraws the API servers of terminated machines, so that workers stop trying them.
    private func retireControlPlanes(in store: any StateStore, besides existing: [String]) async throws {
        let endpoints = try APIEndpoints(store: store, layout: layout)
        // Anybody who can write to the store can damage these records, which must not keep workers from being admitted.
        let gone =
            try await unlessDamaged { try await endpoints.records() }?.keys.filter { !existing.contains($0) } ?? []
        for machine in gone { try await endpoints.remove(machine) }
    }

    /// The list changes last, so that an interrupted run finds the same machines gone again.
    private func record(_ instances: [CloudInstance], in store: any StateStore) async throws {
        let list = MachineAddresses(store: clusterState.authenticated(store, with: nodeState), layout: layout)
        let addresses = instances.reduce(into: [String: String]()) { $0[$1.name] = $1.address }.filter { !$1.isEmpty }
        let known = try await list.all()
        guard known != addresses else { return }
        for gone in known.keys where addresses[gone] == nil {
            let reports = try ["nodeup", "protokube", "drift"].map { try layout.status(of: $0, on: gone) }
            let requests = try [layout.admission(of: gone), layout.certificateRequest(of: gone)]
            for key in reports + requests { try await store.remove(key, when: .always) }
        }
        try await list.record(addresses: addresses, groups: instances.reduce(into: [:]) { $0[$1.name] = $1.group })
    }
}
