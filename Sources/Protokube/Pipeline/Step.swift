// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// One thing that protokube converges and keeps converged.
///
/// A step may run again at any time, and does nothing if it has already converged.
protocol Step: Sendable {
    /// Its name in reports, such as `etcd`.
    var name: String { get }
    /// What people read until it has converged, such as `waiting for the API server`.
    var activity: String { get }
    /// How long it may take before it counts as failed; it is still retried after that, slowly.
    var patience: Duration { get }
    /// How often it runs again once it has converged.
    var cadence: Duration { get }
    /// Whether later steps need it. A step that is not essential is reported but blocks nothing.
    var isEssential: Bool { get }

    /// The name of steps that need none of another lane, and thus run while those wait; `nil` needs all earlier steps.
    var lane: String? { get }
    /// Whether it goes on while earlier steps fail, once it has had its turn or they have missed their deadlines.
    var isIndependent: Bool { get }

    /// Whether an essential step holds up later ones after this failure; if not, they have what they need of it.
    func blocks(after failure: Failure) -> Bool
    /// How long to wait before the next attempt after `failure`; `nil` for the default.
    func poll(after failure: Failure) -> Duration?
    /// The same once it has missed its deadline.
    var overduePoll: Duration? { get }

    /// Whether a device event is a reason to run the step now.
    func concerns(_ event: DeviceEvent, hasConverged: Bool) -> Bool

    /// Converges the step, or throws the reason why it cannot.
    ///
    /// - Throws: ``Failure``, ``OutdatedSteps``.
    func converge(_ observer: any StepObserver) async throws
}

extension Step {
    var isEssential: Bool { true }
    var lane: String? { nil }
    var overduePoll: Duration? { nil }
    var isIndependent: Bool { false }
    func blocks(after failure: Failure) -> Bool { true }
    func poll(after failure: Failure) -> Duration? { nil }
    func concerns(_ event: DeviceEvent, hasConverged: Bool) -> Bool { false }
}

/// Thrown by a step when its pipeline has to end because the machine needs other steps.
struct OutdatedSteps: Error {}

/// Follows the progress of a step, so that the watchdog can tell work from a hang.
protocol StepObserver: Sendable {
    /// The step is still at work; an empty text leaves the activity as it is.
    func progress(_ activity: String) async
    /// A part of the step begins, for the waterfall.
    func partBegan(_ name: String) async
    /// The part that began last under this name ends.
    func partEnded(_ name: String) async
}

extension Failure {
    /// Wraps an error that is not a ``Failure`` in a transient one.
    init(_ error: any Error, during step: String) {
        self = error as? Failure ?? Failure(.transient, code: "\(step)-failed", "\(step) failed", cause: error)
    }
}
