// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import PKI
import Platform
import StateStore

/// Reads everything that a node is built from out of the state store, before anything is planned.
///
/// A machine that has been built once keeps its sealed inputs and no longer needs the store: if the store cannot be
/// read, it continues with them and reports the reason.
struct InputLoader {
    let boot: BootConfig
    let store: any StateStore
    let facts: NodeFacts
    /// Reads the key for the secrets of the machine's role.
    let readerKey: @Sendable () async throws -> ReaderKey
    let now: @Sendable () -> Date
    /// The key that this machine was launched with.
    var machineKey: MachineKey?
    /// How far this machine has come, which decides what it may change.
    var stage = NodeStage.new
    /// How long a worker waits for the control plane's address.
    var patience: Duration = .seconds(600)

    /// The inputs to build from, and why they are not from the current generation if they are not.
    struct Outcome {
        var inputs: NodeInputs
        var obstacle: Failure?
        /// When the generation was published, if that is known.
        var created = Date.distantPast
    }

    /// Reads the store, or falls back to the inputs that an earlier run sealed.
    ///
    /// - Throws: ``Failure`` if the store cannot be read and nothing is sealed, or if its contents are not for this
    ///   machine.
    func run(sealed: NodeInputs?, clock: some Clock<Duration>) async throws -> Outcome {
        do {
            return try await fresh(sealed: sealed, clock: clock)
        } catch {
            let failure = Failure(acquiringFrom: store.url, error)
            guard let sealed, sealed.boot == boot else { throw failure }
            return Outcome(inputs: sealed, obstacle: failure)
        }
    }

    /// Refuses to set up a machine that could neither report nor join, which kubelet would only mention in its log.
    ///
    /// - Throws: ``Failure`` `machine-key-unusable` (permanent).
    func checkMachineKey() throws {
        guard stage == .new else { return }
        func unusable(_ reason: String) -> Failure {
            Failure(
                .permanent,
                code: "machine-key-unusable",
                "\(MachineKey.path) \(reason)",
                hint: MachineKeyFile.remedy
            )
        }
        guard let machineKey else { throw unusable("does not exist") }
        guard machineKey.machine == boot.instance else { throw unusable("belongs to machine \(machineKey.machine)") }
        if let end = try machineKey.joinCertificate.map(CertificateInspector.inspect)?.notAfter, end <= now() {
            throw unusable("expired at \(end.formatted(.iso8601)), before this machine had joined")
        }
    }

    private var layout: ClusterLayout { ClusterLayout(clusterName: boot.clusterName) }

    /// The generation that this machine has followed; `nil` if the machine has been given a new identity.
    private func followed(_ sealed: NodeInputs?) -> FollowedGeneration? {
        sealed?.boot.trust == boot.trust ? sealed?.followed : nil
    }

    private func fresh(sealed: NodeInputs?, clock: some Clock<Duration>) async throws -> Outcome {
        let (generation, config) = try await boot.configuration(in: store, after: followed(sealed), now: now())
        let secrets = MachineSecrets(store: store, layout: layout, config: config, key: try await readerKey())
        var inputs = NodeInputs(
            boot: boot,
            followed: generation.followed,
            config: config,
            lock: config.assetsSealed ? try await AssetLock(of: generation) : nil,
            keysets: try await secrets.keysets(),
            joinCertificate: machineKey?.joinCertificate,
            encryptionKey: secrets.encryptionKey,
            laterEncryptionKeys: secrets.laterEncryptionKeys,
            secrets: try await secrets.files(config.secrets),
            apiAddresses: [],
            facts: facts
        )
        (inputs.apiAddresses, inputs.apiAddressesDate) = try await apiAddresses(
            for: config,
            sealed: sealed,
            clock: clock
        )
        inputs.urgency = generation.manifest.urgency
        inputs.skipsPreflight = generation.manifest.skipsPreflight
        let created = try? Date(generation.manifest.created, strategy: .iso8601)
        return Outcome(inputs: inputs, created: created ?? .distantPast)
    }

    /// The addresses at which this machine reaches the API server.
    ///
    /// Several control-plane machines share one address, except on AWS. Without one, each uses its own API server, and
    /// workers read their endpoint records.
    private func apiAddresses(
        for config: NodeConfig,
        sealed: NodeInputs?,
        clock: some Clock<Duration>
    ) async throws -> ([String], Date?) {
        if let address = config.network.apiAddress { return ([address], nil) }
        if config.role == .controlPlane { return ([boot.address], nil) }
        let endpoints = try APIEndpoints(store: store, layout: layout)
        let deadline = clock.now.advanced(by: patience)
        // Each check is a request to an object store, and a control plane takes about a minute to start.
        var pause = Duration.milliseconds(250)
        while true {
            if let found = try await endpoints.addresses(for: config, after: sealed, now: now()) {
                return (found.all, found.date)
            }
            if let sealed, !sealed.apiAddresses.isEmpty { return (sealed.apiAddresses, sealed.apiAddressesDate) }
            guard clock.now < deadline else {
                throw Failure(
                    .waiting,
                    code: "no-api-endpoint",
                    "waited \(patience) for a control-plane machine to publish its address at \(try layout.endpoints())",
                    hint: "see what the control plane reports: `kopslite watch cluster \(layout.clusterName)`"
                )
            }
            try await clock.sleep(until: clock.now.advanced(by: pause), tolerance: nil)
            pause = min(pause * 3 / 2, .seconds(2))
        }
    }
}

extension Failure {
    /// Converts an error of the state store.
    init(acquiringFrom url: String, _ error: any Error) {
        switch error {
        case let failure as Failure: self = failure
        case let error as GenerationError:
            self.init(
                .transient,
                code: error.code,
                "the state store \(url) has no generation that this machine can follow",
                hint: error.hint,
                cause: error
            )
        case let error as KeyringError:
            self.init(.permanent, code: error.code, "a secret cannot be opened", hint: error.hint, cause: error)
        case StoreError.refused(let refusal):
            self.init(
                .permanent,
                code: refusal.code,
                "the state store \(refusal.url) refused this machine's request",
                hint: refusal.hint,
                cause: StoreError.refused(refusal)
            )
        default:
            self.init(
                .transient,
                code: (error as? StoreError)?.code ?? "store-unreadable",
                "the state store \(url) cannot be read",
                hint: "check that the store is there and that this machine may read it",
                cause: error
            )
        }
    }
}
