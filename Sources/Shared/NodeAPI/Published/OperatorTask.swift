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

    /// The ``field`` of the tasks by which a released nodeup installs its successor; later ones pass over them.
    package static let successorField = "the upgrade of nodeup"

    package init(name: String, field: String, task: JSONValue, stage: Stage) {
        self.name = name
        self.field = field
        self.task = task
        self.stage = stage
    }
}
