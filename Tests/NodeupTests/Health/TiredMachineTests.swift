// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeOS
import NodeTesting
import SystemPackage
import TestSupport
import Testing

@testable import NodeBuilders
@testable import Nodeup

/// Disks that fail, files that a power cut has damaged, old downloads, and copies.
struct TiredMachineTests {
    private static let panic = "panic: invalid freelist page\ngoroutine 1 [running]:\nmain.main()"
    private let machine: RunningMachine

    init() async throws { machine = try await RunningMachine() }

    private func reasons(on node: FakeNode? = nil) async throws -> [AgentFailure] {
        var check = HealthCheck(try machine.context(on: node))
        _ = await check.look()
        machine.clock.advance(by: .seconds(30))
        return await check.look().report.reasons
    }

    @Test(arguments: [
        ("Read-only file system", "-- systemctl reboot;"), ("No space left on device", "df -i"),
        ("No such file or directory", nil),
    ])
    func aDiskThatCannotBeWrittenIsAFault(error: String, remedy: String?) async throws {
        await machine.node.change {
            $0.put("dd: failed to open '/var/lib/cni/x': \(error)\n", at: NodePaths.diskErrors)
        }
        let found = try await reasons()
        guard let remedy else { return #expect(found == []) }
        #expect(found.map(\.code) == ["disk-unwritable"])
        #expect(found.first?.message.hasSuffix(error) == true && found.first?.hint.contains(remedy) == true)
    }

    @Test func applyIsAdvisedOnlyWhileItWouldRestoreAFile() async throws {
        await machine.set(log: Self.panic)
        await machine.restart("containerd.service", lifetime: 0)
        // Unlike the running machine, it has every file as declared.
        let node = try await Fixture().node
        let whole = try #require(try await reasons(on: node).first { $0.code == "service-exits" })
        #expect(whole.message.hasSuffix(": panic: invalid freelist page"))
        #expect(!whole.hint.contains("nodeup apply") && whole.hint.contains("kopslite delete instance nodes-1 "))

        await node.change { $0.put("[", at: "/etc/containerd/config.toml") }
        let edited = try #require(try await reasons(on: node).first { $0.code == "service-exits" })
        #expect(edited.hint.contains("/etc/containerd/config.toml") && edited.hint.contains("-- nodeup apply;"))
    }

    @Test func aRunQuotesTheFirstLineOfAPanic() async throws {
        await machine.set(log: Self.panic)
        let failure = await ServiceProbe.explain(
            Failure(.transient, code: "unit-failed", "main.main()"),
            of: .service("containerd.service"),
            in: try machine.context()
        )
        #expect(failure.code == "unit-failed" && failure.message.hasSuffix(": panic: invalid freelist page"))
    }

    @Test func aDamagedCheckpointIsNamed() async throws {
        await machine.set(log: "Error: failed to get checkpoint dra_manager_state: checkpoint is corrupted")
        await machine.restart("kubelet.service", lifetime: 0)
        #expect(try await reasons().first?.hint.hasSuffix("-- rm -f /var/lib/kubelet/dra_manager_state") == true)
    }

    @Test func aBootRemovesOnlyEmptyCaches() async throws {
        let root = FileManager.default.temporaryDirectory.path + "/sweep-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: root) }
        let node = LiveNode(root: FilePath(root))
        let gone: [FilePath: [UInt8]] = [
            "/var/lib/kubelet/dra_manager_state": [], "/var/lib/cni/results/a b": [0, 0],
            "/var/lib/cni/networks/kopslite/10.0.0.1": [], "/etc/cni/net.d/10-a.conflist": [],
        ]
        let kept: [FilePath: [UInt8]] = [
            "/var/lib/kubelet/cpu_manager_state": [0, 255], "/var/lib/kubelet/pods/a/volumes/b/c_state": [],
        ]
        let files = gone.merging(kept) { $1 }
        for (path, bytes) in files {
            let folder = root + path.removingLastComponent().string
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            try Data(bytes).write(to: URL(filePath: root + path.string))
        }
        let script = ["/run/", "/var/", "/etc/"].reduce(DiskBuilder.sweeping) {
            $0.replacing(" \($1)", with: " \(root)\($1)")
        }
        try await SubprocessRunner().run(Command("sh", ["-c", script]))
        for path in files.keys { #expect(try await (node.status(of: path) != nil) == (kept[path] != nil), "\(path)") }
    }

    @Test func downloadsAreKeptForTheReleaseInForceTheNextAndTheFormer() async throws {
        let node = machine.node
        let releases = (0..<4).map { number in
            var config = machine.inputs.config
            config.assets = ["kubelet": Asset(sha256: "kubelet \(number)".utf8.sha256, sources: [])]
            config.nodeup = ["amd64": Asset(sha256: "nodeup \(number)".utf8.sha256, sources: [])]
            return config
        }
        let names = releases.map { [$0.assets["kubelet"], $0.ownNodeup].compactMap { $0?.sha256 } }
            .map { $0 + $0.map { "\($0).stamp" } }
        await node.change { for name in names.joined() { $0.put("", at: NodeInputs.cache.appending(name)) } }
        func left(with present: Int, offered: Int, wayBack: Int) async throws -> Set<String> {
            try await KeptDownloads.prune(
                for: releases[present],
                offered: releases[offered],
                wayBack: releases[wayBack],
                on: node
            )
            return Set(try await node.list(NodeInputs.cache).map(\.legible)).subtracting(["kept.json"])
        }
        #expect(try await left(with: 2, offered: 3, wayBack: 1) == Set(names[1...3].joined()))
        #expect(try await left(with: 2, offered: 3, wayBack: 2) == Set(names[1...3].joined()))
        #expect(try await left(with: 3, offered: 3, wayBack: 3) == Set(names[2...3].joined()))
    }

    /// A reboot, a restore of etcd, and a copy, with one letter for each boot ID that the Node shows.
    @Test(arguments: [("abbbb", false), ("babbb", false), ("ababa", true)])
    func onlyKubeletsThatTakeTurnsAreTwoMachines(boots: String, isCopy: Bool) {
        let watch = CopyWatch()
        for (turn, boot) in boots.enumerated() { watch.note(String(boot), at: .seconds(2 * turn)) }
        #expect(watch.amend([], at: .seconds(10)).map(\.failure.code) == (isCopy ? ["two-machines"] : []))
        #expect(watch.amend([], at: .seconds(50)).isEmpty)

        let symptoms = [NetworkProbe.address, "other"].map {
            Symptom(.fault(after: .zero), of: $0, Failure(.permanent, code: $0, ""))
        }
        if isCopy { #expect(watch.amend(symptoms, at: .seconds(10)).map(\.kind) == [.warning]) }
        #expect(watch.amend(symptoms, at: .seconds(50)).map(\.subject) == [NetworkProbe.address])
    }
}
