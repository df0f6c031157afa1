// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KnownPlatforms
import LocalMachine
import NodeTesting
import Platform
import SystemPackage
import Testing

@Suite("A machine's identity")
struct PlatformTests {
    private func identity(_ fields: String, metadata: String? = nil) async throws -> String {
        var machine = FakeMachine()
        let path = FilePath(BootConfig.path)
        machine.put(#"{"store": "s", "clusterName": "c", "instanceGroup": "g", "trust": [], \#(fields)}"#, at: path)
        if let metadata { machine.put(metadata, at: FilePath(LocalPlatform.metadataPath)) }
        do {
            let boot = try await BootConfig(from: path, on: FakeNode(machine))
            return "\(boot.instance) \(boot.address)"
        } catch let failure as Failure {
            return failure.code
        }
    }

    @Test("comes from instance metadata in the local cloud")
    func local() async throws {
        let metadata = #"{"name": "n", "address": "10.0.0.1"}"#
        #expect(try await identity(#""platform": "local""#, metadata: metadata) == "n 10.0.0.1")
        #expect(try await identity(#""platform": "local""#) == "no-instance-metadata")
    }

    @Test("comes from the boot file if that names no platform")
    func metal() async throws {
        #expect(try await identity(#""instance": "m", "address": "10.0.0.2""#) == "m 10.0.0.2")
        #expect(try await identity(#""instance": "m""#) == "boot-config-damaged")
    }
}
