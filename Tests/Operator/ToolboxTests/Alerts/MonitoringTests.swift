// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import Monitoring
import NodeTesting
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Rollout
@testable import Toolbox
@testable import Validation

/// The alerts, their guides, and the settings that let Prometheus scrape the components.
struct MonitoringTests {
    private func page(_ name: String) throws -> String {
        try String(contentsOfFile: inRepository("docs/operate/\(name).md"), encoding: .utf8)
    }

    @Test func everyMetricOfTheRulesAndTheDashboardExists() throws {
        for document in [try AlertRules(guide: "").prometheusRule, Dashboard.document] {
            let text = String(decoding: try document.encoded(), as: UTF8.self)
            let used = Set(text.matches(of: /kopslite_\w+/).map { String($0.0) })
            #expect(!used.isEmpty && used.subtracting(Metric.allCases.map(\.name)).isEmpty)
        }
    }

    @Test func everyAlertLinksToItsParagraph() throws {
        let rules = try #require(AlertRules(guide: "guide").file["groups"]?[0]?["rules"]?.array)
        let anchors = try page("troubleshooting").matches(of: /### (Kopslite\w+)/).map { "guide#\($0.1.lowercased())" }
        #expect(rules.compactMap { $0["annotations"]?["runbook_url"]?.string } == anchors)
    }

    @Test func theGuideListsEveryMetric() throws {
        let head = "|Metric|Meaning|\n|---|---|\n"
        let rows = Metric.allCases.map { metric in
            let labels = metric.labels.isEmpty ? "" : "{\(metric.labels.joined(separator: ","))}"
            return "|`\(metric.name)\(labels)`|\(metric.help)|\n"
        }
        let text = try page("monitoring").components(separatedBy: head)[0] + head + rows.joined()
        try Golden.check(text, "../../../../../docs/operate/monitoring.md")
    }

    @Test(arguments: [-1.0, 29, 31, 89, 91]) func validateWarnsWhenTheAlertsDo(days: Double) {
        let warning = ExpiryWarning(cluster: "a", now: Date())
        let end = warning.now + days * 86400
        #expect(warning.ofGeneration(expiring: end.formatted(.iso8601)).isEmpty == (days != 29))
        #expect(warning.ofAuthority("a", expiring: end).isEmpty == (days == 91))
        #expect(warning.ofSigningKey(expiring: end).isEmpty == (days == 91))
    }

    @Test(.tier(.integration)) func whatWouldStopAComponentIsRefused() async throws {
        let scene = try await UpgradeScene("1.34.3")
        let set = "set cluster \(UpgradeScene.cluster) spec."
        let urls = [
            "0.0.0.0:8081", "http://0.0.0.0", "http://0.0.0.0:8081/metrics", "http://10.0.0.1:8081",
            "http://a.example:8081",
            "http://0.0.0.0:80", "http://0.0.0.0:2379", "http://0.0.0.0:8081,http://localhost:8081",
        ]
        for url in urls {
            await scene.refused(set + "etcdClusters[0].manager.listenMetricsURLs=\(url)", saying: "listenMetricsURLs[")
        }
        for component in ["kubeScheduler", "kubeControllerManager"] {
            await scene.refused(set + component + ".extraArgs.bind-address=10.0.0.1", saying: "kubelet probes")
        }
        for field in ["metricsBindAddress", "extraArgs.healthz-bind-address"] {
            await scene.refused(set + "kubeProxy.\(field)=http://0.0.0.0:10249", saying: "must be an address")
        }
        let both = "kubeProxy.metricsBindAddress=0.0.0.0:8081 spec.etcdClusters[0].manager.listenMetricsURLs="
        await scene.refused(set + both + "http://0.0.0.0:8081", saying: "already in use")
    }

    @Test func thePortOfProtokubeGetsAWarning() async throws {
        let scene = try await UpgradeScene("1.34.3")
        let field = "spec.etcdClusters[0].manager.listenMetricsURLs"
        let result = await scene.bench.run("set cluster \(UpgradeScene.cluster) \(field)=http://0.0.0.0:3996")
        #expect(result.code == 0)
        #expect(result.notes.contains("need the state store to start etcd after a power cut"), "\(result.notes)")
    }

    @Test func etcdsAddressesRestartItsMembers() async throws {
        let scene = try await UpgradeScene("1.34.3")
        try await scene.bench.succeed(
            "set cluster \(UpgradeScene.cluster) spec.etcdClusters[0].manager.listenMetricsURLs=http://0.0.0.0:8081"
        )
        let before = try #require(await scene.published().nodes["control-plane-local-a"])
        try await scene.bench.succeed(UpgradeScene.update)
        let after = try #require(await scene.published().nodes["control-plane-local-a"])
        #expect(MachineChange(from: before, to: after).reason == "the settings of etcd main change")
    }
}
