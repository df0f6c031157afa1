// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// A machine as its cloud lists it, in the same terms for all clouds in which an update launches each machine.
package struct LaunchedMachine: Sendable {
    package enum State: String, Sendable {
        case launching, running, stopped
        /// It has run, and the cloud does not know whether it still does.
        case error
        /// It will never run, so that an update replaces it.
        case failed
    }

    package let name: String
    /// The text that was attached to it at its launch, which says what it was launched from.
    package let mark: String
    package var state = State.launching
    package var zone = ""
    package var address: String?
    package var publicAddress: String?
    package var created: Date?
    /// The IDs of the cluster's volumes that are attached to it.
    package var volumes: [String] = []

    package init(_ name: String, mark: String) {
        self.name = name
        self.mark = mark
    }
}
