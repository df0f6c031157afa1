// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import Turns

/// The limits, which are judged by what really happens to the machines and not by what their Nodes say.
extension SimulatedCluster {
    /// A worker may begin this long after its grant, so only what is older counts against that.
    private static let grantLifetime: TimeInterval = 260

    func begin(_ purpose: Turn.Purpose, on name: String) {
        guard let machine = machines[name] else { return }
        if machine.isControlPlane { judgeControlPlane(name, purpose) }
        if purpose == .settings { judgeTrial(name, machine) }
        if purpose == .apiServer { triedManifests.insert(name) }
        require(!hasBadManifests || triedManifests.count <= 1, "bad manifests stop at one machine")
        // A machine that is down stays so.
        let staysDown = machine.isControlPlane && serving(on: name).isEmpty
        machines[name]?.actions[purpose] = staysDown ? now - 1 : now
    }

    private func judgeControlPlane(_ name: String, _ purpose: Turn.Purpose) {
        let others = controlPlanes.filter { $0 != name }
        let own = serving(on: name)
        let removes = [.reboot, .rollingUpdate, .deletion].contains(purpose)
        if removes || own.contains(.etcd("main")) {
            require(others.allSatisfy { serving(on: $0).contains(.etcd("main")) }, "etcd keeps its quorum")
        }
        guard own.count == Self.services.count else { return }
        require(others.allSatisfy { machines[$0]?.accident == nil }, "no control plane goes out beside a broken one")
        require(others.allSatisfy { machines[$0]?.actions.isEmpty == true }, "one control plane at a time")
    }

    private func judgeTrial(_ name: String, _ machine: Machine) {
        waves.insert(now)
        let others = machines.filter { $0.key != name }.values
        let trying = others.filter { $0.actions[.settings] != nil && $0.accident == nil }
        let failed = others.filter { isOld($0.failedAt) }
        let isProven = passed.contains { machines[$0]?.group == machine.group }
        if passed.isEmpty {
            require(trying.isEmpty, "one machine of the cluster goes first")
        }
        if !isProven {
            require(!trying.contains { $0.group == machine.group }, "one machine of each group goes first")
            require(failed.isEmpty || change == .flaky, "a failure stops the change")
        }
        let size = others.count { $0.group == machine.group } + 1
        let limit = max(1, limits[machine.group] ?? size / 10)
        let busy = trying.count { $0.group == machine.group }
        let rolledBack = failed.count { $0.group == machine.group }
        let down = others.count { $0.group == machine.group && $0.failedAt == nil && isOld($0.accident?.since) }
        require(busy + rolledBack + down < limit || busy == 0 && rolledBack < limit, "a group stays within its limit")
        let victims = killed.count { machines[$0]?.group == machine.group }
        require(victims <= 2, "a lethal change is stopped")
    }

    private func isOld(_ time: Date?) -> Bool { time.map { now.timeIntervalSince($0) > Self.grantLifetime } ?? false }
}
