// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Testing

@testable import AWSProvider
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting

/// Settings that many files for kops have, on the model.
struct CommonSettingTests {
    private func resolved(_ fields: [String: JSONValue], adding others: [JSONValue] = []) throws -> ResolvedCluster {
        let cluster = CloudSurface.setting(fields, in: CloudSurface.cluster(in: AWSProvider()))
        return try ClusterOutput(cluster, CloudSurface.groups(in: AWSProvider()) + others).resolved
    }

    private func resolved(variables: [String: String], release: String? = nil) throws -> ResolvedCluster {
        var etcd = try #require(resolved([:]).cluster.spec.document["etcdClusters"]?[0])
        etcd["manager"] = ["env": .array(variables.map { ["name": .string($0), "value": .string($1)] })]
        if let release { etcd["version"] = .string(release) }
        return try resolved(["etcdClusters": [etcd]])
    }

    private func warnings(of cluster: ResolvedCluster) -> String {
        "\(ClusterCheck(cluster: cluster.cluster, groups: cluster.groups + cluster.bastions, store: nil).warnings())"
    }

    @Test func variablesReachEtcd() throws {
        let cluster = try resolved(variables: [
            "ETCD_QUOTA_BACKEND_BYTES": "8589934592", "ETCD_METRICS": "extensive",
            "ETCD_LISTEN_METRICS_URLS": "http://0.0.0.0:8081",
        ])
        let etcd = cluster.etcdClusters[0]
        #expect(etcd.quotaBytes == 8_589_934_592 && etcd.variables == ["ETCD_METRICS": "extensive"])
        #expect(etcd.metricsURLs == ["http://0.0.0.0:8081"])
        #expect(warnings(of: cluster).contains("volumeSize to 28"))
    }

    @Test(arguments: [
        "COMPACTION_BATCH_LIMIT", "CORRUPT_CHECK_TIME", "WARNING_APPLY_DURATION", "WATCH_PROGRESS_NOTIFY_INTERVAL",
    ])
    func aVariableIsWrittenUnderTheNameThatTheReleaseKnows(stem: String) throws {
        let (former, present) = ("ETCD_EXPERIMENTAL_\(stem)", "ETCD_\(stem)")
        let value = stem.hasSuffix("LIMIT") ? "500" : "5m"
        let cases = [
            ("3.5.30", [former], former), ("3.5.30", [present], former), ("3.6.18", [former], former),
            ("3.6.18", [present], present), ("3.6.18", [former, present], former), ("3.7.5", [former], present),
            ("3.7.5", [present], present),
        ]
        for (release, stated, written) in cases {
            let variables = Dictionary(uniqueKeysWithValues: stated.map { ($0, value) })
            let cluster = try resolved(variables: variables, release: release)
            #expect(cluster.etcdClusters[0].variables == [written: value], "\(stated) for \(release)")
        }
        let error = #expect(throws: InvalidCluster.self) {
            try resolved(variables: [former: value, present: "1" + value])
        }
        #expect(String(describing: error).contains("remove \(former)"))
    }

    @Test(arguments: [("30d", 30), ("1y", 365), ("36h", 2)])
    func aRetentionAloneChangesNoRunningCluster(text: String, days: Int) throws {
        let cluster = try resolved(variables: ["ETCD_MANAGER_DAILY_BACKUPS_RETENTION": text])
        #expect(try cluster.etcdClusters == resolved([:]).etcdClusters)
        #expect(warnings(of: cluster).contains("backupRetentionDays to \(days)"))
    }

    @Test(arguments: [
        ("ETCD_DATA_DIR", "/srv"), ("ETCD_QUOTA_BACKEND_BYTES", "8G"), ("ETCD_HEARTBEAT_INTERVAL", "500"),
        ("ETCD_SNAPSHOT_COUNT", "09"), ("ETCD_LISTEN_METRICS_URLS", "http://0.0.0.0:2379"),
    ])
    func aVariableThatWouldStopEtcdIsRefused(name: String, value: String) {
        let error = #expect(throws: InvalidCluster.self) { try resolved(variables: [name: value]) }
        #expect(String(describing: error).contains("manager.env"))
    }

    @Test func leftoversPass() throws {
        let fields: [String: JSONValue] = [
            "cloudLabels": ["team": .null], "api": ["dns": [:], "loadBalancer": ["type": "Public"]],
            "topology.bastion.bastionPublicName": "door.example.com", "cloudControllerManager.allocateNodeCIDRs": true,
        ]
        let dotted = SampleSpecs.document("InstanceGroup", name: "nodes-m5.large", spec: ["role": "Node"])
        let cluster = try resolved(fields, adding: [dotted])
        #expect(cluster.cluster.spec.cloudLabels == ["team": ""])
        #expect(["beside loadBalancer", "without bastions"].allSatisfy(warnings(of: cluster).contains))
    }

    @Test(arguments: [false, true]) func aBastionThatAdmitsNobodyIsNamed(isOpen: Bool) throws {
        let bastion = SampleSpecs.document("InstanceGroup", name: "bastions", spec: ["role": "Bastion"])
        let cluster = try resolved(["sshAccess": isOpen ? ["192.0.2.0/24"] : []], adding: [bastion])
        #expect(cluster.bastionWarnings.isEmpty == isOpen)
        #expect(warnings(of: cluster).contains("--ssh-access") != isOpen)
    }

    @Test func imagesAreNamedAsInKops() {
        #expect(ImageReference("ssm:/a/b") == .parameter("/a/b"))
        #expect(ImageReference("shop") == .name("shop", owner: "self"))
        #expect(ImageReference("ubuntu/ubuntu/images/a") == .name("ubuntu/images/a", owner: "099720109477"))
        #expect(["", "ssm:", "a/"].allSatisfy { ImageReference($0) == nil })
    }

    @Test func onlyANewGroupIsRefusedForItsImage() throws {
        let cluster = try resolved([:])
        var group = cluster.groups[0]
        var found = CloudInventory()
        #expect(throws: Failure.self) {
            try UnsupportedImage.refuse("al2023", ofNew: group, in: cluster, beside: found)
        }
        found.groups = [group.metadata.name]
        try UnsupportedImage.refuse("al2023", ofNew: group, in: cluster, beside: found)
        group.metadata.annotations["kopslite.io/accept-image"] = "true"
        try UnsupportedImage.refuse("al2023", ofNew: group, in: cluster, beside: CloudInventory())
    }
}
