// SPDX-License-Identifier: Apache-2.0
package import Core

/// One of the operator's own tasks, as a machine gets it.
package struct OperatorTask: Codable, Sendable, Equatable {
    /// What has to wait for a task, or what it waits for.
    package enum Stage: String, Codable, Sendable {
        case beforeRuntime, beforeKubelet, afterKubelet
    }

    /// The task's ID, under which a plan shows it.
    package var name: String
    /// Where it is declared, such as `spec.hooks of the cluster`.
    package var field: String
    /// As in a tasks file.
    package var task: JSONValue
    package var stage: Stage
    /// Whether a machine that runs has to be replaced when it comes, goes or changes; `nil` means no.
    package var needsNewMachine: Bool?

    /// The ``field`` of the tasks that 0.5.0 has published for older nodeups; a machine can go back to such a generation.
    package static let successorField = "the upgrade of nodeup"

    package init(name: String, field: String, task: JSONValue, stage: Stage) {
        self.name = name
        self.field = field
        self.task = task
        self.stage = stage
    }
}

extension NodeConfig {
    /// The same configuration without the tasks of ``OperatorTask/successorField`` and their download.
    package var withoutSuccessor: NodeConfig {
        var config = self
        config.assets["nodeup"] = nil
        config.arm64Assets?["nodeup"] = nil
        let others = (tasks ?? []).filter { $0.field != OperatorTask.successorField }
        config.tasks = others.isEmpty ? nil : others
        return config
    }
}
