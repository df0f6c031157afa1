// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// The static pods that nodeup declares, and those that kubelet has been given.
///
/// kubelet backs off from a pod that keeps failing, up to five minutes. It therefore has a pod only while the pod's
/// dependencies serve, and each handover changes an annotation, which makes it a new pod without a back-off.
struct StaticPods: Sendable {
    /// Whether kubelet has a pod as it is declared.
    enum PodState: Sendable {
        /// nodeup has not declared it for protokube to start.
        case undeclared
        case absent
        /// kubelet has an earlier version, or one that lacks copies of its files.
        case outdated
        case current
    }

    let node: any NodeWriter
    let now: @Sendable () -> Date
    var source = NodePaths.deferredManifests
    var target = NodePaths.manifests
    /// The time on the clock by which systemd says when a unit started.
    var uptime: @Sendable () -> Duration = { .sinceBoot }

    var log: @Sendable (String) -> Void = { _ in }
    var didHandOver: @Sendable () -> Void = {}
    /// When this process has last handed over any pod.
    let lastHandover = SharedValue<Date>()

    static let kubelet = "kubelet.service"
    /// How long kubelet may take to adopt the pods that ran before it started.
    private static let adoption: Duration = .seconds(10)
    /// The annotation that makes each handover a new pod.
    private static let mark = "kopslite.io/handed-over"
    /// The annotation that comes and goes, so that kubelet sees an update of the same pod.
    private static let nudge = "kopslite.io/nudged"

    /// The file names of the declared pods other than the API server.
    func dependents() async throws -> [String] {
        try await node.list(source).compactMap(\.text).filter { name in
            name.hasSuffix(".json") && !name.hasPrefix(".") && name != NodePaths.apiServerManifest
        }
    }

    /// Those of them that are in a given state.
    func dependents(_ wanted: PodState) async throws -> [String] {
        var names: [String] = []
        for name in try await dependents() where try await podState(of: name) == wanted { names.append(name) }
        return names
    }

    /// Whether a mirror pod is that of the last handover.
    func isHanded(_ mirror: JSONValue, as name: String) async throws -> Bool {
        let marks = try await [mirror, manifest(target.appending(name))].map {
            $0?["metadata"]?["annotations"]?[Self.mark]?.string
        }
        return marks[0] == marks[1]
    }

    /// The generation that nodeup has fully applied; `nil` while it applies one, after a failure, or if unknown.
    func appliedGeneration() async -> Int? {
        let status: AgentStatus
        do { status = try await AgentStatus(parsing: node.read(NodePaths.nodeupStatus)) } catch { return nil }
        return status.phase == .converged ? status.generation : nil
    }

    /// Whether nodeup has applied an urgent generation, and waits for its pods.
    func isUrgent() async throws -> Bool { try await node.status(of: NodePaths.urgentTrial) != nil }

    func podState(of name: String) async throws -> PodState {
        guard let declared = try await declared(name) else { return .undeclared }
        guard try await node.status(of: target.appending(name)) != nil else { return .absent }
        return try await has(declared, as: name) ? .current : .outdated
    }

    /// Whether kubelet has a manifest just as it would get it, with the copies of its files.
    func has(_ manifest: JSONValue, as name: String) async throws -> Bool {
        guard let given = try await given(name)?.manifest, given.withOriginals == manifest else { return false }
        let plan = try await plan(for: manifest, as: name)
        return plan.manifest == given && plan.missing.isEmpty
    }

    func declared(_ name: String) async throws -> JSONValue? { try await manifest(source.appending(name)) }

    /// What kubelet has, as it was declared; earlier releases gave a pod no UID.
    func handed(_ name: String) async throws -> (manifest: JSONValue, uid: String?)? {
        try await given(name).map { ($0.manifest.withOriginals, $0.uid) }
    }

    /// The same with the copies that it mounts, but without the marks of its handover.
    private func given(_ name: String) async throws -> (manifest: JSONValue, uid: String?)? {
        guard var handed = try await manifest(target.appending(name)) else { return nil }
        guard var metadata = handed["metadata"]?.object else { return (handed, nil) }
        let uid = metadata.removeValue(forKey: "uid")?.string
        if var annotations = metadata["annotations"]?.object {
            annotations[Self.mark] = nil
            annotations[Self.nudge] = nil
            metadata["annotations"] = .object(annotations)
        }
        handed["metadata"] = .object(metadata)
        return (handed, uid)
    }

    /// When kubelet was handed a pod, to the second.
    func handoverTime(of name: String) async throws -> Date? {
        try await manifest(target.appending(name))?.annotation(Self.mark).flatMap { try? Date($0, strategy: .iso8601) }
    }

    var working: WorkingManifests { WorkingManifests(node: node) }

    /// Makes a manifest whose pod works the way back, and removes the copies that are left over.
    func keep(_ manifest: JSONValue, as name: String, generation: Int?) async throws {
        let (plan, copies) = (try await plan(for: manifest, as: name), FileCopies(node: node, name: name))
        let withCopies = plan.changed.isEmpty ? plan.manifest : nil
        if plan.changed.isEmpty { try await copies.make(plan) }
        try await working.keep(manifest, withCopies: withCopies, as: name, generation: generation)
        try await copies.removeAll(besides: inUse(name))
    }

    /// The manifests whose copies are needed: the one that kubelet has, and the way back.
    private func inUse(_ name: String) async throws -> [JSONValue] {
        try await [given(name)?.manifest, working.read(name)?.withCopies].compactMap(\.self)
    }

    private func plan(for manifest: JSONValue, as name: String) async throws -> FileCopies.Plan {
        try await FileCopies(node: node, name: name).plan(for: manifest, after: inUse(name))
    }

    /// Makes sure that nodeup is not between writing a newer file and declaring the manifest that belongs to it.
    ///
    /// - Throws: ``Failure`` `pod-files-change` (waiting).
    func requireFiles(of name: String) async throws {
        guard let declared = try await declared(name), let file = try await plan(for: declared, as: name).changed.first,
            await appliedGeneration() == nil, try await !isUrgent()
        else { return }
        throw Failure(
            .waiting,
            code: "pod-files-change",
            "the file \(file) is not the one that \(name) names, and nodeup has not finished",
            hint: "if this lasts, see what stops nodeup: journalctl -u nodeup -u nodeup-follow"
        )
    }

    /// How long kubelet has been running; `nil` if it is not.
    func kubeletUptime() async throws -> Duration? {
        let unit = try await node.unit(named: Self.kubelet)
        return unit.active == "active" ? uptime() - .microseconds(unit.activeSince) : nil
    }

    /// Makes sure that kubelet has run for long enough to replace a running pod promptly.
    ///
    /// If a manifest changes while kubelet adopts its pod, kubelet stops the containers, but waits two minutes for the
    /// old pod's volumes before it starts the new one.
    ///
    /// - Throws: ``Failure`` `kubelet-starts` (waiting).
    func requireSettledKubelet() async throws {
        if try await isKubeletSettled() { return }
        throw Failure(.waiting, code: "kubelet-starts", "kubelet has only just started")
    }

    func isKubeletSettled() async throws -> Bool {
        try await uptime() - .microseconds(node.unit(named: Self.kubelet).activeSince) >= Self.adoption
    }

    /// Hands kubelet a pod as it has last worked, so that a newer manifest is tried only in this machine's turn.
    func start(_ name: String) async throws {
        guard let declared = try await declared(name) else { return }
        try await hand(working.read(name)?.fallback(from: declared) ?? declared, as: name)
    }

    /// Hands kubelet a pod as it is currently declared.
    func hand(_ name: String) async throws {
        guard let declared = try await declared(name) else { return }
        try await working.prepare(for: declared, as: name)
        try await hand(declared, as: name)
    }

    /// Hands kubelet the pod that it has once more, which ends its back-off.
    func renew(_ name: String) async throws {
        if let handed = try await handed(name) { try await hand(handed.manifest, as: name) }
    }

    /// kubelet keeps a UID that a manifest has, and names the pod's log directory after it.
    private func hand(_ manifest: JSONValue, as name: String) async throws {
        let plan = try await plan(for: manifest, as: name)
        try await FileCopies(node: node, name: name).make(plan)
        for file in plan.changed { log("\(name) gets \(file) as it is, which is not as it was declared") }
        var manifest = plan.manifest
        manifest["metadata"]?["annotations"]?[Self.mark] = .string(now().formatted(.iso8601))
        manifest["metadata"]?["uid"] = .string(UUID().uuidString.lowercased().replacing("-", with: ""))
        try await write(manifest, as: name)
        lastHandover.value = now()
        didHandOver()
        log("handed \(name) to kubelet")
    }

    /// Makes kubelet look at a pod again if it is `due`, and otherwise removes what is left of that.
    func nudge(_ name: String, ifDue isDue: Bool) async throws {
        guard var manifest = try await manifest(target.appending(name)),
            var annotations = manifest["metadata"]?["annotations"]?.object
        else { return }
        if case .none = annotations.removeValue(forKey: Self.nudge) {
            guard isDue else { return }
            annotations[Self.nudge] = "true"
        }
        manifest["metadata"]?["annotations"] = .object(annotations)
        try await write(manifest, as: name)
    }

    private func write(_ manifest: JSONValue, as name: String) async throws {
        try await node.write(
            try manifest.encoded(),
            to: target.appending(name),
            attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0)
        )
    }

    /// Withdraws a pod from kubelet if nodeup declares it.
    func take(_ name: String) async throws {
        guard try await manifest(source.appending(name)) != nil,
            try await node.status(of: target.appending(name)) != nil
        else { return }
        try await node.remove(target.appending(name))
        log("withdrew \(name) from kubelet")
    }

    /// A manifest; `nil` if there is none or it cannot be parsed, for example while it is being written.
    private func manifest(_ path: FilePath) async throws -> JSONValue? {
        guard let bytes = try await node.readIfPresent(path, onlyRegular: true) else { return nil }
        return try? JSONValue(parsing: bytes)
    }
}
