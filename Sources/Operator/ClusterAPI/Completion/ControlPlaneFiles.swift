// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI

/// What the specs give to control planes alone, for the clouds in which one key opens the whole store.
package struct ControlPlaneFiles {
    private let check: ClusterCheck

    package init(in check: ClusterCheck) { self.check = check }

    /// One warning for each file, hook and task, since workers can read it for a reason that follows "because".
    package func warnings(because reason: String) -> [SpecProblem] {
        let spec = check.cluster.spec
        func isClosed(_ roles: [SpecRole]) -> Bool {
            roles.contains(SpecRole(.controlPlane)) && !roles.contains(SpecRole(.node))
        }
        var items = files(spec.fileAssets, where: isClosed) + hooks(spec.hooks, where: isClosed)
        for group in check.groups where group.spec.role == SpecRole(.controlPlane) {
            let tasks = group.spec.tasks.enumerated().map { number, task in
                let path = task.member(at: "file.path")?.string
                return (SpecPath("spec", "tasks").index(number), path.map { "the file \($0)" } ?? "this task")
            }
            let own = files(group.spec.fileAssets) { _ in true } + hooks(group.spec.hooks) { _ in true } + tasks
            items += own.map { ($0.0, "\($0.1) of the group \(group.metadata.name)") }
        }
        return items.map { path, subject in
            SpecProblem(
                path,
                "workers can read \(subject), because \(reason)",
                remedy: "seal a credential instead, with kopslite create secret SECRET -f FILE --for control-plane"
            )
        }
    }

    /// Machines of any cloud may have their store there.
    func warningsInSpaces() -> [SpecProblem] {
        let isInSpaces = check.store.map { $0.hasPrefix("do://") || $0.contains(".digitaloceanspaces.com") } ?? false
        return isInSpaces ? warnings(because: "a key of Spaces covers a whole bucket") : []
    }

    private func files(_ files: [FileAssetSpec], where isMeant: ([SpecRole]) -> Bool) -> [(SpecPath, String)] {
        files.enumerated().filter { isMeant($1.roles) }.map {
            (SpecPath("spec", "fileAssets").index($0), "the file \($1.place)")
        }
    }

    private func hooks(_ hooks: [HookSpec], where isMeant: ([SpecRole]) -> Bool) -> [(SpecPath, String)] {
        hooks.enumerated().filter { isMeant($1.roles) }.map {
            (SpecPath("spec", "hooks").index($0), $1.name.map { "the hook \($0)" } ?? "this hook")
        }
    }
}
