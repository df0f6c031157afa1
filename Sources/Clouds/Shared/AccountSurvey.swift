// SPDX-License-Identifier: Apache-2.0
import CloudClients
package import ClusterAPI
import Core

/// What an account certainly lacks for the whole life of a cluster.
package struct AccountSurvey: Sendable {
    package struct Lack: Sendable {
        package let text: String
        /// The lines for a shell that mend it.
        package let commands: [String]
        /// Whether the cluster's first machines could not be launched, which no plan shows.
        package let stopsMachines: Bool

        package init(_ text: String, commands: [String] = [], stopsMachines: Bool = false) {
            self.text = text
            self.commands = commands
            self.stopsMachines = stopsMachines
        }
    }

    /// How far a cluster has come, which decides what is left to ask.
    package enum Stage: Sendable {
        /// It is new, and could not be planned.
        case unplanned
        /// It is new, and its plan has checked what that creates.
        case planned
        /// Its objects count against the quotas already.
        case existing
    }

    package var lacks: [Lack] = []
    /// The questions that the caller may not ask, or that were not answered.
    package var notes: [String] = []
    /// The command that grants all that the cluster needs, if the caller may not ask what it has.
    package var grantOfAll: String?

    package init() {}

    /// The answer to a question; `nil` without one.
    package mutating func asking<Value>(about subject: String, _ calls: () async throws -> Value?) async -> Value? {
        do { return try await calls() } catch {
            note(error, about: subject)
            return nil
        }
    }

    /// Notes a question that has failed, unless the cloud has answered that it does not apply.
    package mutating func note(_ error: any Error, about subject: String) {
        if let failure = error as? Failure, failure.kind == .permanent, !failure.isCloudDenial { return }
        notes.append("\(subject) could not be checked: \(error)")
    }
}

/// A cloud that can tell in one go what an account lacks.
package protocol AccountSurveying: Cloud {
    /// Never fails, since a question without an answer refuses nothing.
    func survey(for cluster: ResolvedCluster, at stage: AccountSurvey.Stage, sharesKeyring: Bool) async -> AccountSurvey
}

/// What an operator needs in a cloud.
package struct OperatorAccess: Sendable {
    /// As the cloud's tools take it.
    package let text: String
    /// Each permission or role, with what it is for.
    package let rows: [[String]]

    package init(text: String, rows: [[String]]) {
        self.text = text
        self.rows = rows
    }
}

extension ResolvedCluster {
    /// The machines beyond its size that a rolling update gives a group which a cloud launches.
    package func surge(of group: InstanceGroup) -> Int {
        let size = group.spec.minSize ?? 0
        guard group.spec.role == SpecRole(.node), size > 0 else { return 0 }
        let stated = group.spec.rollingUpdate?.maxSurge ?? cluster.spec.rollingUpdate?.maxSurge
        return stated?.of(size, roundingUp: true) ?? 1
    }
}
