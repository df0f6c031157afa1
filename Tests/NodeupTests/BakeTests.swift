// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import NodeBuilders
import NodeOS
import NodeTasks
import NodeTesting
import PKI
import SystemPackage
import TestSupport
import Testing

@testable import Nodeup

@Suite("bake") struct BakeTests {
    private let key = DocumentKey()
    private let inputs: NodeInputs
    private let blank: FakeMachine

    init() {
        var (inputs, machine) = (Fixture.inputs("nodes-1", "10.0.0.20"), Fixture.machine)
        let image = Asset(sha256: "image".utf8.sha256, sources: [], image: "registry.example.com/pause:1")
        inputs.config.assets["pause"] = image
        inputs.facts.cgroupVersion = 1
        machine.put("image", at: NodeInputs.cache.appending(image.sha256))
        machine.images["containerd"] = []
        machine.putDirectory("/run/systemd/system")
        (self.inputs, blank) = (inputs, machine)
    }

    private func bake(_ node: FakeNode) async throws {
        let image = MachineImage(
            kubernetesVersion: inputs.config.kubernetesVersion,
            runtime: .containerd,
            role: .node,
            assets: inputs.config.assets
        )
        try await BakeRun.check(node, runner: TestPrograms())
        let report = try await BakeRun(image: image, key: key, node: node).run(pid: 1)
        if report.failed { throw Failure(.permanent, code: "bake-failed", report.text) }
    }

    private func baked() async throws -> FakeNode {
        let node = FakeNode(blank)
        try await bake(node)
        await node.reboot()
        await node.change { $0.putDirectory("/run/systemd/system") }
        await node.forgetEffects()
        return node
    }

    private func refusal(_ node: FakeNode, keys: [String]? = nil) async -> String? {
        var config = inputs.config
        config.imageKeys = keys
        do { _ = try await ImageCheck(node: node).admit(to: config) } catch { return (error as? Failure)?.code ?? "" }
        return nil
    }

    @Test("the first run on a baked image installs, extracts and imports nothing")
    func firstRun() async throws {
        func slowEffects(_ node: FakeNode) async throws -> Set<Substring> {
            let report = try await ListRun(list: "", tasks: NodeGraph.tasks(for: inputs), on: node).converge(pid: 1)
            try #require(!report.failed, "\(report.text)")
            let names = await node.effects.map { $0.prefix { $0 != " " } }
            return Set(names).intersection(["install", "installPackages", "extract", "importImage"])
        }
        #expect(try await slowEffects(FakeNode(blank)).count == 4)
        #expect(try await slowEffects(baked()).isEmpty)
    }

    @Test(
        "an image has nftables if the mirror has it, and its first boot does not enable the service",
        arguments: [false, true]
    )
    func nftables(isOffered: Bool) async throws {
        let node = FakeNode(blank)
        if isOffered { await node.change { $0.repository["nftables"] = "1" } }
        for _ in 1...2 { try await bake(node) }
        let (package, preset) = (try await node.package(named: "nftables"), try await node.status(of: BakeRun.preset))
        #expect((package != nil) == isOffered && (preset != nil) == isOffered)
    }

    @Test("the sandbox image is pinned once, also if it was imported without that")
    func pinning() async throws {
        let node = FakeNode(blank)
        let digest = "image".utf8.sha256
        try await ImageTask(NodeInputs.cache.appending(digest), sha256: digest, runtime: "containerd").converge(
            on: node
        )
        for _ in 1...2 { try await bake(node) }
        let pins = await node.effects.filter { $0.hasPrefix("pinImage") }
        #expect(pins == ["pinImage sha256:\(digest) containerd"])
    }

    @Test("a group that names keys takes only images that one of them has signed")
    func approval() async throws {
        let (own, other) = (try key.publicKey().sha256, try DocumentKey().publicKey().sha256)
        #expect(await refusal(FakeNode(blank)) == nil)
        #expect(await refusal(FakeNode(blank), keys: [own]) == "image-not-approved")
        #expect(try await refusal(baked(), keys: [other]) == "image-not-approved")
        #expect(try await refusal(baked(), keys: [other, own]) == nil)
    }

    @Test(
        "an altered image neither joins nor gets a new receipt",
        arguments: [
            "/usr/local/bin/kubelet", "/opt/cni/bin/bin/bridge", "/opt/cni/bin/added", ImageReceipt.path,
            ImageReceipt.signaturePath,
        ] as [FilePath]
    )
    func altered(path: FilePath) async throws {
        let node = try await baked()
        let (place, bytes) = (try await node.resolve(path), (try? await node.read(path)) ?? [])
        try await node.write(bytes + [0x20], to: place, attributes: FileAttributes())
        #expect(await refusal(node) == "image-altered")
        #expect(await #expect(throws: Failure.self) { try await bake(node) }?.code == "image-altered")
    }

    @Test("an interrupted bake leaves no receipt that fails, and can be run again", .tier(.integration))
    func interrupted() async throws {
        for writes in stride(from: 1, to: .max, by: Seeded.isThorough ? 1 : 7) {
            let node = FakeNode(blank)
            await node.crash(afterWrite: writes)
            try? await bake(node)
            guard await node.hasCrashed() else { return }
            await node.revive()
            #expect(await refusal(node) == nil)
            try await bake(node)
            #expect(try await refusal(node, keys: [key.publicKey().sha256]) == nil)
        }
    }

    @Test("neither a node nor what is left of a control plane becomes an image")
    func member() async throws {
        let resets = ["data", "data.replaced"].map { name in
            var reset = blank
            reset.put("Secrets", at: FilePath("/var/lib/etcd-main/\(name)/db"))
            return FakeNode(reset)
        }
        for node in [try await Fixture().node] + resets {
            #expect(await #expect(throws: Failure.self) { try await bake(node) }?.code == "image-holds-cluster")
        }
    }

    @Test("etcd's data is found in a directory of the administrator's choice")
    func chosenDirectory() async throws {
        let programs = TestPrograms(["find /": "/srv/main/data/member/snap/db\n"])
        let failure = await #expect(throws: Failure.self) { try await BakeRun.check(FakeNode(blank), runner: programs) }
        #expect(failure?.code == "image-holds-cluster")
        #expect(failure?.message.contains("/srv/main/data") == true)
    }

    @Test(
        "after a reset the machine can join again, even if its cluster had other files",
        .tier(.integration),
        arguments: [false, true]
    )
    func reset(differs: Bool) async throws {
        let node = try await baked()
        var inputs = inputs
        if differs {
            let plugins = Asset(sha256: "bridge\tnewer\n".utf8.sha256, sources: [])
            inputs.config.assets["cni-plugins"] = plugins
            await node.change { $0.put("bridge\tnewer\n", at: NodeInputs.cache.appending(plugins.sha256)) }
        }
        try await Baseline(of: node, joining: "demo.example.com", volumes: []).write(on: node)
        let tasks = try NodeGraph.tasks(for: inputs)
        let report = try await Baseline.keep(during: tasks, on: node) {
            try await ListRun(list: NodeRun.list(of: "demo.example.com"), tasks: tasks, on: node).converge(pid: 1)
        }
        try #require(!report.failed, "\(report.text)")
        for step in try await ResetRun(on: node, runner: TestPrograms(), deletesEtcdData: false).steps {
            try await step.apply()
        }
        #expect(await refusal(node) == nil)
        #expect(try await (ImageReceipt.read(on: node) == nil) == differs)
        #expect(try await (node.status(of: NodePaths.cniBinaries) == nil) == differs)
    }

    @Test("a reset discards a receipt with a damaged signature, joined or not", arguments: [false, true])
    func damagedSignature(hasJoined: Bool) async throws {
        let node = try await baked()
        #expect(try await ResetCommand.discardsReceipt(on: node) == false)
        try await node.write([0], to: ImageReceipt.signaturePath, attributes: FileAttributes())
        if hasJoined { try await Baseline(of: node, joining: "demo.example.com", volumes: []).write(on: node) }
        #expect(try await ResetCommand.discardsReceipt(on: node) != hasJoined)
        if hasJoined {
            for step in try await ResetRun(on: node, runner: TestPrograms(), deletesEtcdData: false).steps {
                try await step.apply()
            }
        }
        #expect(await refusal(node) == nil)
        #expect(try await node.status(of: NodePaths.cniBinaries) == nil)
        // A whole reset has also removed the downloads.
        guard !hasJoined else { return }
        try await bake(node)
        #expect(try await refusal(node, keys: [key.publicKey().sha256]) == nil)
    }

    @Test("on bare metal, what was baked is not taken for another Kubernetes")
    func preflight() async throws {
        func codes(_ node: FakeNode) async throws -> Set<String> {
            let found = try await MachinePreflight(node: node, runner: TestPrograms(), role: .node).findings()
            return Set(found.map(\.code)).intersection(["other-kubernetes", "runtime-in-use"])
        }
        let node = try await baked()
        try await node.changeUnit("containerd.service", .start)
        #expect(try await codes(node).isEmpty)
        try await node.remove(ImageReceipt.path)
        #expect(try await codes(node) == ["other-kubernetes", "runtime-in-use"])
    }
}
