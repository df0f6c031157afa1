// SPDX-License-Identifier: Apache-2.0
package import Convergence
package import Core
package import NodeAPI
package import NodeTasks

/// The operator's own tasks, each at its place among nodeup's.
struct OperatorTasksBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard let declared = context.config.tasks else { return [] }
        let files = try (FileAssetsBuilder().tasks(for: context) + SecretsBuilder().tasks(for: context)).map(\.id)
        let packages = try PackagesBuilder().tasks(for: context).map(\.id) + [.service(context.runtimeService)]
        return try declared.filter { $0.field != OperatorTask.successorField }.map { entry in
            var entry = entry
            if entry.isVolumeMount, context.facts.isContainer, let unit = entry.task["service"]?["definition"]?.string {
                // For a path below /dev, systemd would wait for udev, which does not run in a container.
                entry.task["service"]?["definition"] = .string(
                    unit.replacing("What=/dev/", with: "What=/proc/self/root/dev/")
                )
            }
            var task = try adapted(entry, to: context.config)
            if entry.stage == .afterKubelet { task.after.append(.service(KubeletBuilder.service)) }
            // A service may run anything that the spec puts on the machine.
            guard (task as? ServiceTask)?.name.hasSuffix(".service") == true || task is ImageTask else { return task }
            task.after += files + (entry.stage == .beforeRuntime ? [] : packages)
            return task
        }
    }

    private func adapted(_ entry: OperatorTask, to config: NodeConfig) throws -> any DeclaredTask {
        switch try OperatorTask.parse(entry.task) {
        case var image as ImageTask:
            image.isPinned = config.containerRuntime == .containerd
            return image
        case var filesystem as FilesystemTask where entry.isVolumeMount:
            // A cloud's disks come with the machine, but those of an enrolled host may hold raw data.
            filesystem.mayHoldNoise = config.facts.launching.providesDisks
            filesystem.after += config.volumePackages.map { .package($0) }
            return filesystem
        case let task: return task
        }
    }
}

extension OperatorTask {
    fileprivate var isVolumeMount: Bool { field.hasPrefix("spec.volumeMounts") }
}

extension NodeConfig {
    /// The packages that format the disks of `volumeMounts`, unless a task of the operator's installs them.
    var volumePackages: [String] {
        let types = (tasks ?? []).filter(\.isVolumeMount).compactMap { $0.task.member(at: "filesystem.type")?.string }
        return Set(types.map { $0 == "xfs" ? "xfsprogs" : "e2fsprogs" }).filter { !hasTask(.package($0)) }.sorted()
    }

    func tasks(_ stage: OperatorTask.Stage) -> [TaskID] {
        (tasks ?? []).filter { $0.stage == stage }.map { TaskID($0.name) }
    }

    package func hasTask(_ id: TaskID) -> Bool { tasks?.contains { $0.name == id.name } == true }

    /// Whether `spec.packages` has a package, in any version.
    package func hasPackage(_ name: String) -> Bool { packages.contains { $0.prefix { $0 != "=" } == name } }

    /// The failure of a task, which names the field if it is one of the operator's.
    package func attributing(_ failure: Failure?, to id: TaskID) -> Failure? {
        guard var failure, let task = tasks?.first(where: { $0.name == id.name }) else { return failure }
        failure.message = "\(task.field): \(failure.message)"
        return failure
    }
}

extension OperatorTask {
    package static func parse(_ document: JSONValue) throws -> any DeclaredTask {
        let list: JSONValue = ["tasks": [document]]
        guard let task = try TasksFile.parse(list.encoded(), name: "spec.tasks").first as? any DeclaredTask else {
            throw Failure(.permanent, code: "tasks-file-invalid", "spec.tasks has an element that is no task")
        }
        return task
    }
}
