// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeProtocols
import StateStore
import SystemPackage

/// The files that ``FlagFiles`` finds for some components, as far as a configuration tells without its secrets' bytes.
struct NamedFiles {
    static let pods: [Component] = [.apiServer, .controllerManager, .scheduler]

    /// Those that a flag names, and those that these files name in turn.
    private(set) var paths: Set<String> = []
    /// Whether a secret is among them, which may name any other.
    let isOpaque: Bool

    init(by components: [Component], in config: NodeConfig) {
        var texts: [String: () -> String] = [:]
        for file in config.files ?? [] { texts[file.path] = { ByteString(bytes: Array(file.contents)).legible } }
        for entry in config.tasks ?? [] {
            guard let file = entry.task["file"], let path = file["path"]?.string else { continue }
            texts[path] = { file["contents"]?.string ?? "" }
        }
        let secrets = Set(config.secrets.map(Self.path))
        var words = components.flatMap { (config.flags[$0.rawValue] ?? [:]).values }.flatMap(FlagFiles.words)
        while let word = words.popLast() {
            guard texts[word] != nil || secrets.contains(word), paths.insert(word).inserted else { continue }
            words += FlagFiles.words(in: texts[word]?() ?? "")
        }
        isOpaque = !paths.isDisjoint(with: secrets)
    }

    static func path(ofSecret name: String) -> String { NodePaths.secrets.appending(name).string }

    func mayInclude(_ path: String) -> Bool { isOpaque || paths.contains(path) }
}

extension NodeConfig {
    /// The secrets that some components may read when they start.
    func secrets(readBy components: [Component]) -> [String] {
        let named = NamedFiles(by: components, in: self)
        return secrets.filter { $0 != Self.gossipSecret && named.mayInclude(NamedFiles.path(ofSecret: $0)) }
    }

    /// The digests of those, and of the files that they may read, by path.
    func digests(readBy components: [Component]) -> [String: String] {
        let named = NamedFiles(by: components, in: self)
        // What only the static pods are known to read must not wait for a trial of kubelet.
        let candidates = components.contains(.kubelet) ? machineFiles : files ?? []
        var digests = Self.digests(of: candidates.filter { named.mayInclude($0.path) })
        for name in secrets(readBy: components) {
            digests[NamedFiles.path(ofSecret: name)] = secretDigests?[SecretStore.fileName(name)] ?? ""
        }
        return digests
    }

    /// The declared files, apart from those that only the static pods read.
    var machineFiles: [NodeFile] {
        guard let files else { return [] }
        let ofPods = NamedFiles(by: NamedFiles.pods, in: self).paths.subtracting(
            NamedFiles(by: [.kubelet], in: self).paths
        )
        return files.filter { !ofPods.contains($0.path) }
    }

    /// The digests of the files that restart a unit, by path.
    var dropIns: [String: String] { Self.digests(of: (files ?? []).filter { $0.path.contains(".service.d/") }) }

    /// Takes some secrets as another configuration has them, or lacks them.
    mutating func take(secrets names: [String], from other: NodeConfig) {
        secrets = (secrets.filter { !names.contains($0) } + other.secrets.filter(names.contains)).sorted()
        for name in names.map(SecretStore.fileName) { secretDigests?[name] = other.secretDigests?[name] }
    }

    private static func digests(of files: [NodeFile]) -> [String: String] {
        files.reduce(into: [:]) { $0[$1.path] = "\($1.mode) \([UInt8]($1.contents).sha256)" }
    }
}
