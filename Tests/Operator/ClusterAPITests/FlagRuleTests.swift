// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting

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

    @Test func noTextTakesNonsense() {
        // Names and patterns of the operator's choice, by how their fields begin.
        let free = [
            "oidcClientID", "oidcGroups", "oidcUsername", "requestheader", "corsAllowedOrigins",
            "externalCloudVolumePlugin", "leaderElection.leaderElectResource",
        ]
        for (section, component) in Self.sections {
            for (name, entry) in FlagTable.of(component).entries where entry.kind != .bool && entry.kind != .int {
                let text = free.contains(where: name.hasPrefix) ? "a\nb" : "ripe banana"
                let value: JSONValue =
                    entry.kind == .text ? .string(text) : entry.kind == .map ? .object([text: "1"]) : [.string(text)]
                let found = refusals("\(section).\(name)", value)
                #expect(
                    found.contains {
                        $0.hasPrefix("spec.\(section).\(name)")
                            && ($0.contains("must be") || $0.contains("control character"))
                    },
                    "\(name)"
                )
            }
        }
    }

    private static let clashes: [(field: String, right: JSONValue, wrong: JSONValue)] = [
        ("packages", ["g++", "libc6:i386"], ["--evil"]), ("packages", ["NetworkManager"], ["systemd-"]),
        ("sysctlParameters", ["net/ipv4/ip_forward=1"], ["#a.b=1"]),
        ("assets.mirrors", ["https://example.com/a"], ["banana"]),
        ("kubelet.imageGCLowThresholdPercent", 84, 85), ("masterKubelet.imageGCHighThresholdPercent", 81, 80),
        ("kubelet.evictionSoft", "", "pid.available<1"), ("kubelet.enforceNodeAllocatable", "pods", "kube-reserved"),
        ("kubelet", ["cpuManagerPolicy": "static", "kubeReserved": ["cpu": "10m"]], ["cpuManagerPolicy": "static"]),
        ("kubeControllerManager.nodeCIDRMaskSize", 12, 11), ("kubeControllerManager.nodeCIDRMaskSize", 27, 28),
        ("kubeProxy.proxyMode", "ipvs", "nftables"),
        ("kubeAPIServer.cpuLimit", "250m", "249m"), ("kubeControllerManager.cpuLimit", "0.2", "199m"),
        ("kubeScheduler", ["cpuRequest": "700m", "cpuLimit": "0.7"], ["cpuRequest": "701m", "cpuLimit": "0.7"]),
        ("kubeScheduler", ["cpuRequest": "50m", "cpuLimit": "50m"], ["cpuLimit": "50m"]),
        ("kubeProxy", ["memoryRequest": "1G", "memoryLimit": "1Gi"], ["memoryRequest": "1Gi", "memoryLimit": "1G"]),
        ("kubeAPIServer", ["auditWebhookMode": "batch"], ["auditWebhookConfigFile": "/srv/a.yaml"]),
        ("kubeAPIServer", ["oidcClientID": "a", "oidcIssuerURL": "https://a.b"], ["oidcClientID": "a"]),
        (
            "kubeAPIServer", ["enableAdmissionPlugins": ["A"], "disableAdmissionPlugins": ["B"]],
            ["enableAdmissionPlugins": ["A"], "disableAdmissionPlugins": ["A"]]
        ),
    ]

    private func refusals(of cluster: JSONValue, with group: JSONValue = Sample.groups[1]) throws -> [String] {
        let groups = try [Sample.groups[0], group].map { try InstanceGroup(document: $0) }
        return ClusterCheck(cluster: try Cluster(document: cluster), groups: groups, store: nil).all()
            .flatMap { error in error.problems.map { "\(error.subject.prefix { $0 != " " }) \($0)" } }
    }

    @Test func fieldsHaveToFitTogether() throws {
        for (field, right, wrong) in Self.clashes {
            let path = ["spec"] + field.split(separator: ".").map { String($0) }
            #expect(try refusals(of: Sample.changed(Sample.cluster, path, to: right)) == [])
            let one = try refusals(of: Sample.changed(Sample.cluster, path, to: wrong))
            #expect(one.count == 1 && one[0].hasPrefix("Cluster spec.\(field)"), "\(field): \(one)")
        }
    }

    @Test(arguments: [("concurrentHorizontalPodAustoscalerSyncs", 26), ("concurrentJobSyncs", 28)])
    func aFlagNeedsTheReleaseThatKnowsIt(name: String, minor: Int) throws {
        func found(in minor: Int) throws -> [String] {
            let cluster = Sample.changed(Sample.cluster, ["spec", "kubernetesVersion"], to: .string("1.\(minor).0"))
            return try refusals(of: Sample.changed(cluster, ["spec", "kubeControllerManager", name], to: 10))
                .filter { $0.contains(name) }
        }
        #expect(try found(in: minor).isEmpty)
        #expect(try found(in: minor - 1).first?.contains("needs Kubernetes 1.\(minor) or later") == true)
    }

    @Test func aGroupIsCheckedWithWhatItInherits() throws {
        let cluster = Sample.changed(Sample.cluster, ["spec", "kubelet"], to: ["imageGCHighThresholdPercent": 95])
        let rows: [(String, JSONValue, JSONValue)] = [
            ("kubelet", ["imageGCLowThresholdPercent": 90], ["imageGCLowThresholdPercent": 96]),
            ("packages", ["jq"], ["-o"]), ("nodeLabels", ["a.b/c": ""], ["a": "b@c"]),
            ("taints", ["a:NoSchedule"], ["a,b=c:NoSchedule"]),
        ]
        for (field, right, wrong) in rows {
            #expect(
                try refusals(of: cluster, with: Sample.changed(Sample.groups[1], ["spec", field], to: right)) == []
            )
            let one = try refusals(of: cluster, with: Sample.changed(Sample.groups[1], ["spec", field], to: wrong))
            #expect(one.count == 1 && one[0].hasPrefix("InstanceGroup spec.\(field)"), "\(field): \(one)")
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
        ("kubeAPIServer.auditWebhookBatchThrottleQps", .double(3.14), .string("3140m")),
        ("kubeAPIServer.auditWebhookBatchMaxSize", .int(1), .int(0)),
        ("kubeAPIServer.auditWebhookMode", .string("blocking"), .string("async")),
        ("kubeAPIServer.memoryLimit", .string("512Mi"), .string("512m")),
        ("kubeScheduler.memoryRequest", .string("1e9"), .string("-1Gi")),
        ("kubeProxy.cpuRequest", .int(1), .int(500)),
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
