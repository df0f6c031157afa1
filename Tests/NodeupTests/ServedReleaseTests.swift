// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeTesting
import StateStore
import Testing

@testable import Nodeup

/// The release with which a new worker starts, when it has only a worker's access to the store.
@Suite struct ServedReleaseTests {
    @Test(arguments: [[30, 31], [30, nil], [31, 31], [nil]] as [[Int?]])
    func itIsThatOfTheOldestAPIServer(minors: [Int?]) async throws {
        let scene = try await InputLoaderTests.Scene()
        var config = scene.fixture.inputs.config
        config.containerRuntime = .containerd
        for (version, label) in [("1.30.3", "a"), ("1.31.4", "b"), ("1.31.4", "c")] {
            config.kubernetesVersion = version
            config.assets["kubelet"]?.sha256 = version
            config.nodeLabels["team"] = label
            try await scene.publish(config)
        }
        for (index, minor) in minors.enumerated() {
            var record = EndpointRecord(address: "10.0.0.1\(index)", port: 443, updated: InputLoaderTests.now)
            record.minor = minor
            try await APIEndpoints(store: scene.store, layout: scene.layout).publish(
                record,
                of: "control-plane-\(index + 1)"
            )
        }
        let access = StoreAccess(of: .node, in: scene.layout, group: "nodes", instance: scene.boot.instance)
        let fresh = try await scene.acquire().inputs
        let behind = try await ServedRelease(store: RestrictedStore(scene.store, to: access), fresh: fresh).inputs()
        guard minors.contains(30) else { return #expect(behind == nil) }
        let held = try #require(behind).config
        #expect(held.kubernetesVersion == "1.30.3" && held.assets["kubelet"]?.sha256 == "1.30.3")
        #expect(held.nodeLabels["team"] == "c", "all else is current")
        #expect(DisruptiveChange(from: held, to: fresh.config) != nil, "it counts as outdated")
        #expect(try #require(behind).settingsGeneration < fresh.followed.number)
    }

    @Test func aNewGroupGetsItFromAnotherGroupOfWorkers() async throws {
        let scene = try await InputLoaderTests.Scene()
        var config = scene.fixture.inputs.config
        config.containerRuntime = .containerd
        for (version, groups) in [("1.30.3", ["control-plane-a", "old"]), ("1.31.4", ["control-plane-a", "nodes"])] {
            config.kubernetesVersion = version
            try await scene.publish(config, groups: groups)
        }
        var record = EndpointRecord(address: "10.0.0.10", port: 443, updated: InputLoaderTests.now)
        record.minor = 30
        try await APIEndpoints(store: scene.store, layout: scene.layout).publish(record, of: "control-plane-1")
        let access = StoreAccess(of: .node, in: scene.layout).excluding(configurations: ["control-plane-*"])
        let release = ServedRelease(
            store: RestrictedStore(scene.store, to: access),
            fresh: try await scene.acquire().inputs
        )
        #expect(try await release.inputs()?.config.kubernetesVersion == "1.30.3")
    }
}
