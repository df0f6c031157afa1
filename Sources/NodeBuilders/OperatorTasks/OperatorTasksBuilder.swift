// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Convergence
package import Core
package import NodeTasks

/// The operator's own tasks, each at its place among nodeup's.
struct OperatorTasksBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        guard let declared = context.config.tasks else { return [] }
        let files = try (FileAssetsBuilder().tasks(for: context) + SecretsBuilder().tasks(for: context)).map(\.id)
        let packages = try PackagesBuilder().tasks(for: context).map(\.id) + [.service(context.runtimeService)]
        return try declared.map { entry in
            var task = try OperatorTask.parse(entry.task)
            if entry.stage == .afterKubelet { task.after.append(.service(KubeletBuilder.service)) }
            // A service may run anything that the spec puts on the machine.
            guard (task as? ServiceTask)?.name.hasSuffix(".service") == true || task is ImageTask else { return task }
            task.after += files + (entry.stage == .beforeRuntime ? [] : packages)
            return task
        }
    }
}

extension NodeConfig {
    /// The IDs of the operator's tasks of a stage.
    func tasks(_ stage: OperatorTask.Stage) -> [TaskID] {
        (tasks ?? []).filter { $0.stage == stage }.map { TaskID($0.name) }
    }

    /// Whether the operator declares a task.
    func hasTask(_ id: TaskID) -> Bool { tasks?.contains { $0.name == id.name } == true }

    /// Whether `spec.packages` has a package, in any version.
    func hasPackage(_ name: String) -> Bool { packages.contains { $0.prefix { $0 != "=" } == name } }

    /// Those among a machine's tasks that are the operator's.
    package func operatorTasks(among all: [any NodeTask]) -> [any NodeTask] {
        let names = Set((tasks ?? []).map(\.name))
        return all.filter { names.contains($0.id.name) }
    }

    /// The failure of a task, which names the field if it is one of the operator's.
    package func attributing(_ failure: Failure?, to id: TaskID) -> Failure? {
        guard var failure, let task = tasks?.first(where: { $0.name == id.name }) else { return failure }
        failure.message = "\(task.field): \(failure.message)"
        return failure
    }
}
