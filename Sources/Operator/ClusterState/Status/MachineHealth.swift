// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import EtcdRecords
package import FoundationEssentials

/// The state of machines according to their cloud and their last reports.
package struct MachineHealth: Sendable {
    /// The machines in the cloud.
    let launched: [CloudInventory.Machine]
    let board: StatusBoard
    /// The current time, for the age of reports.
    let now: Date
    /// How their cloud works; `nil` if the spec cannot be read.
    package let cloud: CloudFacts?

    package init(launched: [CloudInventory.Machine], board: StatusBoard, now: Date, cloud: CloudFacts?) {
        self.launched = launched
        self.board = board
        self.now = now
        self.cloud = cloud
    }

    /// Why an etcd member is not running.
    package enum Trouble: Sendable, Equatable {
        /// Its machine is stopped.
        case isStopped
        /// Its machine does not exist.
        case isGone
        /// protokube on its machine does not report any more.
        case isSilent
        /// Its machine works, but etcd is not running there.
        case isDown
        /// etcd runs, but has no leader, or most other members that serve get no answer from it.
        case isCutOff
    }

    /// Why a member is not running on a machine; `nil` if it is.
    ///
    /// The member's own report remains when its machine is gone, so it is not enough.
    package func trouble(of report: MemberReport?, on machine: String?) -> Trouble? {
        let controlPlanes = launched.filter { $0.role == .controlPlane }
        if let found = controlPlanes.first(where: { $0.name == machine }) {
            if found.state != "running" { return .isStopped }
        } else if !controlPlanes.isEmpty {
            return .isGone
        }
        guard let machine, let agent = board.report(of: "protokube", on: machine), !agent.isStale(at: now) else {
            return .isSilent
        }
        if report?.isRunning == true, report?.isLeaderless == true { return .isCutOff }
        guard let report, report.isRunning, !report.isSilent, report.data == .good else { return .isDown }
        return nil
    }
}
