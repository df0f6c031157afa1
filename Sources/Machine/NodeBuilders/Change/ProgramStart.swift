// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI
import NodeProtocols
import NodeTasks
package import SystemPackage

/// All that kubelet or a static pod is started with, so that it can be asked about its settings beforehand.
package struct ProgramStart: Sendable, Equatable {
    package enum Source: Sendable, Equatable {
        /// A download in the cache.
        case file(FilePath)
        case image(String)
    }

    package let component: Component
    package let source: Source
    package private(set) var arguments: [String]
    /// Each as `NAME=VALUE`.
    package private(set) var variables: [String] = []
    /// The declared files that the arguments name, and those that these name in turn.
    package private(set) var files: [FilePath: [UInt8]] = [:]
    /// What else they name, which may be a file of the machine.
    package private(set) var otherPaths: Set<FilePath> = []

    /// Empty where kubeadm writes the settings.
    package static func all(for inputs: NodeInputs) throws -> [ProgramStart] {
        let context = try NodeContext(inputs)
        guard !context.usesKubeadm else { return [] }
        var declared: [FilePath: [UInt8]] = [:]
        for case let task as FileTask in try NodeGraph.tasks(for: inputs) { declared[task.path] = task.declaredBytes }
        let kubelet = Self(
            component: .kubelet,
            source: .file(NodeInputs.cache.appending(try context.asset("kubelet").sha256)),
            arguments: KubeletFlags(context).list.arguments
        )
        let pods: [Self] = try NamedFiles.pods.compactMap { component in
            let manifest = declared[NodePaths.deferredManifests.appending("\(component.rawValue).json")]
            return try manifest.flatMap { try Self(component, in: JSONValue(parsing: $0)) }
        }
        return ([kubelet] + pods).map { $0.reading(declared) }
    }

    /// The same start once the upgrade is finished; `nil` if it emulates nothing.
    package var withoutEmulation: ProgramStart? {
        var start = self
        start.arguments.removeAll { $0.hasPrefix("--emulated-version=") }
        return start == self ? nil : start
    }

    package var digest: String {
        let contents = files.map { "\($0.key) \($0.value.sha256)" }.sorted()
        return (["\(source)"] + arguments + variables + contents).joined(separator: "\0").utf8.sha256
    }

    private func reading(_ declared: [FilePath: [UInt8]]) -> ProgramStart {
        var start = self
        var words = (arguments + variables).flatMap(FlagFiles.words)
        while let word = words.popLast() {
            let path = FilePath(word).lexicallyNormalized()
            guard path.isAbsolute, path != "/", start.otherPaths.insert(path).inserted else { continue }
            // A flag may name a folder of drop-ins.
            for (file, bytes) in declared where file.starts(with: path) {
                start.files[file] = bytes
                if file == path { words += FlagFiles.words(in: ByteString(bytes: bytes).legible) }
            }
        }
        start.otherPaths.subtract(start.files.keys)
        return start
    }
}

extension ProgramStart {
    /// `nil` if kubelet would first put variables into the arguments.
    private init?(_ component: Component, in manifest: JSONValue) {
        guard let container = manifest["spec"]?["containers"]?.array?.first, let image = container["image"]?.string,
            let command = container["command"]?.array?.compactMap(\.string),
            !command.contains(where: { $0.contains("$(") })
        else { return nil }
        self.init(component: component, source: .image(image), arguments: Array(command.dropFirst()))
        variables = (container["env"]?.array ?? []).map { "\($0["name"]?.string ?? "")=\($0["value"]?.string ?? "")" }
    }
}
