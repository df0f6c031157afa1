// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeTasks
package import SystemPackage

/// The files, among those of some tasks, that a program reads only when it starts (``FileReaders``).
struct StartupFiles {
    private let tasks: [any NodeTask]

    init(by program: FileReaders.Program, among tasks: [any NodeTask]) {
        self.tasks = tasks.filter { task in
            task.ownedPaths.contains { FileReaders.of($0)?.once.contains(program) == true }
        }
    }

    private init(_ tasks: [any NodeTask]) { self.tasks = tasks }

    /// Adds the files that are known only from the program's flags.
    func adding(_ named: FlagFiles) -> StartupFiles { StartupFiles(tasks + named.tasks) }

    /// The tasks whose changes require a restart.
    var ids: [TaskID] { tasks.map(\.id) }

    /// The names of the files with the start of their digests, for an annotation that makes kubelet restart a static
    /// pod when it changes.
    ///
    /// The digest of a key reveals nothing, because there are too many possible keys.
    var fingerprint: String {
        tasks.compactMap { $0 as? FileTask }.map { "\($0.path.lastComponent?.string ?? "") \($0.sha256.prefix(12))" }
            .sorted().joined(separator: "; ")
    }
}

extension NodePaths {
    /// Whether nodeup keeps keys or certificates of the cluster at a path in a static pod's own directory.
    package static func isKeyOfPod(_ path: FilePath) -> Bool {
        [apiServer, controllerManager, scheduler].contains(path.removingLastComponent()) && FileReaders.of(path) != nil
            && (["crt", "key", "pub"].contains(path.extension) || path.lastComponent?.string == "encryption.yaml")
    }
}

extension NodeTask {
    /// The files that the task manages.
    package var ownedPaths: [FilePath] { claims.ownedPaths }
}
