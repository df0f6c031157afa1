// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The fields for reboots, repair, policies and load balancers.
struct MaintenanceSpecTests {
    @Test(arguments: [
        ("reboots: {}", "spec.reboots.hours"), ("reboots: {hours: 02:00-02:00}", "spec.reboots.hours"),
        ("reboots: {hours: 2-4}", "spec.reboots.hours"), ("reboots: {hours: 02:00-25:00}", "spec.reboots.hours"),
        ("reboots: {hours: 02:00-04:00, days: []}", "spec.reboots.days"),
        ("reboots: {hours: 02:00-04:00, days: [Mon, Funday]}", "spec.reboots.days[1]"),
        ("reboots: {hours: 02:00-04:00, timeZone: Europe/Atlantis}", "spec.reboots.timeZone"),
        ("reboots: {hours: 02:00-04:00, timeZone: GMT+2}", "spec.reboots.timeZone"),
        ("metalLB: {}", "spec.metalLB.addresses"),
        ("metalLB: {addresses: [10.0.0.9-10.0.0.1]}", "spec.metalLB.addresses[0]"),
        ("metalLB: {addresses: [10.0.0.0/28, 10.0.0.9-10.0.0.20]}", "spec.metalLB.addresses[1]"),
        ("networkPolicies: {enabled: true}, networking: {calico: {}}", "spec.networkPolicies"),
        ("networkPolicies: {enabled: true}, networking: {kuberouter: {}}", "spec.networkPolicies"),
        (
            "networkPolicies: {enabled: true}, networking: {flannel: {}}, sysctlParameters: [net.bridge.bridge-nf-call-iptables=0]",
            "spec.sysctlParameters"
        ),
    ])
    func badInputIsRefusedByItsPath(fields: String, path: String) throws {
        let error = try #require(throws: (any Error).self) { try SampleSpecs.resolved(fields) }
        #expect(CommandFailure.lines(of: error).contains { $0.contains("\(path):") })
    }

    @Test func aWindowGoesPastMidnightAndTheEndOfTheWeek() throws {
        let cluster = try SampleSpecs.resolved(
            "reboots: {days: [sunday], hours: 22:00 - 4:00, timeZone: Europe/Berlin}",
            workers: "repair: {}"
        )
        let window = try #require(cluster.maintenance?.reboots)
        let open = (0..<7 * 24).filter { window.contains(day: $0 / 24 + 1, minute: $0 % 24 * 60) }
        #expect(open == [0, 1, 2, 3, 166, 167] && cluster.maintenance?.repairs == ["nodes": 600])
        #expect(try SampleSpecs.resolved("").maintenance == nil)
    }

    @Test(.tier(.integration)) func whatTheMachinesRuleOutIsNotPublished() async throws {
        var bench = try await UpgradeScene("1.34.3", "--zones local-b,local-c --control-plane-count 3").bench
        let api = try #require(await bench.repository.resolved(UpgradeScene.cluster).network.apiAddress)
        let address = "10.64.0.77"
        bench.cloud = TestCloud(machines: [
            .init(
                name: "nodes-1",
                instanceGroup: "nodes",
                role: .node,
                zone: "local-a",
                address: address,
                state: "running"
            )
        ])

        let unmanaged = "\n  addonOverrides: [{name: metallb, managed: false}]"
        let start = await bench.store.objects
        for (field, reason) in [
            ("metalLB: {addresses: [\(address)/32]}\(unmanaged)", "addresses[0]: \(address)/32 holds"),
            ("metalLB: {addresses: [\(api)-\(api)]}\(unmanaged)", "the address of the API"),
        ] {
            await bench.store.restore(start)
            try await bench.edit("all", "  cloudProvider: local\n", "  cloudProvider: local\n  \(field)\n")
            let before = await Set(bench.store.objects.keys)
            let result = await bench.run(UpgradeScene.update)
            #expect(result.code == 1 && result.notes.contains(reason), "\(result.text)")
            #expect(await Set(bench.store.objects.keys) == before)
        }
    }
}
