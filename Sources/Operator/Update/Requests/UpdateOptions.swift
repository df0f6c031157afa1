// SPDX-License-Identifier: Apache-2.0
package import Clouds

/// How an update is made, whatever it publishes.
package struct UpdateOptions: Sendable {
    /// Whether to publish the changes without managing machines.
    package var leavesMachines = false
    /// Who creates the resources in the cloud; `nil` for this program.
    package var cloudTarget: CloudTarget?
    /// Whether the plan is for others to read, and so shows only the values that a ``ValueAllowlist`` does.
    package var withholdsFreeText = false
    /// Whether it is a step of a takeover from kops, during whose switch no other update may run.
    package var isOfTakeover = false
    /// Whether a running cluster gets no default that it lacks, since nobody has asked for its update.
    package var keepsDefaults = false
    /// Whether machines are deleted without a drain or a look at their local volumes.
    package var isCloudOnly = false
    /// Whether a group may shrink while the API does not answer, if the termination handler drains it, as with kops.
    package var reliesOnTerminationHandler = false
    /// Whether the plan is only shown, which takes no permission to carry it out.
    package var isPreview = false
    /// Whether adding and removing workers is left to a ``RollingUpdate``, which does so after the control plane.
    package var defersWorkers = false
    /// Whether to publish files whose digests have changed in the file repository, or that nobody else confirms.
    package var acceptsNewDigests = false
    /// Limits that to the files that a refusal has shown, by the digest that it gave for all of them.
    package var expectedDigests: String?
    /// The ``UpdatePlan/digest`` of the only plan that may be applied; `nil` for any.
    package var expectedPlan: String?
    /// Whether to publish specs, secrets and keys that come from an older copy of the store.
    package var acceptsRollback = false
    /// Whether to publish an older minor release of Kubernetes or etcd than the control plane has run.
    package var allowsDowngrade = false
    /// Whether the generation waits for no turn, wave, drain or paused update; one is then published even without changes.
    package var isUrgent = false
    /// Whether machines take the generation without asking its programs first; one is then published unless the current one says so.
    package var skipsSettingsCheck = false
    /// Whether to change the minor release although ``RemovedSettings`` says that a component will not start.
    package var allowsRemovedSettings = false
    /// The command line for which this is a rehearsal in memory, and which a refusal therefore has to name.
    package var rehearsed: String?

    package init() {}

    /// The options with which the same changes have another effect.
    var scope: String {
        let target: String = leavesMachines ? "store" : cloudTarget.map { "\($0)" } ?? "direct"
        return "\(target), defers workers: \(defersWorkers), accepts rollback: \(acceptsRollback)"
    }
}
