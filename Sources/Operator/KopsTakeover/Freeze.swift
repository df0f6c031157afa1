// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import FoundationEssentials
import KubeAPI
import StateStore

/// Stops the API servers of kops' control planes through a helper on each, which follows the orders in kops' store.
///
/// A helper lets its API server come back when no new order has come for a while, unless it has been fenced. It lives in
/// memory, so an answer to a new order proves that its API server has been down without a break.
final class Freeze {
    typealias Action = FreezeOrder.Action

    /// For how many seconds a helper waits for the next order.
    static let patience = 120
    private static let manifest = "/etc/kubernetes/manifests/kube-apiserver.manifest"
    private static let pods = "/api/v1/namespaces/kube-system/pods"

    private let folder: KopsFolder
    private let journal: TakeoverJournal
    private let image: String
    private let attempt: TakeoverProgress.Attempt
    private var serial: Int

    init(_ attempt: TakeoverProgress.Attempt, of kops: KopsCluster, _ journal: TakeoverJournal) async throws {
        self.attempt = attempt
        self.journal = journal
        folder = kops.freezeFolder
        image = kops.completed.member(at: "spec.containerd.sandboxImage")?.string ?? "registry.k8s.io/pause:3.9"
        serial = try await folder["order.json"].decoded(as: FreezeOrder.self)?.serial ?? 0
    }

    /// Gives an order, and repeats it at each round of the journal for as long as this object lives.
    func order(_ action: Action) async throws {
        journal.heartbeat = { [weak self] in try await self?.write(action) }
        try await write(action)
    }

    private func write(_ action: Action) async throws {
        serial += 1
        let order = FreezeOrder(attempt: attempt.id, serial: serial, action: action, machine: attempt.source)
        try await folder["order.json"].write(encodeForStore(order))
    }

    /// Gives an order, and waits until some machines have carried it out.
    func command(_ action: Action, on machines: [String], within limit: Duration) async throws {
        try await order(action)
        let given = serial
        try await journal.wait("kops' control planes did not \(action)", within: limit, every: .milliseconds(250)) {
            for machine in machines {
                guard let done = try await success(of: machine)?.serial, done >= given else {
                    return "\(machine) has not answered the order to \(action)"
                }
            }
            return nil
        }
    }

    private func answer(of machine: String) async throws -> FreezeAnswer? {
        try await folder["\(attempt.id)/\(machine).json"].decoded(as: FreezeAnswer.self)
    }

    private func success(of machine: String) async throws -> FreezeAnswer? {
        let answer = try await answer(of: machine)
        if let error = answer?.error { throw CommandFailure("on \(machine), \(error)") }
        return answer
    }

    /// The running machines whose API servers stay down until they hear of a thaw.
    func fenced() async throws -> [String] {
        let site = try journal.site
        var fenced: [String] = []
        for machine in try await site.cloud.machines(of: site.name).map(\.name)
        where attempt.controlPlanes.contains(machine) {
            if try await answer(of: machine)?.fenced == true { fenced.append(machine) }
        }
        return fenced
    }

    /// Lets the API servers come back, and waits for them.
    func thaw() async throws {
        try await order(.thaw)
        try await journal.wait("kops' API did not come back", within: .seconds(300)) {
            if let machine = try await fenced().first { return "\(machine) has not answered the order to thaw" }
            // A load balancer without a healthy target also tries the control planes that stand by.
            for _ in 0..<10 {
                if let reason = try await journal.asking({ _ in nil }) { return reason }
            }
            return nil
        }
    }

    /// Removes the orders and the snapshot, after a thaw.
    func clear() async throws {
        journal.heartbeat = {}
        var fenced: [String] = []
        for _ in 0..<30 {
            fenced = try await self.fenced()
            if fenced.isEmpty { return try await folder.clear() }
            try await journal.renew()
            try await journal.world.clock.sleep(for: .seconds(1))
        }
        // The order stays, since a fenced helper that missed it would wait for ever.
        try await folder["\(attempt.id)/snapshot"].clear()
        journal.progress("\(fenced.joined(separator: ", ")) has not confirmed that its API server is back; check it")
    }

    /// Starts new helpers, which ends any earlier ones, and waits until each has all that it needs.
    func prepare() async throws {
        let site = try journal.site
        let machines = attempt.controlPlanes
        try await order(.prepare)
        try await journal.wait("kops' API did not come back", within: .seconds(300)) {
            try await journal.asking { _ in nil }
        }
        let (api, module) = (try await journal.api(), try await site.cloud.storeModule(for: folder.url, of: site.name))
        let nodes = try await api.nodesByName()
        for machine in machines {
            let isARM = nodes[machine]?["metadata"]?["labels"]?["kubernetes.io/arch"] == "arm64"
            try await api.create(pod(on: machine, isARM: isARM, module), in: Self.pods)
        }
        do {
            try await command(.prepare, on: machines, within: .seconds(Self.patience))
        } catch let failure as CommandFailure {
            let advice =
                "see kubectl describe pods --namespace kube-system --selector app=kopslite-freeze, and journalctl -u 'kopslite-freeze-*' on the machine"
            throw CommandFailure(reasons: failure.reasons, details: [advice])
        }
        try await Self.deletePods(in: api)
    }

    static func deletePods(in api: any KubernetesAPI) async throws {
        for pod in try await api.items(at: "\(Self.pods)?labelSelector=app%3Dkopslite-freeze") {
            try await api.delete("\(Self.pods)/\(pod.objectName)")
        }
    }

    /// Has a snapshot taken, and returns its description and its pieces.
    func snapshot() async throws -> (taken: FreezeAnswer.Snapshot, pieces: [KopsFolder]) {
        try await command(.snapshot, on: attempt.controlPlanes, within: .seconds(60))
        var taken: FreezeAnswer.Snapshot?
        try await journal.wait("no snapshot was taken", within: .seconds(900), every: .milliseconds(250)) {
            taken = try await success(of: attempt.source)?.snapshot
            return taken == nil ? "\(attempt.source) takes the snapshot" : nil
        }
        guard let taken else { throw CommandFailure("no snapshot was taken") }
        return (taken, (0..<taken.pieces).map { folder["\(attempt.id)/snapshot/\($0)"] })
    }

    /// A pod that starts the helper as a unit of the machine.
    ///
    /// It runs the machine's own programs, so any image will do.
    private func pod(
        on machine: String,
        isARM: Bool,
        _ module: (source: [UInt8], arguments: [String])
    ) throws -> JSONValue {
        let name = "kopslite-freeze-\(attempt.id)"
        let (aside, fence) = ("/etc/kubernetes/\(name).manifest", "/run/\(name).fence")
        let settings: JSONValue = [
            "attempt": .string(attempt.id), "machine": .string(machine), "patience": .int(Self.patience),
            "manifest": .string(Self.manifest), "aside": .string(aside), "fence": .string(fence),
            "module": .string(String(decoding: module.source, as: UTF8.self)),
            "arguments": .array(module.arguments.map(JSONValue.string)),
        ]
        // In Base64, since both kubelet and systemd expand variables in a command.
        let command = [
            "/usr/bin/nsenter", "--target=1", "--mount", "--", "/usr/bin/systemd-run", "--collect", "--unit=\(name)",
            "--property=ExecStopPost=/bin/sh -c 'test -e \(fence) || test ! -e \(aside) || mv \(aside) \(Self.manifest)'",
            "/usr/bin/python3", "-c", "import base64, sys; exec(base64.b64decode(sys.argv[1]))",
            Data(PackageResources.freeze_py).base64EncodedString(), Data(try settings.encoded()).base64EncodedString(),
        ]
        let folders = ["usr", "lib"] + (isARM ? [] : ["lib64"])
        let container: JSONValue = [
            "name": "freeze", "image": .string(image), "imagePullPolicy": "IfNotPresent",
            "command": .array(command.map(JSONValue.string)),
            "securityContext": ["privileged": true, "runAsUser": 0],
            "volumeMounts": .array(folders.map { ["name": .string($0), "mountPath": "/\($0)", "readOnly": true] }),
        ]
        let spec: JSONValue = [
            "nodeName": .string(machine), "restartPolicy": "Never", "hostPID": true, "hostNetwork": true,
            "automountServiceAccountToken": false, "priorityClassName": "system-node-critical",
            "tolerations": [["operator": "Exists"]],
            "containers": [container],
            "volumes": .array(folders.map { ["name": .string($0), "hostPath": ["path": "/\($0)"]] }),
        ]
        return [
            "apiVersion": "v1", "kind": "Pod",
            "metadata": ["name": "\(name)-\(machine)", "labels": ["app": "kopslite-freeze"]], "spec": spec,
        ]
    }
}
