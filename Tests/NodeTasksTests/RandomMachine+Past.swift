// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeOS
import NodeTesting
import SystemPackage

@testable import NodeTasks

extension RandomMachine {
    /// What a run changed without being asked: undeclared modes, owners and attributes, flags of mounts, and other
    /// lines in the hosts file.
    func takenAway(from after: FakeMachine) -> [String] {
        var lost: [String] = []
        for task in tasks {
            guard let (path, attributes) = Self.kept(by: task), let old = machine.files[path],
                let new = after.files[path],
                old.kind == new.kind
            else { continue }
            if attributes.mode == nil, old.mode != new.mode { lost.append("mode of \(path)") }
            if attributes.owner == nil, old.uid != new.uid { lost.append("owner of \(path)") }
            if attributes.group == nil, old.gid != new.gid { lost.append("group of \(path)") }
            if old.extended != new.extended { lost.append("attributes of \(path)") }
        }
        lost += mountFlags(takenAwayFrom: after)
        let hosts = [machine, after].map { LineFile($0.files["/etc/hosts"]?.bytes ?? []).lines }
        let others = hosts[0].filter { !$0.hasPrefix("10.") && !$0.hasPrefix("# BEGIN") && !$0.hasPrefix("# END") }
        return lost + others.filter { !hosts[1].contains($0) }.map { "line \($0)" }
    }

    /// The kinds of history that matter to this machine's tasks.
    var history: Set<History> {
        let kept = tasks.compactMap(Self.kept).compactMap { machine.files[$0.0] }
        let units = machine.files.filter { $0.key.extension == "service" && $0.value.kind == .symlink }.values
        return Set(History.allCases).filter { kind in
            switch kind {
            case .linkInParent: tasks.contains { $0.id.name.contains(":/config/") || $0.id.name.contains(":/media/") }
            case .carriageReturn: machine.files["/etc/hosts"]?.bytes.contains(0x0D) == true
            case .nameThatIsNotUTF8: machine.files.keys.contains { ByteString($0).text == nil }
            case .accessControlList: kept.contains { !$0.extended.isEmpty }
            case .maskedUnit: units.contains { $0.target == "/dev/null" }
            case .linkedUnit: units.contains { $0.target != "/dev/null" }
            case .mountFlags: machine.mounts.contains { $0.options.contains("nosuid") }
            }
        }
    }

    enum History: CaseIterable {
        case linkInParent, carriageReturn, nameThatIsNotUTF8, accessControlList, maskedUnit, linkedUnit, mountFlags
    }

    /// No task names the opposite of these flags.
    private func mountFlags(takenAwayFrom after: FakeMachine) -> [String] {
        machine.mounts.flatMap { old -> [String] in
            guard let new = after.mounts.last(where: { $0.path == old.path }) else { return [] }
            return ["nosuid", "nodev"].filter { old.options.contains($0) && !new.options.contains($0) }
                .map { "\($0) of \(old.path)" }
        }
    }

    private static func kept(by task: any NodeTask) -> (FilePath, Attributes)? {
        switch task {
        case let task as FileTask where task.ensure == .present: (place(of: task.path), task.attributes)
        case let task as DirectoryTask where task.ensure == .present: (task.path, task.attributes)
        default: nil
        }
    }
}
