// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

struct NotationTests {
    /// The parameters that some cloud gives to entries, with a zone by its name and by its ID.
    private func sharedParameters() throws -> JSONValue {
        let sample = try SampleSpecs.resolved("channel: stable")
        var shared: JSONValue = [:]
        var ofClouds: [String: JSONValue] = [:]
        for rules in KnownClouds.supported.all {
            for zone in ["example.com", "Z0123456789ABCDEFGHIJ"] {
                var cluster = sample.cluster
                cluster.spec.dnsZone = zone
                cluster.spec.subnets[0].zone = rules.defaults.zones[0]
                shared = AddonSubject(cluster, groups: sample.groups, rules: rules, account: "1")
                    .parameters(with: Catalogue.standard.entries.map(\.name))
                ofClouds.merge(shared["cloud"]?.object ?? [:]) { $1 }
            }
        }
        shared["cloud"] = .object(ofClouds)
        return shared
    }

    private func faults(in catalogue: Catalogue) throws -> [String] {
        let shared = try sharedParameters()
        return catalogue.unreadableEntries + catalogue.entries.flatMap { $0.faults(with: shared) }
    }

    @Test func noEntryHasAMistake() throws { #expect(try faults(in: .standard) == []) }

    @Test(arguments: [
        ("values: {$if: cluster.minor > 30, a: 1}", "there is no operator >"),
        ("values: {$if: cluster.minor >= x, a: 1}", "compares with no number"),
        ("values: {$if: settings.mtu ==, a: 1}", "neither a parameter nor a comparison"),
        ("values: {a: '${settings.mtu | txt}'}", "there is no filter txt"),
        ("values: {a: '${settings.mut}'}", "there is no parameter settings.mut"),
        ("values: {a: '${settings.mtu ?? spec.podCidr}'}", "there is no parameter spec.podCidr"),
        ("values: {$if: cluster.name, $else: '${cloud.regoin}'}", "there is no parameter cloud.regoin"),
        ("values: {$if: '!addons.flanel', a: 1}", "there is no parameter addons.flanel"),
        ("values: {a: '${item}'}", "there is no parameter item"),
        ("let: {a: 1, b: '${let.a}'}", "there is no parameter let.a"),
        ("values: {$iff: cluster.name}", "there is no directive $iff"),
        ("values: {a: '${settings.mtu'}", "has no closing brace"),
        ("needs: {port: [tcp/1]}", "there is no need port"),
        ("needs: {ports: [{$if: settings.mtu, $then: udp/1, $else: [sctp/1]}]}", "no firewall could admit sctp/1"),
        ("needs: {chains: [{name: A, table: nat}]}", "a chain needs a name"),
        ("needs: {ports: [tcp/2380]}", "no firewall could admit tcp/2380"),
        ("values: {$each: scaling.groups, $then: '${item.nmae}'}", "there is no parameter item.nmae"),
        ("values: {$then: 1}", "$then has no $if or $each"),
        ("patchs: []", "an entry has no member patchs"),
        ("values: [", "entry 1 of the catalogue"),
    ])
    func aMistakeIsFound(member: String, message: String) throws {
        let entry = "name: calico\nfield: networking.calico\nsettings: {mtu: }\n\(member)\n"
        let found = try faults(in: Catalogue(entries: [Array(entry.utf8)], parse: YamlDocument.manifest))
        #expect(found.count == 1 && found[0].contains(message), "\(found)")
    }
}
