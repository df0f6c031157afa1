// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import Testing

@testable import Protokube

/// What the users of kured, Karpenter, Cluster API and Gardener have run into.
struct MaintenancePitfallTests {
    private let cluster = MaintainedCluster(workers: 2)

    @Test func anOrderThatIsNotFollowedIsWithdrawn() async {
        cluster.installUpdates()
        cluster.machines["c0"]?.traits = [.deaf]
        await cluster.run(rounds: 70)
        #expect(cluster.rebooted == ["c1", "c2", "w0", "w1"] && cluster.cordoned == [] && cluster.violations == [])
    }

    @Test(arguments: [false, true]) func aBadKernelReachesOneMachineAndADeletedNodeFreesTheTurn(hasGroups: Bool) async {
        cluster.hasGroups = hasGroups
        for name in ["w0", "w1"] { cluster.machines[name]?.needsReboot = true }
        cluster.machines["w0"]?.traits = [.badKernel]
        await cluster.run(rounds: 200)
        #expect(cluster.rebooted == ["w0"] && cluster.replaced == [] && cluster.notice == "reboot-stuck")
        cluster.machines["w0"] = nil
        if hasGroups {
            await cluster.run(rounds: 10)
            #expect(cluster.rebooted == ["w0"] && cluster.lease?.holder == "" && cluster.notice == "reboot-stuck")
            cluster.lease = nil
        }
        await cluster.run(rounds: 10)
        #expect(cluster.rebooted == ["w0", "w1"] && cluster.cordoned == [])
    }

    @Test(arguments: 1...4) func noCordonOutlivesItsTurn(rounds: Int) async {
        cluster.installUpdates()
        await cluster.run(rounds: rounds)
        #expect(cluster.cordoned == ["c0"])
        cluster.config = MaintenanceConfig()
        await cluster.run(rounds: 10)
        #expect(cluster.cordoned == [] && cluster.rebooted.count <= 1)
    }

    @Test func aFailedDrainIsUndoneAndAnOperatorsCordonIsLeftAlone() async {
        for name in ["w0", "w1"] { cluster.machines[name]?.needsReboot = true }
        cluster.machines["w0"]?.traits = [.cordonedByHand]
        cluster.troubles = [.budgetSpent]
        await cluster.run(rounds: 40)
        #expect(cluster.events == ["RebootDraining w1", "RebootCancelled w1"])
        #expect(cluster.cordoned == [] && cluster.notice == "reboot-not-drained")
    }

    @Test(arguments: [MaintainedCluster.Trouble.rollingUpdate, .restore, .memberDown, nil])
    func rebootsWaitForOperatorsAndForEtcd(trouble: MaintainedCluster.Trouble?) async {
        cluster.installUpdates()
        if let trouble { cluster.troubles = [trouble] } else { cluster.machines["w1"]?.traits = [.waitsForDrain] }
        await cluster.run(rounds: 10)
        #expect(cluster.events == [] && cluster.notice == "reboot-held")
    }

    @Test(arguments: [1, 2]) func anOnlyControlPlaneNeedsTheOperatorsWord(count: Int) async {
        let cluster = MaintainedCluster(controlPlanes: count, workers: 1)
        cluster.installUpdates()
        await cluster.run(rounds: 20)
        #expect(cluster.rebooted == ["w0"] && cluster.notice == "reboot-needs-operator")
        cluster.config.reboots?.includesOnlyControlPlane = true
        await cluster.run(rounds: 20)
        #expect(cluster.rebooted == (count == 1 ? ["w0", "c0"] : ["w0"]) && cluster.cordoned == [])
    }

    @Test(arguments: [(["w0", "w3"], "repair-zone-unhealthy"), (["w0", "w1", "w2"], "repair-many-unhealthy")])
    func manyDeadMachinesHaveACommonCause(dead: [String], code: String) async {
        let cluster = MaintainedCluster()
        for name in dead { cluster.machines[name]?.downFor = .max }
        await cluster.run(rounds: 10)
        #expect(cluster.replaced == [] && cluster.notice == code)
    }

    @Test func oneOfASmallGroupIsReplacedButTheTimeCountsAnewAfterAnOutage() async {
        cluster.machines["w0"]?.downFor = .max
        for troubles: Set<MaintainedCluster.Trouble> in [[], [.apiDown], []] {
            cluster.troubles = troubles
            await cluster.run(rounds: 4)
        }
        #expect(cluster.replaced == [])
        await cluster.run(rounds: 20)
        #expect(cluster.events == ["MachineReplaced w0"] && cluster.kept == ["w0"])
    }

    @Test func successorsDoNotFailWithoutEnd() async {
        for name in ["w0", "w0+", "w0++", "w0+++"] {
            cluster.machines[name]?.downFor = .max
            await cluster.run(rounds: 20)
        }
        #expect(cluster.replaced.count == 3 && cluster.notice == "repair-daily-limit")
    }

    @Test(arguments: [
        (MaintainedCluster.Trait.specFault, Optional("repair-spec-fault")), (.localVolume, "repair-local-volume"),
        (.detached, nil), (.stopped, nil),
    ])
    func someDeadMachinesAreSpared(trait: MaintainedCluster.Trait, code: String?) async {
        // A stopped instance without a Node is in a warm pool.
        cluster.machines["w0"] = .init(zone: "0", downFor: .max, hasNode: trait != .stopped, traits: [trait])
        await cluster.run(rounds: 40)
        #expect(cluster.replaced == [] && cluster.notice == code)
    }

    @Test func soAreAllDuringAPartialListing() async {
        cluster.machines["w0"]?.downFor = .max
        cluster.troubles = [.partialListing]
        await cluster.run(rounds: 10)
        #expect(cluster.replaced == [] && cluster.notice == "repair-partial-listing")
    }

    @Test func replacingIsNoSubstituteForAReboot() async {
        cluster.installUpdates()
        await cluster.run(rounds: 40)
        #expect(cluster.rebooted == ["c0", "c1", "c2", "w0", "w1"] && cluster.replaced == [])
        #expect(cluster.events.prefix(3) == ["RebootDraining c0", "RebootOrdered c0", "RebootDone c0"])
    }
}
