// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeAPI
import NodeProtocols
import NodeTasks
import SystemPackage

/// The operator's files that a component's flags name, and those that these files name in turn.
struct FlagFiles {
    private let component: Component
    /// Each with the name of its volume, and the flag if the component does not start without it.
    private var files: [(name: String, path: String, flag: String?)] = []
    /// The tasks that write them; a file without one comes with the machine's image.
    private(set) var tasks: [any NodeTask] = []

    init(of component: Component, in context: NodeContext) throws {
        self.component = component
        let flags = context.config.flags[component.rawValue] ?? [:]
        for (flag, path) in component.files(in: flags) { add(path, for: flag, isRequired: true) }
        let declared = try Self.declared(in: context)
        for (flag, value) in flags.sorted(by: <) {
            for path in Self.words(in: value) where declared[path] != nil { add(path, for: flag) }
        }
        var next = 0
        while next < files.count {
            if let (task, bytes) = declared[files[next].path] {
                tasks.append(task)
                for path in Self.words(in: ByteString(bytes: bytes).legible) where declared[path] != nil {
                    add(path, for: "file")
                }
            }
            next += 1
        }
    }

    private mutating func add(_ path: String, for flag: String, isRequired: Bool = false) {
        guard !path.isEmpty, !files.contains(where: { $0.path == path }) else { return }
        let name =
            flag.hasSuffix("-file")
            ? String(flag.dropLast("-file".count)) : "flag-" + flag.lowercased().replacing(".", with: "-")
        let isTaken = files.contains { $0.name == name }
        files.append((isTaken ? "\(name)-\(files.count)" : name, path, isRequired ? flag : nil))
    }

    static func words(in text: String) -> [String] {
        text.split { $0.isWhitespace || ",:=\"'[]{}".contains($0) }.map(String.init)
    }

    /// The files of `fileAssets`, of secrets and of the operator's tasks, by their paths.
    private static func declared(in context: NodeContext) throws -> [String: (task: any NodeTask, bytes: [UInt8])] {
        var all: [String: (task: any NodeTask, bytes: [UInt8])] = [:]
        for (file, task) in zip(context.config.files ?? [], try FileAssetsBuilder().tasks(for: context)) {
            all[file.path] = (task, Array(file.contents))
        }
        for (name, bytes) in context.inputs.secrets {
            let path = NodePaths.secrets.appending(name)
            all[path.string] = (Declare.secretFile(path, bytes: bytes), bytes)
        }
        for entry in context.config.tasks ?? [] where entry.stage != .afterKubelet {
            guard let path = entry.task["file"]?["path"]?.string, entry.task["file"]?["ensure"] != "absent" else {
                continue
            }
            all[path] = (
                try OperatorTask.parse(entry.task), Array((entry.task["file"]?["contents"]?.string ?? "").utf8)
            )
        }
        return all
    }

    /// The mounts for a pod that has a directory of its own.
    func mounts(besides directory: FilePath) -> [StaticPod.Mount] {
        files.filter { !FilePath($0.path).isWithin(directory) }.map {
            StaticPod.Mount(name: $0.name, path: $0.path, type: "File", isReadOnly: true)
        }
    }

    /// The tasks that look for the files which nothing declares.
    var checks: [any NodeTask] {
        let written = Set(tasks.flatMap(\.ownedPaths))
        return files.filter { !written.contains(FilePath($0.path)) }.map { file in
            let field = file.flag.flatMap { component.fileFlags[$0] } ?? "extraArgs"
            return RequiredFileTask(path: FilePath(file.path), field: "spec.\(component.section).\(field)")
        }
    }

    /// What the component's manifest has to wait for.
    var needs: [TaskID] { (tasks + checks).map(\.id) }
}

/// Fails if a file is missing, which keeps a running component from being restarted with a flag that names it.
private struct RequiredFileTask: NodeTask {
    struct Step: PlannedStep {
        var change: Change { Change("file", from: .text("missing"), to: .text("required")) }
    }

    let path: FilePath
    let field: String

    var id: TaskID { TaskID("requiredFile:\(field):\(path)") }
    var after: [TaskID] { [] }
    var claims: Claims { Claims(uses: [.path(path)]) }

    func find(on node: any NodeReader) async throws -> Bool? { try await node.status(of: path) == nil ? nil : true }

    func plan(from found: Bool?) -> [Step] { found == nil ? [Step()] : [] }

    func apply(_ step: Step, on node: any NodeWriter) async throws {
        throw Failure(
            .permanent,
            code: "flag-file-missing",
            "\(field) names \(path), which this machine does not have",
            hint: "declare it in spec.fileAssets, or name a secret's file below \(NodePaths.secrets)"
        )
    }
}
