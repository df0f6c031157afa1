// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting

struct SkippedMinorTests {
    private func step(of name: String, from: String?, to: String?, _ fields: String = "") throws -> SkippedMinor? {
        var (old, new) = (AddonIndex(), AddonIndex())
        old.addons["catalogue.\(name)", default: AddonIndex.Entry()].version = from
        new.addons["catalogue.\(name)", default: AddonIndex.Entry()].version = to
        let spec = try SampleSpecs.resolved(fields).cluster.spec
        return SkippedMinor.first(from: old, to: new, in: Catalogue.standard, spec: spec)
    }

    @Test func onlyAStepOverAMinorIsRefusedAndOnlyIfTheEntrySaysSo() throws {
        for minor in 15...19 {
            let skipped = try step(of: "cilium", from: "1.17.18", to: "1.\(minor).0")
            #expect((skipped != nil) == [15, 19].contains(minor), "\(minor)")
        }
        #expect(try step(of: "cilium", from: nil, to: "1.18.6") == nil)
        #expect(try step(of: "cilium", from: "1.16.1", to: nil) == nil)
        #expect(try step(of: "calico", from: "v3.29.7", to: "v3.31.3") == nil)
    }

    @Test(arguments: [
        ("1.16.19", "1.18.6", "networking: {cilium: {}}", "set spec.networking.cilium.version to 1.17.18,"),
        ("1.18.6", "1.19.12", "networking: {cilium: {}}", "set spec.networking.cilium.version to 1.18.18,"),
        ("1.14.1", "1.18.6", "networking: {cilium: {}}", "to a release of 1.15,"),
        (
            "1.18.6", "1.16.19", "networking: {cilium: {}}, addonOverrides: [{name: cilium, version: 1.16.19}]",
            "set its version in spec.addonOverrides to 1.17.18,"
        ),
    ])
    func theRemedyNamesTheNextStep(from: String, to: String, fields: String, remedy: String) throws {
        let skipped = try step(of: "cilium", from: from, to: to, fields)
        #expect(skipped?.remedy.contains(remedy) == true)
    }

    private func choice(
        of name: String,
        _ fields: String,
        _ kubernetes: String,
        running: String?
    ) throws -> CatalogueAddon {
        var index = AddonIndex()
        index.addons["catalogue.\(name)", default: AddonIndex.Entry()].version = running
        let cluster = try SampleSpecs.resolved(fields, kubernetes: kubernetes)
        return try #require(
            Catalogue.standard.addons(of: cluster, published: index) { _ in false }.first { $0.name == name }
        )
    }

    @Test(
        arguments: [
            ("1.34.3", nil, ["1.20.6", "1.18.6"], nil), ("1.29.0", nil, ["1.17.18", "1.16.19"], nil),
            ("1.34.3", "1.18.6", ["1.18.18", "1.18.6"], nil), ("1.34.3", "1.18.18", ["1.18.18"], "to 1.19.12"),
            ("1.29.0", "1.16.19", ["1.16.19"], nil), ("1.31.0", "1.16.19", ["1.16.19"], "to 1.17.18"),
            ("1.38.0", "1.20.6", ["1.20.6"], nil),
        ] as [(String, String?, [String], String?)]
    )
    func aRunningCiliumKeepsItsMinor(kubernetes: String, running: String?, releases: [String], advice: String?) throws {
        let addon = try choice(of: "cilium", "networking: {cilium: {}}", kubernetes, running: running)
        #expect(([addon] + addon.fallbacks).map(\.version) == releases)
        #expect(advice.map { addon.advice?.hasSuffix($0) == true } ?? (addon.advice == nil))
        #expect(addon.fallbacks.allSatisfy { $0.lastTestedMinor == (kubernetes == "1.34.3" ? 33 : nil) })
        #expect(try step(of: "cilium", from: running, to: addon.version) == nil)
        #expect(addon.needs.chains.map(\.name) == ["CILIUM_POST_nat"])
    }

    @Test(arguments: [
        ("", "41.3.0", ["43.4.0", "41.3.0"]), ("", "43.4.0", ["43.4.0"]),
        (
            ", addonOverrides: [{name: traefik, values: {providers: {kubernetesGateway: {enabled: true}}}}]", "41.3.0",
            ["41.7.1", "41.3.0"]
        ),
        (", assets: {containerRegistry: r.example}", "41.3.0", ["41.3.0"]),
    ])
    func anAddonNeverFallsBelowWhatRunsAndWaitsForARegistry(fields: String, running: String, releases: [String]) throws
    {
        let addon = try choice(of: "traefik", "traefik: {enabled: true}" + fields, "1.34.3", running: running)
        #expect(([addon] + addon.fallbacks).map(\.version) == releases)
        #expect((addon.advice != nil) == !fields.isEmpty)
    }
}
