// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS

/// Something that one look at the machine has found.
struct Symptom: Sendable {
    enum Kind: Equatable {
        /// The machine does not work if this lasts for so long.
        case fault(after: Duration)
        /// A service has not run for long enough to tell.
        case starting
        /// The API server does not tell.
        case unknown
        case warning
        /// Only its repair matters.
        case maintenance
    }

    typealias Repair = @Sendable (any NodeWriter) async throws -> Void

    var kind: Kind
    /// What it is about, by which a later look recognises it.
    let subject: String
    let failure: Failure
    /// Whether the settings or the agents of a trial can cause it.
    var concernsSettings = false
    /// Whether it is only that a running service has not run for long yet.
    var isRecentStart = false
    /// Restores what is nodeup's own, without harm to any pod.
    var repair: Repair?

    init(_ kind: Kind, of subject: String, _ failure: Failure, concernsSettings: Bool = false) {
        self.kind = kind
        self.subject = subject
        self.failure = failure
        self.concernsSettings = concernsSettings
    }

    /// A loss, which is a fault only if its repair does not help.
    init(lossOf subject: String, _ failure: Failure, repair: @escaping Repair) {
        self.init(.fault(after: .seconds(30)), of: subject, failure)
        self.repair = repair
    }
}
