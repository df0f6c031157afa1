// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import TestSupport
import Testing

@testable import CommandTesting
@testable import Machines

/// The requests of a move, on a real API server.
@Suite(.tier(.addons)) struct RealVolumeSwitchTests {
    @Test func aVolumeIsClosedOpenedAndReplacedBesideItsClaim() async throws {
        try await RealAPIServer.run { server in
            let (api, path) = (LiveKubeAPI(clients: [server.client]), "/api/v1/persistentvolumes/pvc-1")
            let spec: JSONValue = [
                "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Gi"]], "volumeName": "pvc-1",
            ]
            let claim = try await server.client.create(
                ["apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": ["name": "data"], "spec": spec],
                in: "/api/v1/namespaces/default/persistentvolumeclaims"
            )
            let uid = try #require(claim.member(at: "metadata.uid")?.string)
            let first = try await server.client.create(
                ClaimSite.volume(namespace: "default", uid: .string(uid)),
                in: PinnedVolume.collection
            )
            // The controller of the volumes' protection.
            let clock = TestClock { _ in
                let volume = try? await api.get(path)
                guard volume?.member(at: "metadata.deletionTimestamp")?.string != nil else { return }
                try? await api.merge(["metadata": ["finalizers": .null]], into: path)
            }
            let volumes = try VolumeSwitch(
                claim: ClaimName("data", in: "default", of: "demo.example.com"),
                record: MoveRecord(claim: "default/data", from: "rack2", to: "rack1", pin: "rack1", volume: first),
                original: #require(PinnedVolume(first)),
                api: api,
                clock: clock
            )
            func owner() async throws -> String? { try await api.get(path).member(at: "spec.claimRef.uid")?.string }

            try await volumes.rehearse()
            #expect(try await api.items(at: PinnedVolume.collection).map(\.objectName) == ["pvc-1"])
            try await volumes.close(by: "a")
            #expect(try await owner() == nil)
            await #expect(throws: KubeError.self) { try await api.delete(path, ifStill: first) }
            try await volumes.reopen(after: "a")
            #expect(try await owner() == uid)
            try await volumes.close(by: "b")
            await #expect(throws: CommandFailure.self) { try await volumes.replace(closedBy: "a") { _ in } }
            try await volumes.replace(closedBy: "b") { _ in }
            #expect(try await owner() == uid)
            #expect(try await ClaimSite.machine(of: api.get(path)) == "rack1")
            #expect(try await api.get(volumes.claim.path) == claim)
        }
    }
}
