// SPDX-License-Identifier: Apache-2.0
import Core
import SystemPackage
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// How much of a volume the database may use, and when shortages are reported.
@Suite struct VolumeSpaceTests {
    private static func mebibytes(_ count: Int64) -> Int64 { count << 20 }

    /// The size of the file system and the resulting quota, in MiB.
    @Test(arguments: [(1951, 384), (20_030, 6080), (100_000, 8192), (980, 64), (200, 64)] as [(Int64, Int64)])
    func theQuotaFollowsTheVolume(size: Int64, quota: Int64) {
        #expect(VolumeSpace(size: Self.mebibytes(size), free: 0).quota == Self.mebibytes(quota))
    }

    @Test func theDatabaseItsBackupAndATrialOfThatFitBesideTheLog() {
        for size in stride(from: Self.mebibytes(1024), to: 40 << 30, by: 777 << 20) {
            let quota = VolumeSpace(size: size, free: 0).quota
            #expect(3 * quota + VolumeSpace.log + VolumeSpace.reserve <= size, "\(size)")
            #expect(VolumeSpace(size: size + 1_000_000_000, free: 0).quota >= quota, "\(size)")
        }
    }

    /// It dates from when every quota was 4 GiB, and must not reject writes after a restart.
    @Test func aDatabaseThatIsLargerAlreadyGoesOn() {
        let (size, regular) = (Self.mebibytes(1951), Self.mebibytes(384))
        #expect(VolumeSpace(size: size, free: 0, database: regular + Self.mebibytes(20)).quota == regular)
        #expect(VolumeSpace(size: size, free: 0, database: Self.mebibytes(900)).quota == Self.mebibytes(1152))
    }

    @Test func aDirectoryThatIsNotThereIsWhereItsParentIs() throws {
        let there = try VolumeSpace.measure("/tmp")
        let (size, free) = try VolumeSpace.measure("/tmp/no-such-directory/nor-this")
        #expect(size == there.size && size > 0 && free >= 0)
    }
}

/// The problems reported for a running member.
@Suite struct MemberWatchTests {
    private var watch = MemberWatch()
    private let trouble = MemberProblem(
        of: "a",
        in: ClusterRecord(clusterName: "c", etcdCluster: "main", id: "0", founder: "a"),
        growth: "make it larger"
    )

    private mutating func look(free: Int64, used: Int64? = 0, at seconds: Int = 0) -> Failure? {
        var status = used.map { _ in EtcdStatus.of(1, leader: 1) }
        status?.databaseSizeInUse = (used ?? 0) << 20
        return watch.look(VolumeSpace(size: 1951 << 20, free: free << 20), status, trouble, at: .seconds(seconds))
    }

    @Test mutating func whoeverIsSilentForLongIsToldOf() {
        #expect(look(free: 900, used: nil) == nil)
        #expect(look(free: 900, used: nil, at: 59) == nil)
        let failure = look(free: 900, used: nil, at: 60)
        #expect(failure?.code == "etcd-not-serving" && failure?.kind == .waiting)
        #expect(look(free: 900, at: 61) == nil)
        #expect(look(free: 900, used: nil, at: 62) == nil, "the time starts again")
    }

    /// etcd preallocates log files of 64 MB, and exits if that fails.
    @Test mutating func aFullVolumeIsNamedAtOnceWithItsRemedy() {
        let failure = look(free: 63, used: nil)
        #expect(failure?.code == "etcd-volume-full" && failure?.kind == .permanent)
        #expect(failure?.message.contains("63.0 MiB of 1.9 GiB free") == true, "\(failure?.message ?? "")")
        #expect(failure?.hint?.hasPrefix("make it larger; the file system then grows automatically") == true)
        #expect(look(free: 1000, used: nil)?.code == nil, "it has grown, so etcd may recover")
    }

    @Test mutating func whatGetsScarceIsToldOfInTheSameWordsUntilThereIsClearlyMore() {
        #expect(look(free: 400, used: 100) == nil)
        let low = look(free: 350, used: 100)
        #expect(low?.code == "etcd-volume-low")
        #expect(look(free: 340, used: 100)?.message == low?.message)
        #expect(look(free: 440, used: 100)?.code == "etcd-volume-low")
        #expect(look(free: 450, used: 100) == nil)
        #expect(look(free: 1200, used: 300) == nil)
        let crowded = look(free: 1200, used: 310)
        #expect(crowded?.code == "etcd-quota-near" && crowded?.message.contains("no more writes at 384.0 MiB") == true)
        #expect(look(free: 1200, used: 280)?.code == "etcd-quota-near")
        #expect(look(free: 1200, used: 260) == nil)
    }
}
