// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Discovery
import Foundation
import KubeAPI
import NodeAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdRecords
@testable import Keys
@testable import Machines

/// A command, and the state in which it is run.
struct Scene: Sendable {
    typealias Preparation = @Sendable (inout Stage) async throws -> Void

    let ground: Ground
    let name: String
    let line: String
    /// Whether it leaves its change for the next update to publish.
    var declares = false
    /// What a command that has to object says, each with parts of the requests that this depends on.
    var findings: [String: [String]] = [:]
    let prepare: Preparation

    /// What finishes it; a recovery that has published leaves the cloud to an update, as it says.
    var repetition: [String] { line.hasPrefix("recover") ? [line, Stage.update] : [line] }

    var title: [String] { [ground.name, name] }

    init(
        _ name: String,
        _ line: String,
        on ground: Ground = .local,
        declares: Bool = false,
        findings: [String: [String]] = [:],
        after lines: [String] = [],
        then more: @escaping Preparation = { _ in }
    ) {
        (self.ground, self.name, self.line, self.declares, self.findings) = (ground, name, line, declares, findings)
        prepare = Self.preparation(lines, then: more)
    }

    static func preparation(_ lines: [String], then more: @escaping Preparation) -> Preparation {
        { stage in
            for line in lines {
                if line == follow { try await letMachinesFollow(on: stage) } else { try await stage.succeed(line) }
            }
            try await more(&stage)
        }
    }
}

extension Stage {
    fileprivate var etcd: EtcdPlace { EtcdPlace(Self.cluster, "main", in: bench.authenticated) }
}

extension Ground {
    var declared: [String] { ["\(create) --node-count 1"] }
    var running: [String] { declared + [Stage.update] }
}

extension Scene {
    private static let update = Stage.update
    private static let running = Ground.local.running
    /// Among the lines of a preparation: the machines report that they run the current generation.
    static let follow = "follow"
    static let grow = "set ig nodes spec.minSize=2 spec.maxSize=2"

    /// What every cloud does.
    static func life(on ground: Ground) -> [Scene] {
        let larger = ["\(ground.create) --node-count 2", update]
        let changes = [
            "set ig nodes spec.minSize=1 spec.maxSize=1", "create ig more", "set ig more spec.minSize=1 spec.maxSize=1",
            ground.name == "vsphere" || ground.isInMemory
                ? "set ig nodes spec.packages=htop" : "set cluster spec.sshAccess=198.51.100.0/24",
        ]
        return [
            Scene("create cluster", ground.declared[0], on: ground, declares: true),
            Scene("first update", update, on: ground, after: ground.declared),
            Scene("update that grows, changes and shrinks", update, on: ground, after: larger + changes),
            Scene("delete cluster", "delete cluster --yes", on: ground, after: ground.running) { stage in
                // As a control plane would.
                let world = GatedWorld(on: stage, through: OpenGate())
                guard ground.options.contains("--dns-zone") else { return }
                try await ClusterZone(of: Stage.cluster, in: stage.bench.repository, world)?.records()
                    .converge(to: ["api.\(Stage.cluster)": ["192.0.2.1"]])
            },
        ]
    }

    /// For a cloud that keeps the keyring.
    static func onFreshRunner(on ground: Ground) -> Scene {
        Scene("create cluster, repeated on a fresh runner", ground.declared[0], on: ground, declares: true) {
            $0.isDisposable = true
        }
    }

    /// Machines in memory have no SSH.
    static let sshKey = Scene(
        "create sshpublickey",
        "create sshpublickey -i key",
        on: .digitalOcean,
        declares: true,
        after: Ground.digitalOcean.running
    )

    static let specs: [Scene] = [
        Scene("create -f", "create -f all.yaml", declares: true) { stage in
            stage.files["all.yaml"] = try await stage.succeed("\(Ground.local.declared[0]) --dry-run -o yaml")
        },
        Scene("replace", "replace -f a.yaml", declares: true, after: running, then: writeReplacements),
        Scene("edit", "edit ig nodes", declares: true, after: running) {
            $0.variables["EDITOR"] = "sed -i 's/Size: 1/Size: 2/'"
        },
        Scene("set", grow, declares: true, after: running),
        Scene("create ig", "create ig more", declares: true, after: running),
        Scene("delete ig", "delete ig more --yes", after: running + ["create ig more", update]),
        Scene("update without changes", update, after: running),
        Scene("revert", "revert 1 --yes", after: running + [grow, "set cluster spec.kubelet.maxPods=50", update]),
        Scene("upgrade", "upgrade cluster --yes", declares: true) { try await runWithStoredKeyring(&$0) },
        Scene("update that skips a minor release", update, findings: ["1.28": ["store", "cloud", "/nodes"]]) { stage in
            try await runWithStoredKeyring(&stage)
            try await stage.succeed("set cluster spec.kubernetesVersion=1.29.1", update)
            try await stage.succeed("set cluster spec.kubernetesVersion=1.30.1")
        },
    ]

    static let keys: [Scene] = {
        let secret = running + ["create secret login -f one", update]
        let followed = running + [follow]
        let added = followed + ["create keypair all", update, follow]
        let promoted = added + ["promote keypair all", update, follow]
        return [
            Scene("create secret", "create secret login -f one", declares: true, after: running),
            Scene("replace a secret", "create secret login -f two --force", declares: true, after: secret),
            Scene("delete secret", "delete secret login --yes", declares: true, after: secret),
            Scene("create keypair all", "create keypair all", declares: true, after: followed),
            Scene("create keypair signing", "create keypair signing", declares: true, after: followed),
            Scene("promote keypair", "promote keypair all", declares: true, after: added),
            Scene("distrust keypair", "distrust keypair all", declares: true, after: promoted),
            Scene("move-keyring", "toolbox move-keyring --yes") { stage in
                try await runWithStoredKeyring(&stage)
                stage.keepsKeyringInStore = false
            },
        ]
    }()

    static let etcd: [Scene] = [
        Scene("etcd backup", "etcd backup", after: running) { stage in
            try await EtcdScene.begin(stage.etcd, members: ["a"])
            let lease = LeaderLease(holder: "control-plane-local-a-1-77", token: 1, renewals: 0)
            try await stage.etcd.registers.write(lease, to: .lease, replacing: nil)
            let taken = stage.now
            // A further request gets the same backup, since one more does no harm.
            stage.meanwhile = { stage in
                _ = try await RequestedBackups(registers: stage.etcd.registers).answer { _ in
                    if try await stage.etcd.backups.list().isEmpty { try await upload(on: stage, taken: taken) }
                    return BackupName(taken: taken, revision: 7)
                }
            }
        },
        Scene("etcd restore", "etcd restore --lost a --yes", after: running) { try await backUp($0) },
        Scene("recover", "recover cluster --from FOLDER/backup --yes", after: running) { stage in
            try await backUp(stage)
            try await stage.succeed("etcd export --out FOLDER/backup")
            stage.store = TestStore()
            try await stage.outside.cloud.delete(Stage.cluster) { _ in }
        },
    ]

    static let metal: [Scene] = [
        Scene("first update", update, on: .metal, after: Ground.metal.declared),
        Scene("enroll", enroll, on: .metal, after: Ground.metal.running),
        Scene("delete cluster", "delete cluster --yes", on: .metal, after: Ground.metal.running + [enroll]),
    ]
    private static let enroll = "toolbox enroll --instance-group nodes --host 10.0.0.7 --ssh-user admin"

    static let inMemory = life(on: .local) + specs + keys + etcd + metal

    /// The commands that need machines and Kubernetes.
    static let fleet: [Scene] = {
        let image = "set ig nodes spec.kubelet.maxPods=50"
        // No finding can be had without the specs, and the keys that authenticate them.
        let base = ["spec", "keyring", "list /", "kopslite-store.json"]
        let ofAddon = base + ["head", "manifest.json", "pki/signing", "addons/kube-dns", "kubernetes"]
        return [
            Scene("rolling-update", "rolling-update cluster --instance-group nodes --yes", on: .fleet) {
                try await $0.succeed("set ig nodes spec.image=bookworm", update)
            },
            Scene("reconcile", "reconcile cluster --yes", on: .fleet, after: [image]),
            Scene("delete instance", "delete instance nodes-1 --yes", on: .fleet),
            Scene("update that drains", update, on: .fleet, after: ["set ig nodes spec.minSize=1 spec.maxSize=1"]),
            Scene(
                "validate without an add-on",
                "validate cluster",
                on: .fleet,
                findings: ["coredns": ofAddon]
            ) { removeDNS(on: $0) },
            Scene(
                "validate with three findings",
                "validate cluster",
                on: .fleet,
                findings: [
                    "stopped": base + ["cloud"], "the disk is full": base + ["cloud", "status", "addresses"],
                    "coredns": ofAddon,
                ]
            ) { stage in
                try await stage.outside.cloud.stop(machine: "nodes-2", of: Stage.cluster)
                let failure = AgentFailure(code: "disk-full", message: "the disk is full")
                try await stage.bench.report(.sample("nodes-1", .failed, failure: failure))
                removeDNS(on: stage)
            },
        ]
    }()

    private static func removeDNS(on stage: Stage) {
        var system = TestSystem(nodes: stage.outside.kube.nodes.map(\.objectName))
        system.deployments = [:]
        stage.outside.kube.system = system
    }

    /// Two files, each of which changes the cluster and all its groups.
    @Sendable static func writeReplacements(_ stage: inout Stage) async throws {
        let text = try await stage.succeed("get all -o yaml")
        for (name, pods) in [("a.yaml", 50), ("b.yaml", 60)] {
            stage.files[name] = text.replacing("\n  role:", with: "\n  kubelet: {maxPods: \(pods)}\n  role:")
                .replacing(
                    "\n  cloudProvider:",
                    with: "\n  sysctlParameters: [vm.swappiness=\(pods)]\n  cloudProvider:"
                )
        }
    }

    private static func letMachinesFollow(on stage: Stage) async throws {
        let repository = stage.bench.repository
        let issuer = try await MachineKeyIssuer(repository.secrets(of: Stage.cluster), now: stage.now)
        let generation = try await repository.generations(of: Stage.cluster).current().number
        for machine in try await repository.resolved(Stage.cluster).machines {
            for agent in machine.role == .node ? ["nodeup"] : ["nodeup", "protokube"] {
                var status = AgentStatus.sample(machine.name, .converged, agent: agent)
                (status.generation, status.started, status.updated) = (generation, stage.now, stage.now)
                try await stage.bench.report(status, with: issuer.key(of: machine))
            }
        }
    }

    /// Creates a cluster with its keyring in the store, whose machines report that they run it.
    private static func runWithStoredKeyring(_ stage: inout Stage) async throws {
        stage.keepsKeyringInStore = true
        for line in running { try await stage.succeed(line) }
        let controlPlane = UpgradeScene.controlPlane
        for (machine, agent) in [(controlPlane, "nodeup"), (controlPlane, "protokube"), ("nodes-1", "nodeup")] {
            try await stage.bench.report(.sample(machine, .converged, agent: agent))
        }
    }

    /// Writes what a running etcd leaves in the store, with a backup.
    private static func backUp(_ stage: Stage) async throws {
        try await EtcdScene.begin(stage.etcd, members: ["a"])
        try await upload(on: stage, taken: stage.now - 60)
    }

    private static func upload(on stage: Stage, taken: Date) async throws {
        let snapshot = Array("a snapshot".utf8)
        let facts = SnapshotFacts(
            size: 10,
            sha256: snapshot.sha256,
            hash: 1,
            revision: 7,
            keys: 3,
            records: 3,
            hashKV: nil
        )
        let record = BackupRecord(
            name: BackupName(taken: taken, revision: 7),
            source: BackupSource(clusterName: Stage.cluster, etcdCluster: "main", identity: "0123", epoch: 1),
            member: "a",
            etcdRelease: "3.4.23",
            reason: .scheduled,
            taken: taken.formatted(.iso8601),
            snapshot: facts,
            chunks: []
        )
        let recipients = try await stage.bench.repository.keyringPlace(of: Stage.cluster).existing().backupRecipients()
        _ = try await stage.etcd.backups.upload("a sample", in: 1, as: record, sealedTo: recipients) {
            try await $0(snapshot)
        }
    }
}
