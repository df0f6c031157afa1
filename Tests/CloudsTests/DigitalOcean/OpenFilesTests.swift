// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite struct OpenFilesTests {
    @Test func whatAKeyOfSpacesOpensIsNamed() throws {
        let fields = """
            fileAssets: [{name: all, content: a}, {name: tokens, content: b, roles: [ControlPlane]}],
            hooks: [{name: audit, roles: [ControlPlane], manifest: ExecStart=/bin/true}]
            """
        let cluster = try SampleSpecs.resolved(fields, in: "digitalocean")
        func open(in store: String) -> [String] {
            ClusterCheck(cluster: cluster.cluster, groups: cluster.groups, store: store, clouds: .supported).warnings()
                .map(\.message).filter { $0.hasPrefix("workers can read") }.map { String($0.prefix { $0 != "," }) }
        }
        #expect(
            open(in: "do://bucket") == [
                "workers can read the file /srv/kubernetes/assets/tokens", "workers can read the hook audit",
            ]
        )
        #expect(open(in: "https://store.example.com") == [])
    }
}
