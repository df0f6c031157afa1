// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import Processes
import StateStore
import Synchronization
import SystemPackage
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import KopsTakeover

/// An operator before a running cluster of kops, with an empty store of kopslite.
struct KopsScene: Sendable {
    /// Decides, from the description of a write, what happens just before it; throwing anything but a ``Denial`` kills the process.
    typealias Interference = @Sendable (String) async throws -> Void

    /// AWS refuses the write.
    struct Denial: Error {}

    let account: KopsAccount
    let bench: AWSBench
    let kops: KopsFolder
    let machines: KopsMachines
    /// The command that shows the plan.
    let adopt: String
    let etcdBinaries: String
    private let clock: TestClock
    private let start = (date: Date(), instant: ContinuousClock.now)

    init(_ account: KopsAccount, addons mirror: String) throws {
        var bench = AWSBench(endpoint: account.endpoint)
        bench.variables = [
            "KOPS_CLUSTER_NAME": account.cluster, "AWS_REGION": "us-east-1", "KOPSLITE_HELM": AddonCorpus.helm,
        ]
        let store = try openStore(
            "s3://kops",
            context: StoreContext(http: CurlClient(), environment: bench.environment)
        )
        let kops = KopsFolder(store: store, parts: [account.cluster])
        let cloud = try AWSBench(endpoint: account.endpoint).aws(for: ClusterRepository(store: bench.store))
        let machines = KopsMachines(account, cloud: cloud, kops: kops, store: bench.store)
        (self.account, self.bench, self.kops, self.machines, clock) = (account, bench, kops, machines, TestClock())
        let releases = AWSBench.tools.removingLastComponent().removingLastComponent().appending("etcd")
        let etcd =
            try FileManager.default.contentsOfDirectory(atPath: releases.string).filter { $0.hasPrefix("3.5.") }.max()
            ?? ""
        etcdBinaries = "\(releases)/\(etcd)"
        adopt = "adopt cluster --from s3://kops --etcd-binaries \(etcdBinaries) --set spec.assets.mirrors[0]=\(mirror)"
    }

    var now: Date { start.date + (clock.now - start.instant) / .seconds(1) }

    /// Lets time pass for the machines.
    func wait(_ duration: Duration) async throws {
        try await clock.sleep(for: duration)
        try await machines.tick(at: now)
    }

    var record: TakeoverRecord? {
        get async throws { try await ClusterRepository(store: bench.store).takeover(of: account.cluster)?.record }
    }

    func run(_ line: String, before interfere: @escaping Interference = { _ in }) async -> Bench.Result {
        let transcript = Transcript()
        let context = CommandContext(world: Process(self, interfere), console: transcript.console()) { _ in [] }
        let code = await Runner(context: context, parse: ParsedCommands.parse).run(
            line.split(separator: " ").map(String.init)
        )
        return Bench.Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    /// For the parts of a takeover, without its command.
    var world: any World { Process(self) { _ in } }

    /// Applies traits of `Tests/servers/kops-past`.
    func age(_ traits: [String]) async throws {
        let words = TestPaths.server("kops-past") + [account.endpoint, account.cluster] + traits
        try await SubprocessRunner().run(Command(words[0], Array(words.dropFirst())), failing: "not-aged", .permanent)
    }

    @discardableResult
    func succeed(_ line: String) async throws -> String {
        let result = await run(line)
        try #require(result.code == 0, "\(line): \(result.text)")
        return result.output
    }

    /// Machines work while the CLI sleeps.
    private struct MachinesClock: Clock {
        let scene: KopsScene

        var now: ContinuousClock.Instant { scene.clock.now }
        var minimumResolution: Duration { .nanoseconds(1) }

        func sleep(until deadline: ContinuousClock.Instant, tolerance: Duration?) async throws {
            try await scene.wait(deadline - now)
        }
    }

    /// One run of the CLI, which makes no call once it is killed.
    private final class Process: World, HTTPClient {
        private let scene: KopsScene
        private let interfere: Interference
        private let isKilled = Mutex(false)

        init(_ scene: KopsScene, _ interfere: @escaping Interference) {
            (self.scene, self.interfere) = (scene, interfere)
        }

        private func admit(_ write: String? = nil) async throws {
            if isKilled.withLock({ $0 }) { throw CancellationError() }
            do { if let write { try await interfere(write) } } catch let error where !(error is Denial) {
                isKilled.withLock { $0 = true }
                throw error
            }
        }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            let action = AWSWire.action(of: request)
            let isWrite =
                !["GET", "HEAD"].contains(request.method) && AWSWire.isWrite(action)
                && !request.body.contains("DryRun=true".utf8)
            let target = action.isEmpty ? request.url.split(separator: "/").dropFirst(2).joined(separator: "/") : action
            do { try await admit(isWrite ? "\(request.method) \(target)" : nil) } catch is Denial {
                return AWSWire.refusal(403, "AccessDenied")
            }
            if request.url.hasPrefix("https://api.internal.") { return try await scene.machines.answer(request) }
            if request.url.hasPrefix("file:") { return try await CurlClient().send(request) }
            let response = try await scene.bench.wire.send(request)
            if isWrite, !action.isEmpty { await scene.machines.noteChange() }
            return response
        }

        private func admit(toStore request: HookedStore.Request) async throws {
            guard request.isChange else { return }
            let record = request.bytes.prefix(request.key.parts.last == "takeover.json" ? .max : 0)
            let step = String(decoding: record, as: UTF8.self).firstMatch(of: /"step" ?: ?"(\w+)"/)
            try await admit(step.map { "record \($0.1)" } ?? "\(request.kind) \(request.key)")
        }

        var clock: any Clock<Duration> { MachinesClock(scene: scene) }
        var now: Date { scene.now }
        var environment: [String: String] { scene.bench.environment }
        var author: String { scene.bench.author }
        var keyringDirectory: String? { nil }
        var http: any HTTPClient { self }
        var shell: any RemoteShell { scene.bench.shell }

        func store(at url: String, credentialsFile: String?) throws -> any StateStore {
            guard url == scene.bench.store.url else {
                return try openStore(url, context: StoreContext(http: self, environment: environment, clock: clock))
            }
            return HookedStore(base: scene.bench.store, before: { try await self.admit(toStore: $0) })
        }
        func agent(named name: String) -> [UInt8]? { scene.bench.agent(named: name) }
        func cloud(named name: String) -> any Cloud { scene.bench.cloud(named: name) }
        func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) -> any KubernetesAPI {
            scene.bench.kube
        }
    }
}
