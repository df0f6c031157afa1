// SPDX-License-Identifier: Apache-2.0
import Core
import Discovery
import NodeAPI
import NodeBuilders
import Platform
import StateStore

/// Access to the cluster's part of the state store for one control-plane machine.
struct ClusterState: Sendable {
    let boot: BootConfig
    let open: @Sendable () throws -> any StateStore
    let witness: StoreWitness

    /// - `open` is called for each use, so a store that cannot be opened now may still work later.
    init(
        boot: BootConfig,
        witness: StoreWitness = StoreWitness(),
        open: @escaping @Sendable () throws -> any StateStore
    ) {
        self.boot = boot
        self.witness = witness
        self.open = open
    }

    private var layout: ClusterLayout { ClusterLayout(clusterName: boot.clusterName) }

    /// A store whose objects are checked with some keys, and whose versions are noted for this machine's report.
    func authenticated(_ store: any StateStore, with keys: some AuthenticationKeys) -> any StateStore {
        AuthenticatedStore(store, keys: keys, witness: witness)
    }

    /// What `validate` compares the store with; of hundreds of backups only the newest, since every report has them.
    var stamps: [String: Int] {
        let shared = witness.stamps.filter { [.etcdRecord, .addresses].contains(ProtectedObject(at: $0.key)) }
        let backups = shared.filter(\.key.isOfBackups).sorted { $0.value > $1.value }
        let reported = shared.filter { !$0.key.isOfBackups }.map(\.self) + backups.prefix(Self.reportedBackupObjects)
        return reported.reduce(into: [:]) { $0[$1.key.parts.dropFirst().joined(separator: "/")] = $1.value }
    }

    private static let reportedBackupObjects = 24

    /// The current generation, verified against the one that was followed last.
    func generation(after followed: FollowedGeneration) async throws -> Generation {
        try await reaching { store in
            do {
                return try await generation(after: followed, in: store)
            } catch GenerationError.older {
                // nodeup may have followed a newer head than the one that an idle store repeats.
                try await (store as? IdleStore)?.forget(layout.head())
                return try await generation(after: followed, in: store)
            }
        }
    }

    private func generation(after followed: FollowedGeneration, in store: any StateStore) async throws -> Generation {
        try await GenerationReader(store: store, layout: layout, trust: HeadTrust(boot.trust(after: followed.trust)))
            .current(after: followed)
    }

    /// A verified object of a generation.
    func object(_ name: String, of generation: Generation) async throws -> [UInt8] {
        try await reaching { _ in try await generation.object(named: name) }
    }

    /// Replaces this machine's status report.
    func write(status bytes: [UInt8], with key: MachineKeyFile) async throws {
        try await reaching {
            try await authenticated($0, with: key)
                .write(bytes, to: layout.status(of: "protokube", on: boot.instance), when: .always)
        }
    }

    /// Publishes this machine's API server, unless the store already has its address with that key's signature.
    func write(_ endpoint: EndpointRecord, signedWith key: ReaderKey?) async throws {
        try await reaching { store in
            let carrier = StoreCarrier(
                try APIEndpoints(store: store, layout: layout),
                keys: try key.map { [try $0.endpointKey] }
            )
            try await carrier.carry(
                [boot.instance: key?.signing(endpoint, of: boot.instance) ?? endpoint],
                from: boot.instance
            )
        }
    }

    /// The records that one of some keys has signed.
    func endpoints(signedWith keys: [ReaderKey]) async throws -> Endpoints {
        try await reaching {
            try await StoreCarrier(APIEndpoints(store: $0, layout: layout), keys: keys.map { try $0.endpointKey })
                .records()
        }
    }

    /// The minor releases of the API servers, as far as their protokubes say so.
    func servedMinors() async throws -> [Int] {
        try await reaching { store in
            // With an answer that is repeated, this machine would put back the kube-proxy that another has replaced.
            try await (store as? IdleStore)?.forget(layout.endpoints())
            return try await APIEndpoints(store: store, layout: layout).records().values.compactMap(\.minor)
        }
    }

    /// The addresses of the cluster's machines, by name.
    func addresses(_ keys: NodeState) async throws -> [String: String] {
        try await reaching {
            try await MachineAddresses(store: authenticated($0, with: keys), layout: layout).all()
        }
    }

    /// The instance group of each machine that an operator has enrolled, or an autoscaling group has launched.
    func groups(_ keys: NodeState) async throws -> [String: String] {
        let isEnrolled = try await keys.inputs().config.facts.launching.roster == .enrollment
        return try await reaching {
            let list = MachineAddresses(store: authenticated($0, with: keys), layout: layout)
            guard isEnrolled else { return try await list.groups() }
            return try await list.hosts().reduce(into: [:]) { $0[$1.name] = $1.group }
        }
    }

    /// Uses the store and converts its errors to failures.
    @discardableResult
    private func reaching<Value: Sendable>(
        _ body: (any StateStore) async throws -> Value
    ) async throws -> Value {
        do {
            return try await body(try open())
        } catch let error as GenerationError {
            throw Failure(.transient, code: error.code, "\(error)", hint: error.hint)
        } catch let failure as Failure {
            throw failure
        } catch let error as StoreError {
            throw Failure(
                .transient,
                code: error.code,
                "the state store \(boot.store) cannot be used",
                hint: error.hint,
                cause: error
            )
        }
    }
}
