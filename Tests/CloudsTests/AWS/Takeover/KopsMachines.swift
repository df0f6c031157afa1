// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import Clouds
import ClusterAPI
import Core
import EtcdManager
import Foundation
import HTTP
import KubeAPI
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import KopsTakeover

/// What runs on moto's instances during a takeover: the API servers of either tool, and the helpers of the freeze.
///
/// It records an issue whenever a write could be lost, or an empty API server could answer.
actor KopsMachines {
    private struct Helper {
        var attempt: String
        var heard: Date
        var serial: Int?
        var isStopped = false, isFenced = false
        var snapshot: JSONValue?
    }

    /// The Deployments in `kube-system`.
    private(set) var replicas = ["coredns": 2, "coredns-autoscaler": 1, "aws-node-termination-handler": 1]
    private(set) var pods: Set<String> = []
    private(set) var snapshots = 0
    private(set) var isRestored = false
    /// Whether one of kops' API servers has ever been stopped.
    private(set) var hasFrozen = false
    private(set) var hasFenced = false
    private var boots = true
    private let kops: KopsFolder

    private let cluster: String
    private let cloud: AWSCloud
    private let folder: KopsFolder
    private let store: any StateStore
    private var snapshot: [UInt8]
    private var machines: [CloudInventory.Machine] = []
    private var helpers: [String: Helper] = [:]
    private var hasNews = true, hasServedSinceSnapshot = true
    private var now = Date()
    private var onTick: @Sendable () async throws -> Void = {}

    init(_ account: KopsAccount, cloud: AWSCloud, kops: KopsFolder, store: any StateStore) {
        (cluster, snapshot, self.cloud, self.store) = (account.cluster, account.snapshot, cloud, store)
        self.kops = kops
        folder = kops["backups/etcd/main/kopslite"]
    }

    private var controlPlanes: [CloudInventory.Machine] { machines.filter { $0.role == .controlPlane } }
    private var hasOwnControlPlane: Bool { controlPlanes.contains { $0.launchDigest != LaunchDigest() } }
    var kopsServes: Bool {
        controlPlanes.contains { $0.launchDigest == LaunchDigest() && helpers[$0.name]?.isStopped != true }
    }

    var serves: Bool { kopsServes || isRestored && hasOwnControlPlane }

    func breakBoot() { boots = false }
    func atEachTick(_ body: @escaping @Sendable () async throws -> Void) { onTick = body }
    /// Changes in the account reach the machines only through this.
    func noteChange() { hasNews = true }
    func replaceSnapshot(with bytes: [UInt8]) { snapshot = bytes }

    func tick(at now: Date) async throws {
        self.now = now
        try await onTick()
        try await look()
        let order = try await folder["order.json"].bytes().map { try JSONValue(parsing: $0) } ?? [:]
        for machine in helpers.keys.sorted() { try await follow(order, on: machine) }
        if kopsServes { hasServedSinceSnapshot = true }
        if hasOwnControlPlane, !isRestored { try await restore() }
        #expect(!(kopsServes && hasOwnControlPlane && isRestored), "both tools have an API")
    }

    private func look() async throws {
        guard exchange(&hasNews, with: false) else { return }
        machines = try await cloud.machines(of: cluster)
        helpers = helpers.filter { helper in machines.contains { $0.name == helper.key } }
    }

    /// As `freeze.py` does.
    private func follow(_ order: JSONValue, on machine: String) async throws {
        guard var helper = helpers[machine] else { return }
        let isOver = order != [:] && (order["attempt"]?.string != helper.attempt || order["action"] == "thaw")
        guard !isOver, helper.isFenced || now.timeIntervalSince(helper.heard) < TimeInterval(Freeze.patience) else {
            if helper.isFenced { try await folder["\(helper.attempt)/\(machine).json"].write(Array("{}".utf8)) }
            helpers[machine] = nil
            return
        }
        guard let serial = order["serial"]?.wholeNumber, serial != helper.serial else { return }
        (helper.serial, helper.heard) = (serial, now)
        if order["action"] != "prepare" {
            helper.isStopped = true
            hasFrozen = true
        }
        if order["action"] == "fence" {
            helper.isFenced = true
            hasFenced = true
        }
        if order["action"] == "snapshot", order["machine"]?.string == machine, helper.snapshot == nil {
            try await folder["\(helper.attempt)/snapshot/0"].write(snapshot)
            helper.snapshot = ["revision": 2, "sha256": .string(snapshot.sha256), "pieces": 1]
            (snapshots, hasServedSinceSnapshot) = (snapshots + 1, false)
        }
        helpers[machine] = helper
        var status: JSONValue = ["serial": .int(serial), "fenced": .bool(helper.isFenced)]
        status["snapshot"] = helper.snapshot
        try await folder["\(helper.attempt)/\(machine).json"].write(status.encoded())
    }

    /// As protokube does.
    private func restore() async throws {
        let place = EtcdPlace(cluster, "main", in: ClusterRepository(store: store).store)
        guard let held = try await place.registers.read(.record) else { return try await standBy() }
        var record = held.value
        guard case .restore(let restore) = record.operation else {
            isRestored = true
            return
        }
        #expect(try await place.backups.list().map(\.name.description) == [restore.backup])
        #expect(!hasServedSinceSnapshot, "kops has taken writes that the snapshot lacks")
        record.operation = nil
        for name in record.members.keys { record.members[name]?.etcdID = 1 }
        try await place.registers.write(record, to: .record, replacing: held.version)
        isRestored = true
    }

    private func standBy() async throws {
        let signed = ClusterRepository(store: store).store
        for machine in controlPlanes where !machine.isLaunchedByKops {
            for agent in boots ? ["nodeup", "protokube"] : ["nodeup"] {
                let phase: AgentPhase = agent == "protokube" ? .waiting : boots ? .converged : .failed
                var report = AgentStatus(
                    agent: agent,
                    instance: machine.name,
                    instanceGroup: machine.instanceGroup,
                    phase: phase,
                    started: now,
                    updated: now
                )
                report.featureLevel = FeatureLevel.current
                if agent == "protokube" { report.isStandingBy = true }
                if !boots {
                    report.failure = AgentFailure(code: "asset-missing", message: "kubelet cannot be downloaded")
                }
                try await signed.write(
                    report.encoded(),
                    to: ClusterLayout(clusterName: cluster).status(of: agent, on: machine.name),
                    when: .always
                )
            }
        }
    }

    func answer(_ request: HTTPRequest) async throws -> HTTPResponse {
        try await look()
        guard serves else {
            throw FetchError(.transient, code: "connection-refused", "no API server answers")
        }
        let path = request.url.prefix { $0 != "?" }.split(separator: "/").dropFirst(2).map(String.init)
        let document = try await serve(request.method, path, (try? JSONValue(parsing: request.body)) ?? [:])
        let absence: JSONValue = ["kind": "Status", "reason": "NotFound", "code": 404]
        return HTTPResponse(status: document == nil ? 404 : 200, body: try (document ?? absence).encoded())
    }

    private func serve(_ method: String, _ path: [String], _ body: JSONValue) async throws -> JSONValue? {
        func list(_ names: some Sequence<String>, with fields: JSONValue = [:]) -> JSONValue {
            ["items": .array(names.map { fields.overlaid(with: ["metadata": ["name": .string($0)]]) })]
        }
        let (name, isDeployment) = (path.last ?? "", path.contains("deployments"))
        switch (method, name) {
        case ("GET", "kube-system"): return ["metadata": ["uid": "the-cluster"]]
        case ("GET", "secrets"): return list(["old"])
        case ("GET", "pods"): return list(pods)
        case ("GET", "leases"):
            return list(machines.map(\.name), with: ["spec": ["renewTime": .string(now.formatted(.iso8601))]])
        case ("GET", "nodes"):
            let spec = try await String(decoding: kops["cluster-completed.spec"].bytes() ?? [], as: UTF8.self)
            let version = try #require(spec.firstMatch(of: /kubernetesVersion: v?(\S+)/)?.1)
            let status: JSONValue = [
                "conditions": [["type": "Ready", "status": "True"]],
                "nodeInfo": ["kubeletVersion": .string("v\(version)")],
            ]
            return list(machines.map(\.name), with: ["status": status])
        case ("GET", _) where isDeployment:
            return replicas[name].map {
                ["metadata": ["labels": ["addon.kops.k8s.io/name": .string(name)]], "spec": ["replicas": .int($0)]]
            }
        case ("PATCH", _) where isDeployment: replicas[name] = body["spec"]?["replicas"]?.wholeNumber
        case ("POST", "pods"):
            let command = body["spec"]?["containers"]?.array?.first?["command"]?.array ?? []
            let settings = try JSONValue(parsing: [UInt8](#require(Data(base64Encoded: command.last?.string ?? ""))))
            helpers[body["spec"]?["nodeName"]?.string ?? ""] = Helper(
                attempt: settings["attempt"]?.string ?? "",
                heard: now
            )
            pods.insert(body["metadata"]?["name"]?.string ?? "")
        case ("DELETE", _):
            if isDeployment { replicas[name] = nil }
            pods.remove(name)
        default: return nil
        }
        return [:]
    }
}
