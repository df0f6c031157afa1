// SPDX-License-Identifier: Apache-2.0
import Etcd

/// Machines that are no longer declared, and the etcd members that leave before the machines are deleted.
package struct MachineRemoval: Sendable, Equatable {
    /// All of them, sorted.
    package var machines: [String] = []
    /// The control-plane machines among them.
    var controlPlanes: Set<String> = []
    /// Those among them by which groups that launch their own machines get smaller.
    var retired: [String] = []
    /// The etcd members that are no longer declared.
    var departures: [MemberRemoval] = []

    /// The machines that are gone already, but whose addresses show that an earlier update has not cleaned up after them.
    var departed: [String] = []
    /// The running machines among them that this update drains.
    var drained: [String] = []
    var parking = Parking()
    /// The machines of groups among which the cloud chooses those that go, once this update has taken effect.
    var candidates: [String] = []
    /// The machines that an urgent update leaves, and with them the whole cloud.
    package var spared: [String] = []

    /// Every machine that may be gone afterwards, sorted.
    var endangered: [String] { Set(machines + parking.machines + candidates).sorted() }

    /// The machines to keep until their members and pods have left.
    var retained: Set<String> { Set(drained + retired).union(departures.isEmpty ? [] : controlPlanes) }

    /// The steps in their order, one line each; empty if the order does not matter.
    var order: [String] {
        let leaving = departures.map { departure in
            let names = departure.members
            let subject =
                names.count == 1 ? "member \(names[0]) leaves" : "members \(names.joined(separator: ", ")) leave"
            return
                "\(subject) etcd \(departure.etcdCluster)\(names.count == 1 ? "" : " one at a time"), which keeps its"
                + " quorum"
        }
        let last = [(drained, "drained"), (retained.sorted(), "deleted")].filter { !$0.0.isEmpty }
            .map { names, action in names.map { "machine/\($0)" }.joined(separator: ", ") + ": \(action)" }
        let first: [String] = leaving.isEmpty ? [] : ["machines receive the new list of members"]
        return parking.order + first + leaving + last
    }
}
