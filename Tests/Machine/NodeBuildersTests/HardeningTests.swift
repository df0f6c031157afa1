// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeBuilders
import SystemPackage
import Testing

@testable import NodeTasks

/// How the hardened defaults combine with what a spec declares.
@Suite struct HardeningTests {
    private func settings(_ change: (inout NodeConfig) -> Void) throws -> String {
        var inputs = Samples.inputs("1.34.0", .controlPlane)
        change(&inputs.config)
        return try NodeGraph.tasks(for: inputs).flatMap(Settings.of).joined(separator: "\n")
    }

    @Test func declaredAdmissionPluginsKeepNodeRestriction() throws {
        let flags = ["enable-admission-plugins": "AlwaysPullImages", "disable-admission-plugins": "EventRateLimit"]
        #expect(
            try settings { $0.flags["kube-apiserver"] = flags }.contains("plugins=NodeRestriction,AlwaysPullImages\n")
        )
    }

    @Test(arguments: ["oidc-issuer-url", "anonymous-auth"]) func conflictingFlagsWin(flag: String) throws {
        #expect(try !settings { $0.flags["kube-apiserver"] = [flag: "true"] }.contains("--authentication-config"))
    }

    @Test func kubeletStartsWithOtherKernelSettings() throws {
        #expect(try settings { $0.sysctls["vm.overcommit_memory"] = "0" }.contains("protectKernelDefaults=false"))
    }

    @Test func secretsStayReadableWhenEncryptionIsTurnedOff() throws {
        #expect(try settings { $0.controlPlane?.encryptsSecrets = nil }.contains("encryption identity,secretbox"))
    }

    @Test(arguments: [(["first", "b"], ["kopslite", "a", "b"]), (["b", "a"], ["b", "kopslite", "a"])])
    func everyEncryptionKeyReadsAndThePromotedOneWrites(trusted: [String], names: [String]) throws {
        var inputs = Samples.inputs("1.34.0", .controlPlane)
        (inputs.laterEncryptionKeys, inputs.config.readerKeys) = (["a": "1", "b": "2"], trusted)
        let files = try NodeGraph.tasks(for: inputs).compactMap { $0 as? FileTask }
        let file = try #require(files.first { $0.path.lastComponent == "encryption.yaml" })
        let bytes: [UInt8] = if case .bytes(let bytes) = file.content { bytes } else { [] }
        let providers = try JSONValue(parsing: bytes)["resources"]?.array?.first?["providers"]?.array ?? []
        let keys = providers.flatMap { $0["secretbox"]?["keys"]?.array ?? [] }
        #expect(keys.compactMap { $0["name"]?.string } == names)
    }

    @Test func kubeletsOfAnOlderReleaseStayReachable() throws {
        #expect(try !settings { $0.hasMachineKeys = nil }.contains("--kubelet-certificate-authority"))
    }
}
