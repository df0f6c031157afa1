// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI

/// What nodeup tries in a machine's turn or wave: all that restarts kubelet, the runtime or an agent, or can cut it off.
package struct TrialSettings: Sendable, Equatable {
    /// A short digest of it.
    package let digest: String
    /// The same for only what can go back, by which a machine recognises settings that it has had before.
    package let revocableDigest: String
    /// A short digest of each flag, file, task and other value.
    package let entries: Set<String>

    package init(_ config: NodeConfig) throws {
        var lines: [(text: String, goesBack: Bool)] = []
        var entries: Set<String> = []
        for aspect in Aspect.all where aspect.guardedBy == .nodeup {
            guard let value = try aspect.part.json(of: config) else { continue }
            lines.append((try Self.line(aspect, value), aspect.goesBack))
            let members = value.object?.map { JSONValue.object([$0: $1]) } ?? value.array ?? [value]
            for member in members { entries.insert(Self.digest(of: [try Self.line(aspect, member)])) }
        }
        digest = Self.digest(of: lines.map(\.text))
        revocableDigest = Self.digest(of: lines.filter(\.goesBack).map(\.text))
        self.entries = entries
    }

    private static func line(_ aspect: Aspect, _ value: JSONValue) throws -> String {
        "\(aspect.key)=\(String(decoding: try value.encoded(pretty: false), as: UTF8.self))"
    }

    private static func digest(of lines: [String]) -> String {
        String(lines.sorted().joined(separator: "\n").utf8.sha256.prefix(16))
    }
}

extension NodeConfig {
    /// The same configuration with another one's values for some rows of ``Aspect/all``.
    package func taking(from other: NodeConfig, where isTaken: (Aspect) -> Bool) -> NodeConfig {
        var config = self
        for aspect in Aspect.all where isTaken(aspect) { aspect.part.copy(&config, other) }
        return config
    }

    /// The same configuration with another one's release of Kubernetes, and with kubelet's settings for it if that is of the same group.
    package func takingRelease(of former: NodeConfig) -> NodeConfig {
        let settings = former.instanceGroup == instanceGroup ? ["kubelet-flags", "kubelet-configuration"] : []
        var config = taking(from: former) { (["worker-version", "kubelet"] + settings).contains($0.key) }
        config.assets["kube-proxy"] = former.assets["kube-proxy"]
        return config
    }

    /// The secrets that go back together with this configuration's settings.
    package var revocableSecrets: [String] { secrets(readBy: [.kubelet]) + [RegistryLogin.secret] }
}

extension NodeInputs {
    /// The same inputs with former settings, and with those of the former `secrets` that belong to them.
    ///
    /// Keys, authorities and the control plane stay as they are, since they must never go back on one machine alone.
    package func goingBack(to former: NodeConfig, secrets: [String: [UInt8]]) -> NodeInputs {
        var inputs = self
        inputs.config = config.taking(from: former, where: \.goesBack)
        for name in former.revocableSecrets { inputs.secrets[name] = secrets[name] }
        return inputs
    }
}

/// The codes with which a machine reports on a trial.
package enum TrialCode {
    /// It waits for its turn, or for its own verdict.
    package static let waiting = "waits-for-canary"
    /// A program has refused its new settings before anything was restarted.
    package static let refusal = "settings-refused"
    /// Its kubelet does not work.
    package static let kubeletFailure = "kubelet-unhealthy"
}
