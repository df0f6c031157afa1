// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import NodeOS
import NodeTesting
import PKI
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import Nodeup

/// What a worker reads from a store, and what it refuses.
@Suite struct InputLoaderTests {
    static let now = Date(timeIntervalSince1970: 1_700_000_000)

    /// A published cluster and a machine that is about to join it as a worker.
    struct Scene: Sendable {
        let store = MemoryStore()
        let keyring: Keyring
        var boot: BootConfig
        let layout: ClusterLayout
        let fixture: Fixture

        init(isSealed: Bool = false, lock: AssetLock? = nil) async throws {
            fixture = try await Fixture()
            var boot = fixture.inputs.boot
            keyring = Keyring(cluster: boot.clusterName, notAfter: .distantFuture)
            boot.trust = keyring.trust
            self.boot = boot
            layout = ClusterLayout(clusterName: boot.clusterName)
            try await SecretStore(store: store, layout: layout).write(
                [1],
                as: "file-login",
                for: .node,
                keyring: keyring,
                when: .absent
            )
            try await APIEndpoints(store: store, layout: layout)
                .publish(
                    EndpointRecord(address: "10.0.0.10", port: 443, updated: InputLoaderTests.now),
                    of: "control-plane-1"
                )
            var config = fixture.inputs.config
            config.assetsSealed = isSealed
            try await publish(config, lock: lock)
        }

        func publish(
            _ config: NodeConfig,
            lock: AssetLock? = nil,
            signers: [SigningKey]? = nil,
            urgency: Urgency? = nil,
            groups: [String] = ["nodes"]
        ) async throws {
            var config = config
            config.secrets = ["login"]
            var objects: [String: [UInt8]] = [:]
            for group in groups { objects["nodes/\(group).json"] = try [UInt8](JSONEncoder().encode(config)) }
            if let lock { objects[AssetLock.objectName] = try [UInt8](JSONEncoder().encode(lock)) }
            let reader = GenerationReader(store: store, layout: layout, trust: HeadTrust(keyring.trust))
            var writer = GenerationWriter(
                store: store,
                layout: layout,
                signers: signers ?? keyring.signing,
                author: "a@b"
            )
            writer.urgency = urgency
            try await writer.publish(
                objects: objects,
                previous: try await reader.head(),
                message: "m",
                now: InputLoaderTests.now
            )
        }

        func acquire(
            _ sealed: NodeInputs? = nil,
            key: ReaderKey? = nil,
            at time: Date = InputLoaderTests.now
        ) async throws -> InputLoader.Outcome {
            let key = try key ?? keyring.key(of: .node)
            // With the permissions of a worker, and no others.
            let access = StoreAccess(of: .node, in: layout, group: boot.instanceGroup, instance: boot.instance)
            return try await InputLoader(
                boot: boot,
                store: RestrictedStore(store, to: access),
                facts: fixture.inputs.facts,
                readerKey: { key },
                now: { time }
            ).run(sealed: sealed, clock: SimulatedClock())
        }
    }

    private func code(_ body: () async throws -> InputLoader.Outcome) async -> String? {
        do {
            return try await body().obstacle?.code
        } catch {
            return (error as? Failure)?.code ?? "\(error)"
        }
    }

    @Test func aWorkerTakesAllItNeedsWithItsOwnPermissions() async throws {
        let scene = try await Scene()
        let inputs = try await scene.acquire().inputs
        #expect(inputs.followed.number == 1 && inputs.followed.trust == scene.keyring.trust)
        #expect(inputs.secrets == ["login": [1]] && inputs.encryptionKey == nil)
        #expect(inputs.apiAddresses == ["10.0.0.10"])
        #expect(inputs.lock == nil)
    }

    @Test func severalControlPlanesAreReachedAtTheirOneAddress() async throws {
        let scene = try await Scene()
        var config = scene.fixture.inputs.config
        config.network.apiAddress = "10.0.0.254"
        try await scene.publish(config)
        #expect(try await scene.acquire().inputs.apiAddresses == ["10.0.0.254"])
    }

    struct Tampering: Sendable, CustomTestStringConvertible {
        var code: String
        var change: @Sendable (Scene) async throws -> Void
        var testDescription: String { code }
    }

    static let tamperings = [
        Tampering(code: "generation-object-altered") { scene in
            let key = try scene.layout.object("nodes/nodes.json", in: 2)
            var bytes = await scene.store.read(key)?.bytes ?? []
            bytes[bytes.count / 2] ^= 1
            try await scene.store.write(bytes, to: key, when: .always)
        },
        Tampering(code: "generation-manifest-mismatch") { scene in
            let key = try scene.layout.manifest(2)
            var bytes = await scene.store.read(key)?.bytes ?? []
            bytes[bytes.count / 2] ^= 1
            try await scene.store.write(bytes, to: key, when: .always)
        },
        Tampering(code: "generation-untrusted") { scene in
            // Signed with somebody else's key, as by another cluster of the same name.
            try await scene.publish(scene.fixture.inputs.config, signers: [SigningKey(notAfter: .distantFuture)])
        },
        Tampering(code: "generation-not-published") { scene in
            try await scene.store.remove(scene.layout.head(), when: .always)
        },
        Tampering(code: "secret-unopened") { scene in
            let other = Keyring(cluster: scene.boot.clusterName, notAfter: .distantFuture)
            try await SecretStore(store: scene.store, layout: scene.layout).write(
                [1],
                as: "file-login",
                for: .node,
                keyring: other,
                when: .always
            )
        },
        Tampering(code: "secret-missing") { scene in
            try await scene.store.remove(scene.layout.secret("file-login", for: .node), when: .always)
        },
    ]

    /// A running machine keeps what it has and reports the reason; one that has never run does nothing.
    @Test(.tier(.integration), arguments: tamperings) func whatWasAlteredIsRefusedByNameAndNothingChanges(
        _ tampering: Tampering
    ) async throws {
        let scene = try await Scene()
        let sealed = try await scene.acquire().inputs
        try await scene.publish(scene.fixture.inputs.config)
        try await tampering.change(scene)
        let outcome = try await scene.acquire(sealed)
        #expect(outcome.obstacle?.code == tampering.code)
        #expect(outcome.inputs == sealed)
        #expect(await code { try await scene.acquire() } == tampering.code)
    }

    /// Anyone who can write to the store can seal a secret to the machines, whose public key is no secret.
    @Test func onlyTheSecretsThatTheGenerationNamesAreAccepted() async throws {
        let scene = try await Scene()
        let secrets = SecretStore(store: scene.store, layout: scene.layout)
        var config = scene.fixture.inputs.config
        config.secretDigests = try await secrets.digests(for: .node)
        try await scene.publish(config)
        let sealed = try await scene.acquire().inputs
        try await secrets.write(
            [2],
            as: "file-login",
            for: .node,
            keyring: scene.keyring,
            when: .always
        )
        let outcome = try await scene.acquire(sealed)
        #expect(outcome.obstacle?.code == "secret-unpublished" && outcome.inputs == sealed)
        config.secretDigests = try await secrets.digests(for: .node)
        try await scene.publish(config)
        #expect(try await scene.acquire(sealed).inputs.secrets == ["login": [2]])
    }

    @Test func aMachineThatWaitsForItsDrainGetsTheNextKubeProxy() async throws {
        let scene = try await Scene()
        let sealed = try await scene.acquire().inputs
        var config = scene.fixture.inputs.config
        let image = Asset(sha256: String(repeating: "7", count: 64), sources: ["http://a/b.tar"], image: "proxy:next")
        (config.kubernetesVersion, config.assets["kube-proxy"]) = ("1.31.0", image)
        try await scene.publish(config)
        let fresh = try await scene.acquire(sealed).inputs
        let held = sealed.preloadingProxy(of: fresh)
        #expect(held.followed == sealed.followed && held.config.kubernetesVersion == sealed.config.kubernetesVersion)
        #expect(held.config.assets["next-kube-proxy"] == image)
        #expect(held.preloadingProxy(of: fresh) == held)
    }

    @Test func onlyTheSignedManifestOfAGenerationMarksItAsUrgent() async throws {
        let scene = try await Scene()
        let urgency = Urgency(order: ["a"])
        try await scene.publish(scene.fixture.inputs.config, urgency: urgency)
        let marked = try await scene.acquire().inputs
        #expect(marked.urgency == urgency)
        try await scene.publish(scene.fixture.inputs.config)
        let plain = try await scene.acquire(marked).inputs
        #expect(plain.urgency == nil)
        let place = try scene.layout.manifest(plain.followed.number)
        var added = try JSONValue(parsing: try #require(await scene.store.read(place)).bytes)
        added["urgency"] = ["order": ["a"]]
        let copied = try #require(await scene.store.read(scene.layout.manifest(marked.followed.number))).bytes
        for forged in [try added.encoded(), copied] {
            try await scene.store.write(forged, to: place, when: .always)
            let outcome = try await scene.acquire(plain)
            #expect(outcome.obstacle != nil)
            #expect(outcome.inputs == plain)
        }
    }

    @Test(arguments: ["pods/1b4e28ba-2fa1-11d2-883f-0016d3cca427/etc-hosts", "pki/kubelet-server-current.pem"])
    func aMachineIsNewOnlyUntilItsKubeletHasRegistered(trace: String) async throws {
        let node = try await Fixture().node
        await node.change { $0.put("", at: "/var/lib/kubelet/pods/1b4e28ba2fa111d2883f0016d3cca427/etc-hosts") }
        #expect(try await NodeStage(on: node) == .new, "a static pod needs no API")
        await node.change { $0.put("", at: FilePath("/var/lib/kubelet/\(trace)")) }
        #expect(try await NodeStage(on: node) == .serving)
        try await node.changeUnit("kubelet.service", .stop)
        #expect(try await NodeStage(on: node) == .booted)
        try await NodeStage.noteConverged(on: node)
        #expect(try await NodeStage(on: node) == .serving)
    }

    @Test func aMachineKnowsWhetherItsPodsRun() async throws {
        let node = FakeNode()
        await node.change { $0.putDirectory("/var/lib/kopslite") }
        #expect(try await NodeStage(on: node) == .new)
        try await NodeStage.noteConverged(on: node)
        #expect(try await NodeStage(on: node) == .serving)
        await node.forgetEffects()
        try await NodeStage.noteConverged(on: node)
        #expect(await node.effects.isEmpty)
        await node.reboot()
        #expect(try await NodeStage(on: node) == .booted)
    }

    @Test func anOlderHeadIsRefused() async throws {
        let scene = try await Scene()
        let head = try #require(await scene.store.read(try scene.layout.head()))
        try await scene.publish(scene.fixture.inputs.config)
        let sealed = try await scene.acquire().inputs
        try await scene.store.write(head.bytes, to: try scene.layout.head(), when: .always)
        #expect(await code { try await scene.acquire(sealed) } == "generation-older")
    }

    @Test func aNewMachineFollowsNothingFromBeforeItsLaunch() async throws {
        var scene = try await Scene()
        scene.boot.minimumGeneration = 2
        #expect(await code { try await scene.acquire() } == "generation-older")
        try await scene.publish(scene.fixture.inputs.config)
        #expect(try await scene.acquire().inputs.followed.number == 2)
    }

    @Test func aGenerationThatIsNotRenewedIsReportedAndStartsNoMachine() async throws {
        let scene = try await Scene()
        let reader = GenerationReader(store: scene.store, layout: scene.layout, trust: HeadTrust(scene.keyring.trust))
        try await GenerationWriter(store: scene.store, keyring: scene.keyring, author: "a@b")
            .publish(objects: reader.current().objects(), previous: reader.head(), message: "m", now: Self.now)
        let end = Self.now + GenerationManifest.lifetime
        let sealed = try await scene.acquire(at: end - 1).inputs
        let outcome = try await scene.acquire(sealed, at: end)
        #expect(outcome.obstacle?.code == "generation-expired" && outcome.inputs == sealed)
        await #expect(throws: Failure.self) { try await scene.acquire(at: end) }
    }

    @Test func noGenerationRevokesTheRecoveryKey() async throws {
        var scene = try await Scene()
        var keyring = scene.keyring
        let offline = keyring.makeRecoveryKeyring()
        scene.boot.trust = keyring.trust
        let sealed = try await scene.acquire().inputs
        #expect(sealed.followed.trust == scene.keyring.trust)
        try await scene.publish(scene.fixture.inputs.config, signers: offline.signing)
        #expect(try await scene.acquire(sealed).inputs.followed.number == 2)
    }

    @Test func aNewMachineNeedsItsOwnKey() async throws {
        let scene = try await Scene()
        let reader = try scene.keyring.key(of: .node)
        let authority = try KeysetGenerator.certificateAuthority(name: "ca", commonName: "ca", now: Self.now)
        let profile = CertificateProfile(commonName: "a", usages: [.client], lifetime: .seconds(60))
        var own = try scene.keyring.key(ofMachine: "nodes-1", with: reader)
        own.joinCertificate = try CertificateIssuer(keyset: authority).issue(profile, now: Self.now).certificate
        func check(_ key: MachineKey?, after seconds: Double = 0, _ stage: NodeStage = .new) throws {
            try InputLoader(
                boot: scene.boot,
                store: scene.store,
                facts: scene.fixture.inputs.facts,
                readerKey: { reader },
                now: { Self.now + seconds },
                machineKey: key,
                stage: stage
            ).checkMachineKey()
        }
        try check(own)
        try check(own, after: 61, .booted)
        #expect(throws: Failure.self) { try check(own, after: 61) }
        #expect(throws: Failure.self) { try check(nil) }
        #expect(throws: Failure.self) { try check(scene.keyring.key(ofMachine: "nodes-2", with: reader)) }
    }

    @Test func anExpiredKeyIsRefused() async throws {
        let scene = try await Scene()
        #expect(await code { try await scene.acquire(at: .distantFuture) } == "generation-key-expired")
    }

    @Test func anothersReaderKeyOpensNothing() async throws {
        let scene = try await Scene()
        let other = ReaderKey(reader: .node)
        #expect(await code { try await scene.acquire(key: other) } == "secret-unopened")
    }

    @Test func aSealedClusterBringsItsLock() async throws {
        let lock = AssetLock(assets: [])
        let scene = try await Scene(isSealed: true, lock: lock)
        #expect(try await scene.acquire().inputs.lock == lock)
        let without = try await Scene(isSealed: true)
        #expect(await code { try await without.acquire() } == "generation-object-unlisted")
    }

    @Test func aWorkerTakesOnlySignedAddressesAndNoneBack() async throws {
        let scene = try await Scene()
        let (key, endpoints) = (
            try scene.keyring.key(of: .controlPlane), try APIEndpoints(store: scene.store, layout: scene.layout)
        )
        var known = scene.fixture.inputs
        known.config.endpointKeys = [try key.endpointKey]
        func follow(adding number: Int, age: Double) async throws -> [String]? {
            let record = EndpointRecord(address: "10.0.1.\(number)", port: 443, updated: Self.now - age)
            try await endpoints.publish(key.signing(record, of: "cp-\(number)"), of: "cp-\(number)")
            let found = try await endpoints.addresses(for: known.config, after: known, now: Self.now)
            (known.apiAddresses, known.apiAddressesDate) = (found?.all ?? [], found?.date)
            return found?.all
        }
        #expect(try await follow(adding: 1, age: 0) == ["10.0.1.1"], "the scene's own record has no signature")
        #expect(try await follow(adding: 2, age: 3600) == ["10.0.1.1"], "an old record is put back")
        #expect(try await follow(adding: 3, age: 5) == ["10.0.1.1", "10.0.1.3"], "another one was slower")
    }
}
