// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// What one machine has just found by connecting to every control plane.
///
/// - Shape: JSON, which protokube serves at ``path`` on ``port``.
package struct ControlPlaneSurvey: Codable, Sendable, Equatable {
    package enum Service: Codable, Sendable, Hashable, Comparable, CustomStringConvertible {
        case etcd(String)
        case apiServer

        package var description: String {
            switch self {
            case .etcd(let name): "etcd \(name)"
            case .apiServer: "the API server"
            }
        }
    }

    package struct Machine: Codable, Sendable, Equatable {
        /// The name of its etcd members.
        package let member: String
        package let address: String
        /// What takes new connections on it, and works.
        package var serving: Set<Service>
        /// Whether its group has no machine on purpose; `nil` means no.
        package var isParked: Bool?

        package init(member: String, address: String, serving: Set<Service>) {
            self.member = member
            self.address = address
            self.serving = serving
        }
    }

    package static let port = UInt16(ControlPlaneConfig.peerPort)
    package static let path = "/control-planes"

    /// What each machine should serve.
    package let services: [Service]
    package let machines: [Machine]

    package init(services: [Service], machines: [Machine]) {
        self.services = services
        self.machines = machines
    }

    package func machine(at address: String) -> Machine? { machines.first { $0.address == address } }

    /// Why a machine cannot be spared; with fewer than three, waiting would never help.
    ///
    /// A machine that is partly down is out of service already, and the change may be its remedy. It only must not take
    /// away what the others cannot do without.
    func objection(toLosing address: String, for purpose: Turn.Purpose, rules: Set<TurnRule>) -> Obstacle? {
        guard machines.count >= 3, let own = machine(at: address) else { return nil }
        let others = machines.filter { $0.address != address }
        let isWhole = own.serving.isSuperset(of: services)
        for service in services {
            let silent = others.filter { !$0.serving.contains(service) }
            let broken = silent.first { $0.isParked != true }
            if isWhole, let broken, rules.contains(.liveCheck) { return .down(service, member: broken.member) }
            // Beside parked members, which count for the quorum too, only what leaves etcd running can go on.
            if service != .apiServer, broken == nil, purpose.leavesEtcdRunning { continue }
            let needed = service == .apiServer ? 1 : machines.count / 2 + 1
            let matters = own.serving.contains(service) || purpose.removesMachine && service != .apiServer
            if matters, others.count - silent.count < needed, rules.contains(.quorumWithoutMachine) {
                return .indispensable(service)
            }
        }
        return nil
    }
}
