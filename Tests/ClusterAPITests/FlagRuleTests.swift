// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

/// Values of flags with which a component would not start.
@Suite struct FlagRuleTests {
    private static let sections: [(String, Component)] = [
        ("kubelet", .kubelet), ("masterKubelet", .kubelet), ("kubeProxy", .proxy), ("kubeAPIServer", .apiServer),
        ("kubeControllerManager", .controllerManager), ("kubeScheduler", .scheduler),
    ]

    private func refusals(_ field: String, _ value: JSONValue) -> [String] {
        let path = ["spec"] + field.split(separator: ".").map { String($0) }
        return problems(of: Sample.changed(Sample.cluster, path, to: value))
    }

    @Test func everyNumberHasBounds() {
        for (section, component) in Self.sections {
            for (name, entry) in FlagTable.of(component).entries where entry.kind == .int {
                let field = "\(section).\(name)"
                for number in [-2, Int.max] {
                    let found = refusals(field, .int(number))
                    #expect(found.first?.hasPrefix("spec.\(field): must be between") == true, "\(field): \(found)")
                }
            }
        }
    }

    private static let values: [(field: String, right: JSONValue, wrong: JSONValue)] = [
        ("kubelet.maxPods", .int(0), .int(-1)),
        ("kubelet.podPidsLimit", .int(-1), .int(-2)),
        ("kubelet.readOnlyPort", .int(0), .int(65536)),
        ("kubelet.imageGCHighThresholdPercent", .int(100), .int(101)),
        ("kubelet.runtimeRequestTimeout", .string("0s"), .string("-1m")),
        ("kubelet.containerLogMaxSize", .string("10Mi"), .string("10MB")),
        ("kubelet.kubeReserved.memory", .string("1Gi"), .string("-1Gi")),
        ("kubelet.featureGates.A", .bool(true), .string("maybe")),
        ("kubelet.evictionHard", .string("memory.available<1Gi, nodefs.available<7.5%"), .string("memory.available")),
        ("kubelet.evictionSoft", .string(""), .string("nodefs.available<110%")),
        ("kubelet.evictionSoftGracePeriod", .string("memory.available=30s"), .string("memory.available=30")),
        ("kubeAPIServer.serviceNodePortRange", .string("28000-32767"), .string("32767-28000")),
        ("kubeProxy.metricsBindAddress", .string("[::]:10249"), .string("0.0.0.0:70000")),
        ("kubeControllerManager.horizontalPodAutoscalerTolerance", .string("0.1"), .string("-0.1")),
        ("kubeControllerManager.minResyncPeriod", .string("12h"), .string("soon")),
    ]

    @Test func limits() {
        for (field, right, wrong) in Self.values {
            let (none, one) = (refusals(field, right), refusals(field, wrong))
            #expect(none.isEmpty, "\(none)")
            #expect(one.count == 1 && one[0].hasPrefix("spec.\(field): must be"), "\(field): \(one)")
        }
    }

    @Test func aGroupIsRefusedButCanBeRead() throws {
        let group = Sample.changed(Sample.groups[1], ["spec", "kubelet", "maxPods"], to: .int(-1))
        #expect(problems(of: group) == [#"spec.kubelet.maxPods: must be between 0 and 2147483647, found "-1""#])
        #expect(try InstanceGroup(document: group).document == group)
    }
}
