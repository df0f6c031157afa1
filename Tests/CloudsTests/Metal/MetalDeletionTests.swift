// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import CommandTesting

@Suite struct MetalDeletionTests {
    private static let delete = "delete instance --name demo.example.com"

    @Test func aMachineKeepsItsClaimsAndNeedsNoAnnotation() async throws {
        let bench = try await Bench.withMetal()
        try await bench.exportJoin("--instance-group nodes --host 10.0.0.7 --machine rack2")
        let term: JSONValue = [
            "matchExpressions": [["key": "kubernetes.io/hostname", "operator": "In", "values": ["rack2"]]]
        ]
        let spec: JSONValue = [
            "claimRef": ["namespace": "shop", "name": "data"], "local": ["path": "/opt/claims/orders"],
            "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
        ]
        bench.kube["persistentvolumes"] = [["metadata": ["name": "pvc-1"], "spec": spec]]
        for option in ["", "--yes"] {
            let result = await bench.run("\(Self.delete) rack2 \(option)")
            #expect(result.code == 0 && result.notes.contains("stays in /opt/claims/orders"), "\(result.text)")
            #expect(result.notes.contains("kopslite toolbox move-claim data --namespace shop"), "\(result.text)")
        }
        #expect(try await bench.hostNames == [])
    }

    @Test func theLastControlPlaneStays() async throws {
        let bench = try await Bench.withMetal()
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.6 --machine rack1")
        let refusal = await bench.run("\(Self.delete) rack1 --yes")
        #expect(refusal.code == 1 && refusal.notes.contains("the last control plane"), "\(refusal.text)")
        #expect(try await bench.hostNames == ["rack1"])
        try await bench.succeed("\(Self.delete) rack1 --cloudonly --yes")
        #expect(try await bench.hostNames == [])
    }
}
