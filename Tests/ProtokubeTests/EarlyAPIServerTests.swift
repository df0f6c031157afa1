// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeBuilders
import NodeTesting
import SystemPackage
import Testing

@testable import Protokube

/// A lone control plane's API server starts during etcd's election, but only once.
@Suite struct EarlyAPIServerTests {
    private let fixture = Fixture()

    @Test(arguments: [0, 1, 2]) func itIsHandedOverAtTheFirstChance(declaredAfter chances: Int) async throws {
        try await fixture.seal(Fixture.config())
        let pods = StaticPods(node: fixture.node, now: { .distantPast })
        let first = EarlyAPIServerStep(nodeState: fixture.nodeState, pods: pods)
        let again = first.again
        let name = NodePaths.apiServerManifest
        var handovers: [Int] = []
        for (index, step) in [first, again, first, again].enumerated() {
            if index == chances {
                await fixture.node.change {
                    $0.putDirectory(NodePaths.manifests)
                    $0.put(#"{"metadata": {"annotations": {}}}"#, at: NodePaths.deferredManifests.appending(name))
                }
            }
            try await step.converge(SilentObserver())
            if try await pods.handed(name) != nil { handovers.append(index) }
            try await pods.take(name)
        }
        #expect(handovers == (chances < 2 ? [chances] : []))
    }
}
