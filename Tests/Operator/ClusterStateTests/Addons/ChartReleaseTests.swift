// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import CommandTesting

/// How a chart is written in `spec.addons`.
@Suite struct ChartReleaseTests {
    @Test func everyWayToNameAChartGivesItsSourceAndItsName() throws {
        let rows: [(fields: String, source: ChartRelease.Source)] = [
            ("chart: app, repository: 'https://a/b/', version: 1.0.0+x", .repository(url: "https://a/b", chart: "app")),
            ("chart: app, repository: 'oci://a:5000/b', version: 1.0.0+x", .registry("oci://a:5000/b/app")),
            ("chart: 'oci://a:5000/b/app:1.0.0_x'", .registry("oci://a:5000/b/app")),
            ("chart: ./charts/app/, version: 1.0.0+x", .path("./charts/app/")),
            ("chart: 'file:///srv/app-1.0.0+x.tgz', version: 1.0.0+x", .path("/srv/app-1.0.0+x.tgz")),
        ]
        for row in rows {
            let spec = try SampleSpecs.resolved("addons: [{\(row.fields)}]").cluster.spec
            let chart = try #require(spec.charts.first)
            #expect(chart.source == row.source)
            #expect(chart.name == "app" && chart.version == "1.0.0+x" && chart.namespace == "default", "\(row.fields)")
        }
    }

    @Test func aManifestIsStoredAsBefore() {
        var addon = AddonSpec()
        addon.manifest = "https://a/b.yaml"
        let expected: JSONValue = ["manifest": "https://a/b.yaml"]
        #expect(addon.document == expected)
    }

    @Test func whatIsMalformedIsRefusedByItsPath() {
        let rows: [(addons: String, problem: String)] = [
            ("{name: a}", "[0]: has neither"),
            ("{manifest: 'https://a/b', version: 1.0.0}", "[0].version: is only for a chart"),
            ("{manifest: 'https://a/b', chart: ./a}", "[0].manifest: cannot stand"),
            ("{chart: app}", "[0].chart: must be"),
            ("{chart: ''}", "[0].chart: must be"),
            ("{chart: 'oci://'}", "[0].chart: must be"),
            ("{chart: 'oci://u:p@a/b', version: 1.0.0}", "[0].chart: must be"),
            ("{chart: --help, repository: 'https://a', version: 1.0.0}", "[0].chart: must be"),
            ("{chart: a, repository: 'https://u:p@a', version: 1.0.0}", "[0].repository: must be"),
            ("{chart: a, repository: 'https://a'}", "[0].version: must be"),
            ("{chart: 'oci://a/b', version: ^1.0.0}", "[0].version: must be"),
            ("{chart: 'oci://a/b:1.0.0', version: 2.0.0}", "[0].version: differs"),
            ("{chart: ./A}", "[0].name: must be"),
            ("{chart: ./a, namespace: a.b}", "[0].namespace: must be"),
            ("{chart: ./a}, {chart: /srv/a}", "[1].name: \"a\" is used twice"),
        ]
        for row in rows {
            var refusal = ""
            do { _ = try SampleSpecs.resolved("addons: [\(row.addons)]") } catch { refusal = "\(error)" }
            #expect(refusal.contains("spec.addons\(row.problem)"), "\(row.addons): \(refusal)")
        }
    }
}
