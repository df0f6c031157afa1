// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Foundation
import NodeBuilders
import Testing

@testable import NodeTasks

/// What a node makes of its cloud's facts, and of its place there.
struct CloudFactsTests {
    private func kubeletUnit(_ inputs: NodeInputs) throws -> String {
        let task =
            try NodeGraph.tasks(for: inputs).first { $0.id.description.hasSuffix("/kubelet.service") } as? FileTask
        guard case .bytes(let bytes)? = task?.content else { return "" }
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test func kubeletRegistersItsProviderIDAndItsPlaceUnlessTheSpecSaysOtherwise() throws {
        var inputs = Samples.inputs("1.34.0", .node)
        inputs.boot.placement = MachinePlacement(providerID: "c://p/z/n", region: "r", zone: "z", instanceType: "t")
        inputs.config.nodeLabels = ["topology.kubernetes.io/region": "declared"]
        let unit = try kubeletUnit(inputs)
        for part in [
            "--provider-id=c://p/z/n", "kubernetes.io/zone=z", "kubernetes.io/region=declared", "instance-type=t",
        ] {
            #expect(unit.contains(part))
        }
    }

    @Test(arguments: [true, false]) func kubeletWaitsUntilPodsCannotReachAMetadataService(thatAnswers: Bool) throws {
        var inputs = Samples.inputs("1.34.0", .node)
        inputs.config.facts = CloudFacts(
            launch: .byGroup,
            apiAddress: .perMachine,
            podRouting: .tunnel,
            keys: .admission,
            metadataAnswersPods: thatAnswers
        )
        let kubelet = try NodeGraph.tasks(for: inputs).first { $0.id == TaskID("service:kubelet.service") }
        #expect(kubelet?.after.contains(TaskID("service:nodeup-metadata.service")) == thatAnswers)
    }

    @Test func aBootConfigurationKeepsItsFieldsAndAnOlderOneItsRegion() throws {
        var boot = Samples.inputs("1.34.0", .node).boot
        (boot.platform, boot.placement, boot.hasWarmPool, boot.minimumGeneration) = (
            "c", MachinePlacement(zone: "z"), true, 3
        )
        boot.trustBundle = "certificate"
        #expect(try JSONDecoder().decode(BootConfig.self, from: JSONEncoder().encode(boot)) == boot)
        #expect(Mirror(reflecting: boot).children.count == 12, "a new field has to be decoded too")
        let older =
            #"{"store": "s", "clusterName": "c", "instanceGroup": "g", "instance": "i", "address": "a", "trust": [], "awsRegion": "r"}"#
        let decoded = try JSONDecoder().decode(BootConfig.self, from: Data(older.utf8))
        #expect(decoded.platform == "aws" && decoded.placement?.region == "r")
    }
}
