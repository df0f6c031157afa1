// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeTesting
import SystemPackage
import Testing

@testable import Protokube

/// Checks of a machine's file against the machine.
@Suite struct MachineFileTests {
    static let path: FilePath = "/etc/kopslite/etcd.json"
    let node = FakeNode()
    let file: EtcdMachineFile
    var document: JSONValue = [
        "cluster": "db.example.com", "member": "a", "store": "file:///srv/etcd",
        "members": [["name": "a", "peerURL": "https://10.0.0.1:2380", "clientURL": "https://10.0.0.1:2379"]],
        "etcd": ["version": "3.5.16", "directory": "/opt/etcd"], "volume": ["directory": "/srv/db"],
        "certificates": [
            "authority": "/p/ca.crt", "serverCertificate": "/p/s.crt", "serverKey": "/p/s.key",
            "peerCertificate": "/p/p.crt", "peerKey": "/p/p.key", "clientCertificate": "/p/c.crt",
            "clientKey": "/p/c.key",
        ],
    ]

    init() { file = EtcdMachineFile(Self.path, node: node) }

    func write(_ document: JSONValue) async throws {
        let text = String(decoding: try document.encoded(), as: UTF8.self)
        await node.change { machine in
            machine.put(text, at: Self.path)
            machine.put("Db-1\n", at: "/proc/sys/kernel/hostname")
            for name in ["etcd", "etcdctl"] { machine.put("program", at: FilePath("/opt/etcd").appending(name)) }
            for name in ["ca.crt", "s.crt", "s.key", "p.crt", "p.key", "c.crt", "c.key"] {
                machine.put("-----BEGIN SOMETHING-----\n", at: FilePath("/p").appending(name))
            }
        }
    }

    func expectRefused(_ words: String) async {
        let failure = await #expect(throws: Failure.self) { try await file.machine() }
        #expect(failure?.code == "etcd-config-invalid" && failure?.kind == .permanent)
        #expect(failure?.hint?.isEmpty == false)
        #expect(failure?.chain.contains(words) == true, "\(failure?.chain ?? "")")
    }

    @Test func theMachineIsItsHostUnlessItIsNamed() async throws {
        try await write(document)
        #expect(try await file.machine().machine == "db-1")
    }

    @Test func aFileThatIsNotThereIsSaidSo() async throws {
        let failure = await #expect(throws: Failure.self) { try await file.machine() }
        #expect(failure?.code == "etcd-config-missing")
    }

    @Test func filesThatCannotBeReadAreNamed() async throws {
        try await write(document)
        await node.change { $0.files["/p/ca.crt"] = nil }
        await expectRefused("certificates.authority: /p/ca.crt cannot be read")
        await node.change { $0.put("secret", at: "/p/ca.crt") }
        await expectRefused("certificates.authority: /p/ca.crt is not a PEM file; name a PEM file")
    }

    @Test func aDirectoryWithoutProgramsIsNamed() async throws {
        try await write(document)
        await node.change { $0.files["/opt/etcd/etcdctl"] = nil }
        await expectRefused("etcd.directory: /opt/etcd does not contain etcdctl; name etcd's directory")
    }

    @Test(arguments: ["3.6.18", "3.7.5"]) func aNewerReleaseNeedsEtcdutl(release: String) async throws {
        var document = document
        document["etcd"]?["version"] = .string(release)
        try await write(document)
        await expectRefused("/opt/etcd does not contain etcdutl, without which etcd \(release) has no backups")
        await node.change { $0.put("program", at: "/opt/etcd/etcdutl") }
        #expect(try await file.machine().etcd.version == release)
    }

    @Test func aFileThatChangesIsReadAgainAndRefusedWhereItSaysWhoTheMachineIs() async throws {
        var document = document
        try await write(document)
        _ = try await file.machine()
        document["backups"] = ["interval": 60]
        try await write(document)
        #expect(try await file.machine().backups.interval == 60)
        document["volume"] = ["directory": "/srv/other"]
        try await write(document)
        await expectRefused("volume: was /srv/db when protokube started; restart protokube to change it")
        document["volume"] = ["directory": "/srv/db"]
        try await write(document)
        _ = try await file.machine()
    }
}
