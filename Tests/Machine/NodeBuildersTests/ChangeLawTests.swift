// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeProtocols
import StateStore
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import NodeTasks

/// Holds the table of changes to what the builders really restart, by changing each field of a sample in turn.
@Suite struct ChangeLawTests {
    /// The tasks on which something restarts, each as text.
    private struct Restarts: Equatable {
        /// Those of kubelet and the runtime.
        var services: [String: String] = [:]
        var manifests: [String: String] = [:]

        init(_ inputs: NodeInputs) throws {
            let tasks = try NodeGraph.tasks(for: inputs)
            let units = tasks.compactMap { $0 as? ServiceTask }.filter {
                ["kubelet.service", "containerd.service"].contains($0.name)
            }
            let causes = Set(units.flatMap(\.restartOn))
            for task in tasks {
                let text = (task as? FileTask).map { "\($0.sha256) \($0.path)" } ?? "\(task.id)"
                let isDropIn = task.ownedPaths.contains { path in
                    units.contains { path.string.contains("/\($0.name).d/") }
                }
                if causes.contains(task.id) || isDropIn { services[task.id.name] = text }
                if task.ownedPaths.contains(where: { $0.isWithin(NodePaths.deferredManifests) }) {
                    manifests[task.id.name] = text
                }
            }
        }
    }

    private static let roles = InstanceRole.allCases

    private func pair(_ name: String, _ role: InstanceRole) throws -> (old: NodeInputs, new: NodeInputs)? {
        let old = ChangeSamples.inputs(role)
        var new = old
        let change = try #require(ChangeSamples.changes[name])
        change(&new)
        return new.config == old.config ? nil : (old, new)
    }

    private func rows(_ old: NodeInputs, _ new: NodeInputs) -> [Aspect] {
        Aspect.all.filter { $0.differs(from: old.config, to: new.config) }
    }

    @Test func everyFieldHasAChangeAndARow() throws {
        let config = ChangeSamples.inputs(.controlPlane).config
        let parts: [(String, Any)] = [
            ("", config), ("network.", config.network), ("controlPlane.", try #require(config.controlPlane)),
            ("etcd.", try #require(config.controlPlane?.etcdClusters.first)),
        ]
        let fields = parts.flatMap { prefix, part in Mirror(reflecting: part).children.map { prefix + ($0.label ?? "") }
        }
        for field in fields where !["network", "controlPlane"].contains(field) {
            let (old, new) = try #require(try pair(field, .controlPlane), "\(field) needs a change in ChangeSamples")
            #expect(!rows(old, new).isEmpty, "\(field) needs a row in Aspect.all")
            #expect(old.config.taking(from: new.config) { _ in true } == new.config, "no row copies \(field)")
        }
        #expect(Set(Aspect.all.map(\.key)).count == Aspect.all.count)
    }

    @Test(arguments: roles) func whatRestartsSomethingCostsARestartIsTriedAndGoesBack(role: InstanceRole) throws {
        let before = try Restarts(ChangeSamples.inputs(role))
        for name in ChangeSamples.changes.keys.sorted() {
            guard let (old, new) = try pair(name, role) else { continue }
            // The machine is replaced, so nothing restarts on it.
            guard Aspect.reason(for: .replace, from: old.config, to: new.config) == nil else { continue }
            let after = try Restarts(new)
            let costs: [Aspect.Cost] = [.restart, .drain]
            let restarts = costs.contains { Aspect.reason(for: $0, from: old.config, to: new.config) != nil }
            #expect(restarts || after == before, "the plan calls a change of \(name) a reload")
            guard after.services != before.services else { continue }
            #expect(try TrialSettings(old.config).digest != TrialSettings(new.config).digest, "\(name) is not tried")
            guard rows(old, new).filter({ $0.guardedBy == .nodeup }).allSatisfy(\.goesBack) else { continue }
            let back = new.goingBack(to: old.config, secrets: old.secrets)
            #expect(try Restarts(back).services == before.services, "\(name) does not go back")
            #expect(try TrialSettings(back.config) == TrialSettings(old.config), "\(name) leaves a trace in the digest")
        }
    }

    @Test func whatOnlyAStaticPodReadsWaitsForNoTrialOfKubelet() throws {
        for name in ["a file of the API server", "a secret of the API server"] {
            let (old, new) = try #require(try pair(name, .controlPlane))
            // kubelet reads a secret here, which might name that of the API server.
            var configs = [old.config, new.config]
            for index in configs.indices { configs[index].flags["kubelet"] = nil }
            #expect(try TrialSettings(configs[0]) == TrialSettings(configs[1]), "\(name)")
        }
    }

    @Test func noWordsOfAMessageAreInTheDigest() throws {
        let old = ChangeSamples.inputs(.node).config
        var new = old
        new.tasks?[0].field = "another sentence"
        #expect(try TrialSettings(old) == TrialSettings(new))
    }

    /// Agents of other releases compare it.
    @Test func theDigestNeverChanges() throws {
        let config = ChangeSamples.inputs(.controlPlane).config
        #expect(try TrialSettings(config).digest == "6fd9ef909bc0fa94")
    }
}
