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
            let skipped = try step(of: "cilium", from: "1.17.3", to: "1.\(minor).0")
            #expect((skipped != nil) == [15, 19].contains(minor), "\(minor)")
        }
        #expect(try step(of: "cilium", from: nil, to: "1.18.6") == nil)
        #expect(try step(of: "cilium", from: "1.16.1", to: nil) == nil)
        #expect(try step(of: "calico", from: "v3.29.7", to: "v3.31.3") == nil)
    }

    @Test(arguments: [
        ("1.16.19", "1.18.6", "networking: {cilium: {}}", "set spec.networking.cilium.version to 1.17.18,"),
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

    @Test(arguments: ["{}", "{version: 1.17.18}"]) func anUpgradeOfKubernetesSeesTheStep(settings: String) throws {
        let old = try SampleSpecs.resolved("networking: {cilium: \(settings)}", kubernetes: "1.29.0")
        let new = try SampleSpecs.resolved("networking: {cilium: \(settings)}", kubernetes: "1.30.0")
        #expect((SkippedMinor.first(from: old, to: new, in: .standard) != nil) == (settings == "{}"))
    }

    /// Clusters that do not state a version would move with an upgrade of kopslite alone.
    @Test(arguments: [("1.29.0", "1.16.19"), ("1.34.3", "1.18.6")])
    func furtherReleasesOfCiliumMoveNoCluster(kubernetes: String, version: String) throws {
        let cluster = try SampleSpecs.resolved("networking: {cilium: {}}", kubernetes: kubernetes)
        let addons = Catalogue.standard.addons(of: cluster) { _ in false }
        #expect(addons.map(\.version) == [version])
        #expect(addons.flatMap(\.needs.chains).map(\.name) == ["CILIUM_POST_nat"])
    }
}
