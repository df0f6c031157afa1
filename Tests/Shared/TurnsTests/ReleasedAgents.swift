// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import Turns

@testable import TurnTesting

/// How the nodeup and the protokube of d607cf8c take turns, with their own names and texts.
struct ReleasedAgents {
    private static let annotation = "kopslite.io/kubelet-settings"
    private static let lease = "kopslite-api-server-restart"

    let machine: String
    let api: any TurnAPI
    let now: Date

    func objection(to request: Trial) async throws -> Obstacle? {
        let settings = request.kubeletSettings
        let own = try await api.object(at: "/api/v1/nodes/\(machine)")
        if own?.annotation("kopslite.io/kubelet-settings-held") == settings { return .rollingUpdate }
        var obstacle = try await election(for: request)
        if obstacle == nil, try await !hasWitness(of: settings) {
            try await annotate("trying \(settings)")
            obstacle = try await others().first { $0.words.first == "trying" && $0.words.count < 3 }.map {
                .canary($0.name)
            }
        }
        // A machine that waits says that it works with its former settings.
        if obstacle != nil { try await annotate("working former") }
        return obstacle
    }

    func tell(_ trial: Trial) async throws {
        let settings = trial.kubeletSettings
        try await annotate(
            trial.phase == .passed ? "working \(settings)" : "trying \(settings) failed \(trial.generation)"
        )
    }

    func takeLease() async throws -> Bool {
        let lease = try await api.object(at: FakeTurnAPI.path(ofLease: Self.lease))
        guard ["", machine].contains(lease?["spec"]?["holderIdentity"]?.string ?? "") else { return false }
        try await write(holder: machine, over: lease)
        return true
    }

    func giveBackLease() async throws {
        let lease = try await api.object(at: FakeTurnAPI.path(ofLease: Self.lease))
        if lease?["spec"]?["holderIdentity"]?.string == machine { try await write(holder: "", over: lease) }
    }

    private func election(for request: Trial) async throws -> Obstacle? {
        let others = try await others()
        if let failed = others.first(where: { $0.words.count == 4 }) { return .failed(on: failed.name) }
        if try await hasWitness(of: request.kubeletSettings) { return nil }
        let canary = others.first { $0.words.first == "trying" || $0.words == ["working", request.kubeletSettings] }
        return canary.map { .canary($0.name) }
    }

    private func hasWitness(of settings: String) async throws -> Bool {
        try await others().contains { $0.words == ["working", settings] && $0.isReady }
    }

    private func others() async throws -> [(name: String, words: [String], isReady: Bool)] {
        try await api.nodes(at: "/api/v1/nodes").filter { $0.objectName != machine }.map {
            ($0.objectName, $0.annotation(Self.annotation)?.split(separator: " ").map(String.init) ?? [], $0.isReady)
        }
    }

    private func annotate(_ text: String) async throws {
        try await api.annotate(machine, with: [Self.annotation: .string(text)])
    }

    /// It replaces the whole object, and with that any annotation.
    private func write(holder: String, over lease: JSONValue?) async throws {
        var object: JSONValue = [
            "metadata": ["name": .string(Self.lease), "annotations": .null],
            "spec": ["holderIdentity": .string(holder), "renewTime": .string(now.formatted(.iso8601))],
        ]
        let path = FakeTurnAPI.path(ofLease: Self.lease)
        guard let version = lease?["metadata"]?["resourceVersion"] else {
            return try await api.post(object, to: String(path.dropLast(Self.lease.count + 1)))
        }
        object["metadata"]?["resourceVersion"] = version
        try await api.patch(path, with: object)
    }
}
