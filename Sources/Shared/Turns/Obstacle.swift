// SPDX-License-Identifier: Apache-2.0
package import NodeAPI

/// Why a machine has to wait.
package enum Obstacle: Sendable, Equatable, CustomStringConvertible {
    case taken(TurnReport)
    /// Somebody else has changed the Lease at the same time.
    case contended
    case down(ControlPlaneSurvey.Service, member: String)
    case indispensable(ControlPlaneSurvey.Service)
    case rebooting(String)
    case canary(String)
    case failed(on: String)
    case abandoned(by: String)
    /// These machines have gone down with the change, or have never ended their trials.
    case deaths([String])
    case groupLimit(Int, unavailable: [String])
    case rollingUpdate
    /// No control plane has decided on a worker's request yet.
    case unanswered
    /// What a control plane has said about a worker's group.
    case reported(String)
    /// The request for a turn has failed with this error.
    case noAnswer(String)
    /// That control plane comes first in an urgent generation.
    case predecessor(String)
    /// Other machines are on trial together with this one, so none of them may begin an untried change.
    case trialUnderWay

    /// Whether it ends within minutes, unless something fails.
    package var isBrief: Bool {
        switch self {
        case .taken, .contended, .canary, .unanswered, .predecessor, .trialUnderWay: true
        default: false
        }
    }

    /// Words that follow "because".
    package var description: String {
        switch self {
        case .taken(let turn): "\(turn)"
        case .contended: "another machine has asked for its turn at the same time"
        case .down(let service, let member): "\(service) does not serve on the control plane of member \(member)"
        case .indispensable(.apiServer): "no other API server serves"
        case .indispensable(let service): "\(service) would have no quorum without this machine"
        case .rebooting(let machine): "\(machine) has its turn for an unattended reboot"
        case .canary(let machine): "\(machine) tries the change first"
        case .failed(let machine): "the change has failed on \(machine)"
        case .abandoned(let machine): "\(machine) was deleted before the change had worked on it"
        case .deaths(let machines): "\(Self.listing(machines)) have not got through the change"
        case .groupLimit(let limit, let machines):
            "its group may have \(limit) out of service, and has \(Self.listing(machines))"
        case .rollingUpdate: "it waits for its turn in a rolling update"
        case .unanswered: "no control plane has given it a place in a wave yet"
        case .reported(let words): words
        case .noAnswer(let error): "the API server does not say whether it is its turn: \(error)"
        case .predecessor(let machine):
            "\(machine) has neither passed the urgent change nor been silent for five minutes"
        case .trialUnderWay: "it finishes the trial of an earlier change first"
        }
    }

    private static func listing(_ machines: [String]) -> String {
        machines.sorted().prefix(3).joined(separator: ", ")
            + (machines.count > 3 ? " and \(machines.count - 3) more" : "")
    }
}
