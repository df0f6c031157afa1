// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite("etcd clusters of several members")
struct EtcdCheckTests {
    private static let zones = ["local-a", "local-b", "local-c"]

    private static func members(_ names: [String], groups: [String]? = nil) -> JSONValue {
        .array(
            zip(names, groups ?? names.map { "control-plane-local-\($0)" }).map { name, group in
                ["name": .string(name), "instanceGroup": .string(group)]
            }
        )
    }

    private static func etcd(_ name: String, _ members: JSONValue = members(["a", "b", "c"])) -> JSONValue {
        ["name": .string(name), "etcdMembers": members]
    }

    private static func cluster(_ etcd: [JSONValue]?) -> JSONValue {
        let subnets = zones.map { zone -> JSONValue in ["name": .string(zone), "zone": .string(zone)] }
        let placed = Sample.changed(Sample.cluster, ["spec", "subnets"], to: .array(subnets))
        return etcd.map { Sample.changed(placed, ["spec", "etcdClusters"], to: .array($0)) } ?? placed
    }

    private static func groups(_ count: Int, size: Int = 1) -> [JSONValue] {
        zones.prefix(count).map { zone in
            Sample.group("control-plane-\(zone)", role: "ControlPlane", min: size, max: size, subnets: [zone])
        } + [Sample.group("nodes", role: "Node", min: 1, max: 1)]
    }

    private func resolve(
        _ etcd: [JSONValue]?,
        _ groups: [JSONValue] = groups(3),
        store: String? = nil
    ) throws -> ResolvedCluster {
        try ResolvedCluster(
            Cluster(document: Self.cluster(etcd)),
            groups: groups.map { try InstanceGroup(document: $0) },
            store: store
        )
    }

    @Test("machines get both etcd clusters with three members each, main first, with separate ports and labels")
    func three() throws {
        let resolved = try resolve([Self.etcd("events"), Self.etcd("main")])
        #expect(resolved.etcd.name == "main")
        #expect(resolved.etcdClusters.map(\.name) == ["main", "events"])
        #expect(resolved.etcdClusters.allSatisfy { $0.members == ["a", "b", "c"] && $0.version == "3.4.23" })
        #expect(resolved.etcdClusters.map(\.volumeLabel) == ["k8s.io/etcd/main", "k8s.io/etcd/events"])
        let ports = resolved.etcdClusters.flatMap { [$0.clientPort, $0.peerPort] }
        #expect(ports == [2379, 2380, 2382, 2383])
    }

    @Test("several control-plane machines share the last address of their network; a single one has no shared address")
    func address() throws {
        #expect(try resolve([Self.etcd("main")]).network.apiAddress == "10.64.0.254")
        #expect(try resolve(nil).network.apiAddress == "10.64.0.254")
        #expect(try resolve(nil, Self.groups(1)).network.apiAddress == nil)
    }

    @Test("without etcdClusters each control-plane group gets a member of main")
    func defaults() throws {
        #expect(try resolve(nil).etcdClusters.map(\.members) == [["a", "b", "c"]])
    }

    struct Case: Sendable, CustomTestStringConvertible {
        var etcd: [JSONValue]?
        var groups = EtcdCheckTests.groups(3)
        var line: String
        var testDescription: String { line }
    }

    static let odd =
        "use 1, 3 or 5: an even number does not tolerate more failures, and more than 5 only slow etcd down"
    static let path = "spec.etcdClusters[0].etcdMembers"

    static let cases = [
        Case(
            etcd: [etcd("main", members(["a", "b"]))],
            groups: groups(2),
            line: "\(path): has 2 members; \(odd)"
        ),
        Case(groups: groups(2), line: "has 2 control-plane groups; \(odd)"),
        Case(
            etcd: [
                etcd("main", members(["a", "b", "b"], groups: zones.map { "control-plane-\($0)" }))
            ],
            line: "\(path)[2].name: \"b\" is used twice"
        ),
        Case(
            etcd: [
                etcd("main", members(["a", "b", "c"], groups: ["a", "b", "b"].map { "control-plane-local-\($0)" }))
            ],
            groups: groups(2),
            line:
                "\(path)[2].instanceGroup: members b and c would share the machine of control-plane-local-b; declare"
                + " an InstanceGroup with role ControlPlane and size 1 for each member"
        ),
        Case(
            etcd: [etcd("main", members(["a"]))],
            line:
                "\(path): has no member for the control-plane instance group control-plane-local-b; add a member with"
                + " instanceGroup control-plane-local-b, or remove the group: every control-plane machine runs a"
                + " member of each etcd cluster"
        ),
        Case(
            etcd: [etcd("main")],
            groups: groups(2),
            line:
                "\(path)[2].instanceGroup: there is no instance group \"control-plane-local-c\"; did you mean"
                + " control-plane-local-a? Otherwise create the group, or remove the member"
        ),
        Case(
            etcd: [etcd("main", members(["a"]))],
            groups: groups(1, size: 3),
            line:
                "has 3 machines in the control-plane instance group control-plane-local-a; declare an InstanceGroup"
                + " with role ControlPlane and size 1 for each etcd member"
        ),
        Case(
            etcd: [etcd("main"), etcd("other")],
            line: "spec.etcdClusters[1].name: \"other\" is not an etcd cluster; use main or events"
        ),
        Case(etcd: [etcd("main"), etcd("main")], line: "spec.etcdClusters[1].name: \"main\" is used twice"),
        Case(etcd: [etcd("events")], line: "spec.etcdClusters: does not include main; add it, or remove etcdClusters"),
        Case(
            etcd: [etcd("main"), Sample.changed(etcd("events"), ["version"], to: "3.5.1")],
            line:
                "spec.etcdClusters[1].version: events has etcd 3.5.1, but main has 3.4.23; use the same release for"
                + " both, since they share one binary on each machine"
        ),
        Case(
            etcd: [Sample.changed(etcd("main"), ["version"], to: "3.3.9")],
            line: "spec.etcdClusters[0].version: etcd 3.3.9 is not supported; use release 3.4 or later, such as 3.5.26"
        ),
    ]

    @Test("an invalid etcd cluster is refused with path and remedy", arguments: cases)
    func refuses(_ test: Case) throws {
        let error = #expect(throws: InvalidCluster.self) { try resolve(test.etcd, test.groups) }
        let lines = error?.errors.first?.problems.map(\.description) ?? []
        #expect(lines.contains(test.line), "\(lines)")
    }

    @Test(
        "data can be upgraded by one minor release at a time, and never downgraded",
        arguments: [
            ("3.4.23", "3.4.23", nil), ("3.4.23", "3.4.24", nil), ("3.4.23", "3.5.0", nil),
            ("3.4.23", "3.6.4", "an upgrade from 3.4.23 to 3.6.4 skips a minor release; upgrade to 3.5 first"),
            ("3.5.1", "3.4.23", "3.4.23 is older than 3.5.1, which wrote the data; use 3.5.1 or a later release"),
            ("3.5.26", "3.6.4", nil), ("3.5.30", "3.6.0", nil), ("3.5.1", "3.5.26", nil), ("3.6.11", "3.7.4", nil),
            ("3.7.0", "3.7.3", nil),
            ("3.6.11", "3.7.3", "3.7.3 may be unable to replay the log of 3.6.11; use 3.7.4 or a later release"),
            (
                "3.6.10", "3.7.0",
                "3.7.0 may treat members as learners, or removed members as current, if the data is from 3.6.10; upgrade every member to 3.6.11 or a later 3.6 release first"
            ),
            (
                "3.5.25", "3.6.4",
                "3.6.4 may treat members as learners, or removed members as current, if the data is from 3.5.25;"
                    + " upgrade every member to 3.5.32 or a later 3.5 release first"
            ),
            ("3.5.1", "3.5.0", "3.5.0 is older than 3.5.1, which wrote the data; use 3.5.1 or a later release"),
        ] as [(String, String, String?)]
    )
    func versions(old: String, new: String, refusal: String?) throws {
        let found = try #require(EtcdVersion(new)).refusal(after: try #require(EtcdVersion(old)))
        #expect(found.map { "\($0.message); \($0.remedy)" } == refusal)
    }

    @Test(
        "only complete release numbers are accepted",
        arguments: ["3.4", "3.04.1", "v3.4.1", "3.4.1-rc1", "", "a.b.c"]
    )
    func unreadable(text: String) { #expect(EtcdVersion(text) == nil) }

    @Test("backups only have a location and a setting for encryption")
    func backups() throws {
        func backups(_ value: JSONValue) -> [JSONValue] {
            [Sample.changed(Self.etcd("main"), ["backups"], to: value)]
        }
        let name = try resolve(nil).name
        let place = "s3://state/\(name)/etcd/main/backups"
        let resolved = try resolve(
            backups(["encrypted": true, "backupStore": .string(place)]),
            store: "s3://state"
        )
        #expect(resolved.etcd.backups?.encrypted == true)
        #expect(resolved.etcdClusters[0].backupRecipients == nil, "the model does not know the keys")
        let values = [
            (place, nil, false), ("s3://state/\(name)/backups/etcd/main", nil, false),
            ("s3://state/\(name)2/", "s3://state/\(name)2", false), ("s3://other/backups", "s3://other/backups", false),
            ("vfs://other", nil, true), ("s3://other/*", nil, true), ("https://me:secret@host/a", nil, true),
        ]
        for (value, used, isWarned) in values {
            let cluster = try resolve(backups(["backupStore": .string(value)]), store: "s3://state")
            #expect(cluster.secondStores(beside: "s3://state?region=a")["main"] == used)
            let warnings = ClusterCheck(cluster: cluster.cluster, groups: [], store: "s3://state").warnings()
            #expect(warnings.map { $0.message.hasPrefix("is not used") } == (isWarned ? [true] : []), "\(value)")
        }
        #expect(
            try resolve(backups(["encrypted": true, "image": "kopeio/etcd-backup:1.0"])).etcd.backups?.encrypted == true
        )
        #expect(throws: SpecError.self) { try resolve(backups(["encrypt": true])) }
    }
}
