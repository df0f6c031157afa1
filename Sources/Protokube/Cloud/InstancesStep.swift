// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import KubeAPI
import NodeBuilders
import PKI
import Platform
import StateStore

/// Follows the machines that autoscaling groups launch and terminate: lists them in the store, admits new workers, and
/// cleans up after those that are gone.
///
/// Every control plane does so, without a leader: all of them derive the same changes from the cloud's list, and two answers
/// to one request for keys are equally good.
struct InstancesStep: Step {
    let cloud: any InstanceListing & Attestation
    let nodeState: NodeState
    let clusterState: ClusterState
    let kube: @Sendable () async throws -> KubeClient
    let now: @Sendable () -> Date

    let name = "instances"
    let activity = "admitting new machines"
    let patience: Duration = .seconds(120)
    let cadence: Duration = .seconds(10)
    let isEssential = false

    private static let nodes = "/api/v1/nodes"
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
            let nodes = try await kube().list(Self.nodes).compactMap { $0["metadata"]?["name"]?.string }
            let workers = partial.instances.filter { $0.isRunning && $0.role == .node && !nodes.contains($0.name) }
            try await admit(workers, in: clusterState.open(), observer)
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
        let listed = try await kube.list(Self.nodes)
        let gone = Self.leftovers(among: listed, beside: instances, in: cloud)
        for node in gone { _ = try await kube.delete("\(Self.nodes)/\(node)") }
        let nodes = Set(listed.compactMap { $0["metadata"]?["name"]?.string }).subtracting(gone)
        for (node, id) in Self.unmarked(among: listed, beside: instances).filter({ nodes.contains($0.node) }).prefix(
            Self.limit
        ) {
            let patch: JSONValue = ["metadata": ["annotations": .object([Self.idAnnotation: .string(id)])]]
            _ = try? await kube.merge(patch, into: "\(Self.nodes)/\(node)")
        }
        try await retireControlPlanes(in: store, besides: instances.map(\.name))
        let machines = Self.machines(among: instances, nodes: nodes)
        try await record(machines, in: store)
        // A node is not admitted again, or a pod on its host's network could have its keys.
        try await admit(machines.filter { $0.role == .node && !nodes.contains($0.name) }, in: store, observer)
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
        let gone = (try? await endpoints.records())?.keys.filter { !existing.contains($0) } ?? []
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
            for key in try reports + [layout.admission(of: gone)] { try await store.remove(key, when: .always) }
        }
        try await list.record(addresses: addresses, groups: instances.reduce(into: [:]) { $0[$1.name] = $1.group })
    }

    private func admit(
        _ instances: [CloudInstance],
        in store: any StateStore,
        _ observer: any StepObserver
    ) async throws {
        guard !instances.isEmpty else { return }
        let written = Set(try await store.list(layout.admissions()))
        var refused: [String] = []
        for instance in try instances.filter({ written.contains(try layout.admission(of: $0.name)) }).shuffled().prefix(
            Self.limit
        ) {
            await observer.progress("")
            let admission = try Admission(of: instance.name, in: store, layout: layout)
            guard let request = try await admission.request() else { continue }
            let subject = admission.subject(for: request.recipient)
            if try await cloud.verify(request.proof, of: subject, by: instance) {
                try await admission.grant(keys(of: instance), to: request)
            } else {
                refused.append(instance.name)
            }
        }
        guard !refused.isEmpty else { return }
        throw Failure(
            .waiting,
            code: "admission-refused",
            "the cloud does not confirm the requests for keys of \(refused.sorted().joined(separator: ", "))",
            hint: "a machine asks again after ten minutes; if its clock is right, find out who else writes to the store"
        )
    }

    private func keys(of instance: CloudInstance) async throws -> IssuedKeys {
        guard let authority = try await nodeState.inputs().keysets[KeysetName.kubernetes] else {
            throw Failure(.permanent, code: "keyset-missing", "this machine has no keyset \(KeysetName.kubernetes)")
        }
        var keys = try await cloud.roleKeys().keys(ofInstance: instance.name, as: .node)
        keys.machine.joinCertificate = try CertificateIssuer(keyset: authority).joinCertificate(
            of: instance.name,
            now: now()
        )
        return keys
    }
}
