// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import EtcdManager
import NodeOS
import SystemPackage
import Testing

@testable import Protokube

/// What a generation says about etcd reaches its unit and its backups.
@Suite struct EtcdSettingsTests {
    private let scene = WakeSignalTests()

    @Test func backupsFollowTheDeclaredSchedule() async throws {
        var config = Fixture.config()
        try await scene.fixture.seal(config)
        #expect(try await scene.site.backupPolicy() == .standard)
        config.controlPlane?.etcdClusters[0].backupInterval = 3600
        config.controlPlane?.etcdClusters[0].backupRetentionDays = 3
        try await scene.fixture.seal(config)
        let policy = try await scene.site.backupPolicy()
        #expect(policy.interval == 3600 && policy.retention == Retention(hourly: 72, daily: 3, monthly: 0))
        #expect(try await scene.site.spec().backupInterval == 3600)
    }

    @Test func theUnitHasTheDeclaredRequests() async throws {
        var config = Fixture.config()
        config.controlPlane?.etcdClusters[0].milliCPU = 200
        config.controlPlane?.etcdClusters[0].memoryBytes = 1 << 20
        config.controlPlane?.etcdClusters[0].metricsURLs = ["http://0.0.0.0:8081"]
        config.controlPlane?.etcdClusters[0].variables = ["ETCD_AUTO_COMPACTION_RETENTION": "8h", "GOGC": "%h\n"]
        config.controlPlane?.etcdClusters[0].quotaBytes = 1 << 30
        try await scene.fixture.seal(config)
        let volume = MemberVolume(
            node: scene.fixture.node,
            directory: "/",
            source: .labelledDirectory(try EtcdMembership(label: "a/a", of: "a")),
            probe: scene.site.probe
        )
        let place = EtcdAgent.Place(machine: "m", member: "a", address: "10.3.0.2", clientURL: "https://10.3.0.2:2379")
        let supervisor = try await scene.site.supervisor(on: volume, of: place) as? AddressReleasingEtcd
        let trial = try #require(supervisor?.etcd as? EtcdSettingsTrial)
        let unit = (try await trial.service(trial.declared) as? EtcdService)?.unit
        #expect(unit?.requests == ResourceRequests(milliCPU: 200, memoryBytes: 1 << 20))
        #expect(try unit?.arguments().last == "--listen-metrics-urls=http://0.0.0.0:8081")
        let text = try #require(unit).text()
        #expect(text.contains(#"Environment="ETCD_AUTO_COMPACTION_RETENTION=8h""#) && text.contains(#""GOGC=%%h\n""#))
        #expect(!text.contains("--auto-compaction-retention") && text.contains("--auto-compaction-mode"))
        #expect(try await scene.site.volume().declaredQuota == 1 << 30)
    }

    @Test func aDeclaredQuotaYieldsToTheVolumeAndToTheDatabase() {
        func quota(_ declared: Int64?, database: Int64 = 0) -> Int64 {
            VolumeSpace(size: 20 << 30, free: 0, database: database, declaredQuota: declared).quota
        }
        #expect(quota(6_000_000_000) == 6_000_000_000)
        #expect(quota(16 << 30) == quota(nil))
        #expect(quota(1 << 30, database: 2 << 30) == quota(nil))
    }
}
