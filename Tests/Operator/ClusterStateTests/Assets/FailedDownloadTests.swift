// SPDX-License-Identifier: Apache-2.0
import Addons
import Assets
import ClusterAPI
import Core
import HTTP
import NodeTesting
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterState
@testable import CommandTesting
@testable import Update

@Suite("a failed download is not a missing file") struct FailedDownloadTests {
    private static let update = "update cluster demo.example.com --yes"
    private static let change = "set cluster demo.example.com spec.kubelet.maxPods=50"
    private static let manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"
    private static let origin = "https://example.com/a.yaml"
    /// These stand for failures without a status.
    private static let cut = 0
    private static let unreachable = 1

    private struct Outcome: Equatable {
        let spec: JSONValue
        let lock: AssetLock
        let addons: PublishedAddons
    }

    private static func answer(_ fault: Int) throws -> HTTPResponse {
        guard fault == cut || fault == unreachable else { return HTTPResponse(status: fault) }
        throw FetchError(.transient, code: fault == cut ? "connection-broken" : "name-not-resolved", "it has failed")
    }

    /// The same world, in which the URL of the request with an index fails some times from then on.
    private func failing(_ bench: Bench, at index: Int, times: Int, with fault: Int) -> Bench {
        var copy = bench
        let log = Bench.Recorder()
        copy.fileRepository.requests = log
        copy.fileRepository.intercept = { request in
            let asked: [String] = Array(log.all.dropFirst(index))
            let count = asked.filter { $0 == request.url }.count
            guard asked.first == request.url, count <= times else { return RepositoryHTTP.official(request) }
            return try Self.answer(fault)
        }
        return copy
    }

    /// An unpublished cluster that uses the official sites, and leaves the releases of its runtime open.
    private func declared() async throws -> Bench {
        var bench = Bench(agents: ["nodeup": [1], "protokube": [2]])
        bench.fileRepository.intercept = { RepositoryHTTP.official($0) }
        bench.fileRepository.elsewhere[Self.origin] = Self.manifest
        let options = "--cloud local --image trixie --kubernetes-version 1.36.0 --file-repository \(RepositoryHTTP.url)"
        try await bench.succeed("create cluster demo.example.com \(options)")
        try await bench.succeed("unset cluster demo.example.com spec.assets")
        return bench
    }

    private func firstUpdate(in bench: Bench) async throws -> Outcome {
        let cluster = try await bench.repository.resolved("demo.example.com")
        let declared = UpdateRequest(repository: bench.repository, cluster: cluster)
        let request = try await FoundSettings(for: declared, in: bench).declared().request
        let plan = try await UpdatePlanner(request, in: bench).plan()
        return Outcome(spec: request.cluster.cluster.document, lock: plan.lock, addons: plan.addons.published)
    }

    @Test(.tier(.integration), arguments: Seeded.isThorough ? [429, 502, 0] : [502])
    func aFirstUpdateGivesTheSameClusterOrAnError(fault: Int) async throws {
        let bench = try await declared()
        try await bench.succeed("set cluster demo.example.com spec.addons[0].manifest=\(Self.origin)")
        let expected = try await firstUpdate(in: bench)
        #expect(expected.lock.assets.contains { $0.name.hasPrefix("runc-") })
        for (index, url) in bench.fileRepository.requests.all.enumerated() {
            let retried = try await firstUpdate(in: failing(bench, at: index, times: 1, with: fault))
            #expect(retried == expected, "\(url)")
            do {
                _ = try await firstUpdate(in: failing(bench, at: index, times: .max, with: fault))
                Issue.record("\(url) has failed for good without an error")
            } catch let failure as Failure {
                let text = CommandFailure.lines(of: failure).joined()
                let host = String(url.split(separator: "/")[1])
                #expect(failure.kind == .transient && text.contains(host), "\(url): \(text)")
                #expect(host == "dl.k8s.io" || !text.contains("dl.k8s.io"), "\(url): \(text)")
            }
        }
    }

    @Test(arguments: [403, 1]) func aProjectsSiteThatRefusesOrIsUnreachableChangesNoRelease(fault: Int) async throws {
        var bench = try await declared()
        bench.fileRepository.intercept = { request in
            guard request.url.contains("/opencontainers/") else { return RepositoryHTTP.official(request) }
            return try Self.answer(fault)
        }
        let result = await bench.run(Self.update)
        #expect(result.code == 1 && result.notes.contains("github.com/opencontainers"), "\(result.text)")
    }

    @Test func onlyNewFilesAreLookedUpAtTheOfficialSites() async throws {
        let bench = try await declared()
        try await bench.succeed(Self.update, Self.change)
        let asked = bench.fileRepository.requests.all.count
        #expect(try await bench.succeed(Self.update).contains("publish generation 2"))
        #expect(bench.fileRepository.requests.all.count == asked)
        try await bench.succeed("set cluster demo.example.com spec.kubernetesVersion=1.36.1", Self.update)
        let later: [String] = Array(bench.fileRepository.requests.all.dropFirst(asked))
        #expect(!later.isEmpty && later.allSatisfy { $0.contains("/v1.36.1/") }, "\(later)")
    }

    @Test(arguments: [503, 1]) func aRepositoryThatIsDownStopsOnlyNewFiles(fault: Int) async throws {
        let healthy = try await Bench.withGeneration()
        var bench = healthy
        bench.fileRepository.intercept = { _ in try Self.answer(fault) }
        try await bench.succeed(Self.change)
        let changed = await bench.run(Self.update)
        #expect(changed.code == 0 && changed.notes.contains("goes on with the published digests"), "\(changed.text)")
        #expect(try await healthy.succeed(Self.update).contains("No changes"))
        try await bench.succeed("set cluster demo.example.com spec.kubernetesVersion=1.20.3")
        let refused = await bench.run(Self.update)
        #expect(refused.code == 1 && refused.notes.contains(RepositoryHTTP.url), "\(refused.text)")
    }

    /// The add-ons of a cluster whose catalogue has one default, which only its project has.
    private func addons(
        _ fields: String,
        in bench: Bench,
        after earlier: PublishedAddons?
    ) async throws
        -> ResolvedAddons
    {
        let entry = """
            {name: metrics-server, field: metricsServer, default: true, settings: {enabled: }, source: "https://example.com",
            files: {a.yaml: \(Self.manifest.utf8.sha256)}, releases: [{version: v1, kubernetes: ">=1.20.0"}]}
            """
        var world = bench
        world.fileRepository.elsewhere[Self.origin] = Self.manifest
        var resolver = AddonResolver(cluster: try SampleSpecs.resolved(fields), earlier: earlier, world: world)
        resolver.catalogue = Catalogue(entries: [Array(entry.utf8)], parse: YamlDocument.manifest)
        return try await resolver.resolve()
    }

    @Test(arguments: [429, 502, 0, 403]) func aDefaultIsNotLeftOutForAFailure(fault: Int) async throws {
        let expected = try await addons("", in: Bench(), after: nil).published
        #expect(expected != PublishedAddons())
        // The file repository is asked first, and then the project, which alone can fail for good with an effect.
        let harmless: [(index: Int, times: Int)] = fault == 403 ? [(0, .max)] : [(0, 1), (0, .max), (1, 1)]
        for (index, times) in harmless {
            let result = try await addons("", in: failing(Bench(), at: index, times: times, with: fault), after: nil)
            #expect(result.published == expected && result.warnings.isEmpty)
        }
        let broken = failing(Bench(), at: 1, times: .max, with: fault)
        let failure = await #expect(throws: Failure.self) { try await addons("", in: broken, after: nil) }
        #expect(failure?.code == "addon-download-failed" && failure?.message.contains(Self.origin) == true)
    }

    @Test(arguments: [404, 1]) func aDefaultThatCannotBeHadStopsOnlyTheUpdateThatNeedsIt(fault: Int) async throws {
        let offline = { failing(Bench(), at: 1, times: .max, with: fault) }
        let failure = await #expect(throws: Failure.self) { try await addons("", in: offline(), after: nil) }
        #expect(["spec.assets.mirrors", "spec.addonOverrides"].allSatisfy { failure?.hint?.contains($0) == true })
        let published = try await addons("", in: Bench(), after: nil).published
        #expect(try await addons("", in: offline(), after: published).published == published)
    }

    @Test func whatARunningClusterLacksStaysAWarningUntilSomebodyDecides() async throws {
        let second = try await addons("", in: Bench(), after: PublishedAddons())
        #expect(second.published == PublishedAddons())
        #expect(second.warnings.count == 1 && second.warnings.joined().contains("metrics-server"))
        for isEnabled in [true, false] {
            let fields = "addonOverrides: [{name: metrics-server, enabled: \(isEnabled)}]"
            let decided = try await addons(fields, in: Bench(), after: second.published)
            #expect(decided.warnings.isEmpty && decided.published.manifests.isEmpty != isEnabled)
        }
    }

    @Test(arguments: [(404, 1), (403, 1), (1, 2), (0, 4), (429, 4), (502, 4)])
    func onlyASiteThatWasReachedIsWaitedFor(fault: Int, attempts: Int) async {
        let site = failing(Bench(), at: 0, times: .max, with: fault).fileRepository
        let pauses = Bench.Recorder()
        let clock = TestClock { _ in pauses.add("pause") }
        _ = try? await PatientClient(site, on: clock).send(HTTPRequest(url: Self.origin))
        #expect(site.requests.all.count == attempts)
        #expect(pauses.all.count == (fault == Self.unreachable ? 0 : attempts - 1))
    }

    @Test func aMissingHelmIsFoundBeforeAnythingIsWritten() async throws {
        var bench = Bench()
        bench.environment["KOPSLITE_CACHE"] = "/absent"
        let options = "--networking cilium --kubernetes-version 1.34.3 --file-repository \(RepositoryHTTP.url)"
        let before = await Set(bench.store.objects.keys)
        let created = await bench.run("create cluster demo.example.com \(options) --yes")
        #expect(created.code == 1 && created.notes.contains("helm is not installed"), "\(created.text)")
        #expect(
            created.notes.contains("\(RepositoryHTTP.url)/binaries/helm/") && created.notes.contains("install helm")
        )
        #expect(await Set(bench.store.objects.keys) == before)
        try await bench.succeed("create cluster demo.example.com \(options)")
    }
}
