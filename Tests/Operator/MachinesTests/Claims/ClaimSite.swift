// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import KubeAPI
import Synchronization
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The machines rack1 and rack2 as real directories, and the claim shop/data on rack2.
///
/// Kubernetes' controllers act whenever a command sleeps.
final class ClaimSite: Sendable {
    /// Runs the real script, with each machine's paths below a folder of its own.
    struct Shell: ForegroundShell {
        let root: String
        /// Is given the name of the step, which is `copy` for the pipe, and the means to run it.
        var around: @Sendable (String, @escaping @Sendable () async throws -> Execution) async throws -> Execution = {
            try await $1()
        }

        func commandLine(_ arguments: [String], at login: SSHLogin) -> [String]? {
            arguments.map { $0 == ClaimSite.directory ? "\(root)/rack\(login.address.suffix(1))\($0)" : $0 }
        }

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
            try await around(arguments.firstIndex(of: "claim.sh").map { arguments[$0 + 1] } ?? "copy") {
                try await DirectShell(otherwise: TestShell()).execute(arguments, at: login, input: input)
            }
        }
    }

    /// A shell would take it for more than a name.
    static let directory = "/opt/claims/pvc-1 $(false) 'data'"
    static let claim: JSONValue = [
        "metadata": ["name": "data", "namespace": "shop", "uid": "claim-1"], "spec": ["volumeName": "pvc-1"],
        "status": ["phase": "Bound"],
    ]

    let root = NSTemporaryDirectory() + "claims-\(UUID())"
    private let bench: Bench
    private let rows = Mutex(0)

    var kube: TestKube { bench.kube }
    var volume: JSONValue? { kube["persistentvolumes"].first }

    init() async throws {
        var bench = try await Bench.withMetal()
        for number in 1...2 {
            try await bench.exportJoin("--instance-group nodes --host 10.0.0.1\(number) --machine rack\(number)")
        }
        bench.kube = TestKube()
        bench.clock = TestClock { [kube = bench.kube] _ in Self.reconcile(kube) }
        self.bench = bench
        kube.nodes = ["rack1", "rack2"].map {
            TestKube.readyNode($0).setting("metadata.labels", to: ["kubernetes.io/hostname": .string($0)])
        }
        kube.hooks.complete = { object in
            guard object["kind"]?.string == "PersistentVolume" else { return object }
            return object.setting("metadata.finalizers", to: ["kubernetes.io/pv-protection"])
        }
        kube["persistentvolumeclaims"] = [Self.claim]
        kube["persistentvolumes"] = [kube.hooks.complete(Self.volume(namespace: "shop", uid: "claim-1"))]
        Self.reconcile(kube)
        try FileManager.default.createDirectory(atPath: path(on: "rack2"), withIntermediateDirectories: true)
        try Data().write(to: URL(fileURLWithPath: path(on: "rack2") + "/rows"))
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    /// As local-path-provisioner makes it.
    static func volume(namespace: String, uid: JSONValue) -> JSONValue {
        let demand: JSONValue = ["key": "kubernetes.io/hostname", "operator": "In", "values": ["rack2"]]
        let annotations: JSONValue = [
            "pv.kubernetes.io/provisioned-by": "rancher.io/local-path", "local.path.provisioner/selected-node": "rack2",
        ]
        let spec: JSONValue = [
            "accessModes": ["ReadWriteOnce"], "capacity": ["storage": "1Gi"], "storageClassName": "local-path",
            "claimRef": ["namespace": .string(namespace), "name": "data", "uid": uid],
            "local": ["path": .string(directory)], "persistentVolumeReclaimPolicy": "Delete",
            "nodeAffinity": ["required": ["nodeSelectorTerms": [["matchExpressions": [demand]]]]],
        ]
        return [
            "apiVersion": "v1", "kind": "PersistentVolume", "spec": spec,
            "metadata": ["name": "pvc-1", "labels": ["tier": "gold"], "annotations": annotations],
        ]
    }

    static func machine(of volume: JSONValue?) -> String? {
        let terms = volume?.member(at: "spec.nodeAffinity.required.nodeSelectorTerms")
        return terms?[0]?["matchExpressions"]?[0]?["values"]?[0]?.string
    }

    static func pod(on node: String?, owner: JSONValue? = .none, phase: String = "Running") -> JSONValue {
        var spec: JSONValue = ["volumes": [["name": "data", "persistentVolumeClaim": ["claimName": "data"]]]]
        if let node { spec["nodeName"] = .string(node) }
        let owners = JSONValue.array(owner.map { [$0] } ?? [])
        return [
            "metadata": ["name": "db-0", "namespace": "shop", "ownerReferences": owners], "spec": spec,
            "status": ["phase": .string(phase)],
        ]
    }

    /// The controllers of volumes and of their protection.
    private static func reconcile(_ kube: TestKube) {
        let uid = kube["persistentvolumeclaims"].first?.member(at: "metadata.uid")?.string
        kube.edit("persistentvolumes") { volumes in
            volumes = volumes.compactMap { volume -> JSONValue? in
                let owner = volume.member(at: "spec.claimRef.uid")?.string
                #expect(owner == nil || owner == uid, "the provisioner deletes a volume that is released")
                if owner == nil, volume.member(at: "metadata.deletionTimestamp")?.string != nil { return .none }
                return volume.setting("status.phase", to: owner == nil ? "Available" : "Bound")
            }
        }
        let isBound = kube["persistentvolumes"].first?.member(at: "spec.claimRef.uid")?.string == uid
        kube.edit("persistentvolumeclaims") { claims in
            claims = claims.map { $0.setting("status.phase", to: isBound ? "Bound" : "Lost") }
        }
    }

    func reconcile() { Self.reconcile(kube) }
    func path(on machine: String) -> String { "\(root)/\(machine)\(Self.directory)" }
    func has(_ machine: String) -> Bool { FileManager.default.fileExists(atPath: path(on: machine)) }

    /// What a machine has beside the claim's directory.
    func drafts(on machine: String) -> [String] {
        let names = try? FileManager.default.contentsOfDirectory(atPath: "\(root)/\(machine)/opt/claims")
        return (names ?? []).filter { $0.hasPrefix(".") }
    }

    /// Where a kubelet would mount the claim for a pod.
    var openMachine: String? {
        volume?.member(at: "spec.claimRef.uid")?.string == "claim-1" ? Self.machine(of: volume) : nil
    }

    /// Whether a machine has every row that a pod has written.
    func isWhole(on machine: String) -> Bool {
        rows.withLock { FileManager.default.contents(atPath: path(on: machine) + "/rows")?.count == $0 }
    }

    /// Runs a short pod if one can start, which has to find all rows, and adds one.
    func write() throws {
        guard let machine = openMachine else { return }
        try #require(isWhole(on: machine), "a pod on \(machine) misses rows")
        try rows.withLock { rows in
            rows += 1
            try Data(repeating: 1, count: rows).write(to: URL(fileURLWithPath: path(on: machine) + "/rows"))
        }
    }

    /// Runs a script in the claim's directory, and returns its output.
    @discardableResult
    func run(_ script: String, on machine: String) async throws -> String {
        let line = ["sh", "-ec", "cd \"$0\"; \(script)", path(on: machine)]
        let end = try await Shell(root: root).execute(line, at: DirectShell.thisMachine, input: [])
        try #require(end.status == 0, "\(end.errorLines)")
        return String(decoding: end.standardOutput, as: UTF8.self)
    }

    func run(_ command: String) async -> Bench.Result { await bench.run(command) }

    func move(
        to machine: String = "rack1",
        _ options: String = "--yes",
        around: (@Sendable (String, @escaping @Sendable () async throws -> Execution) async throws -> Execution)? = nil
    ) async -> Bench.Result {
        var (bench, shell) = (bench, Shell(root: root))
        if let around { shell.around = around }
        bench.shell = shell
        return await bench.run(
            "toolbox move-claim data --namespace shop --name demo.example.com --to",
            machine,
            options
        )
    }
}
