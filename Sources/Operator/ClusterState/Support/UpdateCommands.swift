// SPDX-License-Identifier: Apache-2.0

/// The commands that an update suggests when it is refused or interrupted, complete and ready to run as printed.
package struct UpdateCommands: Sendable, Equatable {
    let clusterName: String
    /// Whether the update only publishes changes, so that these commands must not create machines either.
    package var leavesMachines = false
    /// The options with which the update writes a template, each after a space.
    var template = ""
    /// The generation to revert to; `nil` if the update applies specs.
    var past: Int?
    /// The instance groups that the update deletes.
    package var deletedGroups: [String] = []
    /// The options with which the operator has overridden earlier refusals.
    var overrides: [String] = []
    /// The command that has to be repeated, if this update is only its rehearsal.
    var rehearsed: String?

    package init(
        clusterName: String,
        leavesMachines: Bool = false,
        template: String = "",
        past: Int? = nil,
        deletedGroups: [String] = [],
        overrides: [String] = [],
        rehearsed: String? = nil
    ) {
        self.clusterName = clusterName
        self.leavesMachines = leavesMachines
        self.template = template
        self.past = past
        self.deletedGroups = deletedGroups
        self.overrides = overrides
        self.rehearsed = rehearsed
    }

    /// Applies the specs in the store.
    package var update: String { "kopslite update cluster \(clusterName)\(target)\(template) --yes" }

    /// Goes back to a generation.
    package func revert(to generation: Int) -> String {
        "kopslite revert \(generation) --name \(clusterName)\(target) --yes"
    }

    /// Continues the update after an interruption.
    package var resume: String { deletedGroups.isEmpty || past != nil ? "\(preview) --yes" : preview }

    /// Shows the same update's plan, which is all that a remedy may do with one that deletes machines.
    package var preview: String {
        if let past { return "kopslite revert \(past) --name \(clusterName)\(target)" }
        guard !deletedGroups.isEmpty else { return "kopslite update cluster \(clusterName)\(target)\(template)" }
        return "kopslite delete instancegroup \(deletedGroups.joined(separator: " ")) --name \(clusterName)\(target)"
    }

    /// Repeats the update, so that another option can be added.
    package var retry: String { rehearsed ?? ([resume] + overrides).joined(separator: " ") }

    /// What to do instead of a change that is refused.
    ///
    /// - Parameter current: The number of the current generation; `nil` if it cannot be verified.
    /// - Returns: Words that may continue a sentence.
    package func undo(current: Int?) -> String {
        if past != nil { return "choose another generation: kopslite log \(clusterName)" }
        guard let current else {
            return "undo the change with kopslite replace --force -f FILE, with the previous spec"
        }
        return "undo the change with \(revert(to: current))"
    }

    private var target: String { leavesMachines ? " --target store" : "" }
}
