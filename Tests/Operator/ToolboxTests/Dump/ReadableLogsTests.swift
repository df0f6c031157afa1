// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import ClusterState
@testable import KopsLite

/// What a dump withholds from a spec is removed from its logs too, which must not cost them their ordinary words.
@Suite struct ReadableLogsTests {
    private let log =
        "kubelet.service: cannot remove or delete the Service at 127.0.0.1:443; /etc/motd of nobody is absent"

    @Test(arguments: [
        #"{"hooks": [{"before": ["kubelet.service"], "manifest": "planted"}]}"#,
        #"{"egressProxy": {"httpProxy": {"host": "127.0.0.1"}, "excludes": "planted"}}"#,
        #"{"tasks": [{"file": {"path": "/etc/motd", "owner": "nobody", "ensure": "absent", "contents": "planted"}}]}"#,
        #"{"addonOverrides": [{"patches": [{"target": {"kind": "Service"}, "patch": {"$patch": "delete", "a": "planted"}}]}]}"#,
        #"{"addonOverrides": [{"patches": [{"patch": [{"op": "remove"}, {"op": "add", "value": {"op": "planted"}}]}]}]}"#,
        #"{"addonOverrides": [{"patches": [{"patch": {"kind": "Service", "stringData": {"kind": "planted"}}}]}]}"#,
    ])
    func inASpec(spec: String) throws {
        try expectReadableLog(besides: #"{"spec": \#(spec)}"#, in: "spec/cluster.json")
    }

    @Test func inWhatMachinesAreTold() throws {
        let task = #"{"file": {"path": "/etc/motd", "contents": "planted", "notify": ["kubelet.service"]}}"#
        try expectReadableLog(besides: #"{"tasks": [{"task": \#(task)}]}"#, in: "nodes/nodes.json")
    }

    private func expectReadableLog(besides document: String, in object: String) throws {
        var (allowlist, redactor) = (ValueAllowlist(of: object), try Redactor(clouds: .supported))
        let shown = try allowlist.shown(JSONValue(parsing: Array(document.utf8))).encoded()
        #expect(!String(decoding: shown, as: UTF8.self).contains("planted"))
        for value in allowlist.withheld { redactor.learn(withheld: value) }
        #expect(redactor.redacted(text: "\(log) planted") == "\(log) [redacted]")
    }
}
