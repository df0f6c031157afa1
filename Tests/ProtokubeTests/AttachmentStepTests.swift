// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import HTTP
import NodeOS
import NodeTesting
import ObjectStores
import Synchronization
import SystemPackage
import Testing

@testable import AWSMachine
@testable import Protokube

@Suite struct AttachmentStepTests {
    /// An EC2 that lists all of its volumes, whatever the filter.
    private final class EC2: HTTPClient {
        private let volumes: [String]
        private let attachments = Mutex<[String]>([])

        init(_ volumes: [String]) { self.volumes = volumes }

        /// The parameters of each call that has attached a volume.
        var attached: [String] { attachments.withLock { $0 } }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            let fields = String(decoding: request.body, as: UTF8.self).split(separator: "&").map { String($0) }
            if fields.contains("Action=AttachVolume") {
                let named = fields.filter { $0.hasPrefix("InstanceId=") || $0.hasPrefix("VolumeId=") }
                attachments.withLock { $0.append(named.sorted().joined(separator: " ")) }
            }
            let xml = "<Response><volumeSet>\(volumes.joined())</volumeSet></Response>"
            return HTTPResponse(status: 200, body: Array(xml.utf8))
        }
    }

    private let node = FakeNode()
    private let path = FilePath(VolumeAnnouncement.path)
    private static let others = [
        volume("vol-member", group: "control-plane-b"), volume("vol-cluster", cluster: "other.example.com"),
        volume("vol-events", etcd: "events"),
    ]

    private static func volume(
        _ id: String,
        cluster: String = Bench.boot.clusterName,
        group: String = Bench.boot.instanceGroup,
        etcd: String = "main",
        holder: String? = nil,
        snapshot: String = ""
    ) -> String {
        let tags = [
            AWSNames.clusterTag: cluster, AWSNames.groupTag: group, EtcdClusterConfig.volumeLabel(of: etcd): "a/a,b",
        ]
        let items = tags.map { "<item><key>\($0.key)</key><value>\($0.value)</value></item>" }.joined()
        let held = holder.map { "<item><instanceId>\($0)</instanceId><status>attached</status></item>" } ?? ""
        return "<item><volumeId>\(id)</volumeId><snapshotId>\(snapshot)</snapshotId>"
            + "<tagSet>\(items)</tagSet><attachmentSet>\(held)</attachmentSet></item>"
    }

    private func converge(_ ec2: EC2) async throws {
        let directory = path.removingLastComponent()
        await node.change { $0.putDirectory(directory) }
        let keys = ["AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing"]
        let client = AWSClient(region: "us-east-1", context: StoreContext(http: ec2, environment: keys))
        let step = AttachmentStep(
            cloud: EC2Machine(client: client, boot: Bench.boot),
            boot: Bench.boot,
            etcdClusters: ["main"],
            node: node
        )
        try await step.converge(SilentObserver())
    }

    /// The serial numbers; `nil` without an announcement.
    private func announced() async throws -> [String]? {
        guard let text = await node.machine.text(at: path) else { return nil }
        return try JSONDecoder().decode(VolumeAnnouncement.self, from: Data(text.utf8)).volumes.compactMap(\.serial)
    }

    private func expectRefusal(_ code: String, of volumes: [String]) async throws {
        let ec2 = EC2(Self.others + volumes)
        let failure = await #expect(throws: Failure.self) { try await converge(ec2) }
        #expect(failure?.code == code)
        #expect(ec2.attached.isEmpty)
        let serials = try await announced()
        #expect(serials == nil)
    }

    @Test func onlyTheMembersOwnVolumeIsAttached() async throws {
        let ec2 = EC2(Self.others + [Self.volume("vol-own")])
        try await converge(ec2)
        #expect(ec2.attached == ["InstanceId=cp-1 VolumeId=vol-own"])
        let serials = try await announced()
        #expect(serials == ["vol-own"])
    }

    @Test(arguments: ["", "snap-0123"])
    func theAnnouncementSaysWhetherAVolumeCameFromASnapshot(snapshot: String) async throws {
        try await converge(EC2([Self.volume("vol-own", snapshot: snapshot)]))
        let text = try #require(await node.machine.text(at: path))
        let volumes = try JSONDecoder().decode(VolumeAnnouncement.self, from: Data(text.utf8)).volumes
        #expect(volumes.map(\.fromSnapshot) == [!snapshot.isEmpty])
    }

    @Test func anAttachedVolumeIsOnlyAnnounced() async throws {
        let ec2 = EC2(Self.others + [Self.volume("vol-own", holder: "cp-1")])
        try await converge(ec2)
        #expect(ec2.attached.isEmpty)
        let serials = try await announced()
        #expect(serials == ["vol-own"])
    }

    @Test func anotherMembersVolumeNeverReplacesAMissingOne() async throws {
        try await expectRefusal("volume-not-found", of: [])
    }

    @Test func aVolumeIsNotTakenFromAnotherMachine() async throws {
        try await expectRefusal("volume-in-use", of: [Self.volume("vol-own", holder: "cp-0")])
    }

    @Test func neitherOfTwoVolumesIsChosen() async throws {
        try await expectRefusal("volume-ambiguous", of: [Self.volume("vol-own"), Self.volume("vol-copy")])
    }
}
