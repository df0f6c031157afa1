// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdRecords
import Foundation
import NodeAPI
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import Protokube

@Suite(.tier(.integration)) final class AuditCopyTests {
    private let folder = NSTemporaryDirectory() + "audit-\(UUID())"
    private let store = MemoryStore(), key = ReaderKey(reader: .controlPlane)
    private let start = Date(timeIntervalSince1970: 1_800_000_000)
    private var written: [UInt8] = []
    private var count = 0

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try Data().write(to: URL(fileURLWithPath: folder + "/audit.log"))
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// As a control plane is allowed to use it.
    private var archive: AuditArchive {
        AuditArchive(
            of: "c.example",
            in: RestrictedStore(store, to: StoreAccess(of: .controlPlane, in: ClusterLayout(clusterName: "c.example")))
        )
    }

    private func append(_ text: String) throws {
        let file = try FileHandle(forWritingTo: URL(fileURLWithPath: folder + "/audit.log"))
        try file.seekToEnd()
        try file.write(contentsOf: Data(text.utf8))
        written += text.utf8
    }

    private func event() -> String {
        count += 1
        let time = (start + Double(count)).formatted(.iso8601).dropLast()
        return
            #"{"auditID":"\#(UUID())","note":"\#(String(repeating: "private ", count: 32))","stageTimestamp":"\#(time).123456Z"}\#n"#
    }

    private func rotate() throws {
        try FileManager.default.moveItem(atPath: folder + "/audit.log", toPath: folder + "/audit-\(1000 + count).log")
        try Data().write(to: URL(fileURLWithPath: folder + "/audit.log"))
    }

    private func copy(room: Int = .max) async throws {
        _ = try await AuditCopier(
            segmentSize: 1000,
            log: FilePath(folder + "/audit.log"),
            machine: "a",
            archive: archive
        ) { _ in room }
        .copy(with: key, at: start)
    }

    private func stored() async throws -> [UInt8] {
        var all: [UInt8] = []
        for segment in try await archive.segments() { all += try await archive.lines(of: segment, with: [key]) ?? [] }
        return all
    }

    @Test func everyLineIsCopiedOnceWhateverRotatesMeanwhile() async throws {
        for round in 1...6 {
            for _ in 0..<round { try append(event()) }
            let split = event()
            try append(String(split.prefix(40)))
            if round % 3 > 0 { try await copy() }
            try append(String(split.dropFirst(40)))
            if round % 2 > 0 { try rotate() }
        }
        try await copy()
        #expect(try await stored() == written)
        #expect(try await archive.segments().last?.until == 1_800_000_000 + count)
    }

    @Test func whatHadNoRoomIsNotCopiedAgain() async throws {
        for _ in 0..<4 {
            for _ in 0..<4 { try append(event()) }
            try rotate()
        }
        try await copy(room: 600)
        let kept = try await archive.segments()
        #expect(!kept.isEmpty && kept.map(\.size).reduce(0, +) <= 600)
        try await copy()
        #expect(try await archive.segments() == kept)
    }

    @Test func thirtyDaysAreKeptEvenIfTheClockJumps() async throws {
        let folder = try ClusterLayout(clusterName: "c.example").auditSegments()
        for hour in 0..<800 {
            let time = 1_800_000_000 - hour * 3600
            try await store.write([], to: StoreKey(parts: folder.parts + ["\(time)_\(time)_f_1_1_a"]), when: .always)
        }
        try await archive.prune(archive.segments(), to: .max, at: start)
        #expect(try await archive.segments().count == 721)
        try await archive.prune(archive.segments(), to: .max, at: start + 400 * 86400)
        #expect(try await archive.segments().count == 720)
    }

    @Test func theStoreCanNeitherReadNorForgeASegment() async throws {
        try append(event())
        try await copy()
        let place = try #require(try await store.list(ClusterLayout(clusterName: "c.example").auditSegments()).first)
        let bytes = try #require(await store.read(place)?.bytes)
        #expect(!bytes.contains("private".utf8) && !bytes.contains([0x1F, 0x8B, 8]) && bytes.count < written.count)
        try await store.write(bytes, to: StoreKey("\(place)2"), when: .always)
        await #expect(throws: StoreError.self) { try await self.stored() }
    }
}
