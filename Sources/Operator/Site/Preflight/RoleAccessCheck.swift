// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import StateStore

/// Performs one machine's accesses to the store.
struct RoleAccessCheck {
    let store: any StateStore
    let machine: ResolvedMachine
    let layout: ClusterLayout
    let trust: [TrustedKey]
    /// The key for the role's secrets; `nil` without a keyring.
    let readerKey: ReaderKey?

    /// The accesses in the order in which a machine makes them.
    var attempts: [(name: String, attempt: () async throws -> Void)] {
        var attempts: [(String, () async throws -> Void)] = [
            ("reads its generation", generation), ("reads its secrets", secrets),
            (
                "reads the addresses of API servers",
                { _ = try await APIEndpoints(store: store, layout: layout).records() }
            ),
            ("writes its status", status),
        ]
        if machine.role == .controlPlane {
            attempts.append(("reads, lists and writes etcd records", etcd))
            attempts.append(("deletes old etcd backups", backups))
        }
        return attempts
    }

    private func current() async throws -> Generation {
        try await GenerationReader(store: store, layout: layout, trust: HeadTrust(trust)).current()
    }

    private func generation() async throws {
        let generation = try await current()
        var names = ["nodes/\(machine.group).json", AssetLock.objectName]
        if machine.role == .controlPlane {
            names += generation.manifest.objects.keys.filter { $0.hasPrefix("addons/") }
        }
        for name in names { _ = try await generation.object(named: name) }
    }

    private func secrets() async throws {
        let reader = SecretReader(machine.role)
        // The attempt before this one tells if the generation is missing or damaged.
        let config = try await unlessDamaged { try await NodeConfig("nodes/\(machine.group).json", in: current()) }
        let files = (config?.secrets ?? []).map(SecretStore.fileName)
        let names = files + (machine.role == .controlPlane ? KeysetName.controlPlane : [])
        for name in names {
            let place = try layout.secret(name, for: reader)
            guard let readerKey else {
                guard try await store.read(place) != nil else { throw missing(place) }
                continue
            }
            let secrets = SecretStore(store: store, layout: layout)
            guard try await secrets.read(name, of: reader, with: readerKey) != nil else { throw missing(place) }
        }
    }

    private func missing(_ key: StoreKey) -> Failure {
        Failure(
            .permanent,
            code: "secret-missing",
            "\(key) is not in the state store",
            hint: "create it without creating machines: kopslite update cluster"
                + " \(layout.clusterName) --target store --yes"
        )
    }

    /// Written next to the agents' reports, which stay untouched.
    private func status() async throws {
        try await store.write(Array("{}\n".utf8), to: Self.statusTrace(of: machine, in: layout), when: .always)
    }

    /// The objects that these checks leave in the store; only an operator may delete them.
    static func traces(of machines: [ResolvedMachine], in layout: ClusterLayout) throws -> [StoreKey] {
        try machines.map { try statusTrace(of: $0, in: layout) } + [etcdTrace(in: layout)]
    }

    private static func statusTrace(of machine: ResolvedMachine, in layout: ClusterLayout) throws -> StoreKey {
        try layout.status(of: "preflight", on: machine.name)
    }

    /// Next to the members' reports.
    private static func etcdTrace(in layout: ClusterLayout) throws -> StoreKey {
        try layout.etcdRegister("main", "reports/preflight.json")
    }

    private func etcd() async throws {
        let identity = try layout.etcdIdentity("main")
        _ = try await store.read(identity)
        _ = try await store.list(StoreKey(parts: Array(identity.parts.dropLast())))
        try await store.write(Array("{}\n".utf8), to: Self.etcdTrace(in: layout), when: .always)
    }

    /// Deletes a backup that does not exist, because writing one would tell machines that the cluster has had an etcd
    /// before.
    private func backups() async throws {
        try await store.remove(try layout.backup("preflight", "0", of: "main"), when: .always)
    }
}
