// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

struct UnservedObjectsTests {
    private func warnings(_ fields: String, age: Double = 0) async throws -> [String: String] {
        let metadata: JSONValue = ["namespace": "shop", "name": "a", "creationTimestamp": "1970-01-01T00:00:00Z"]
        let kube = TestKube()
        kube["services"] = [["metadata": metadata, "spec": ["type": "LoadBalancer"]]]
        kube["persistentvolumeclaims"] = [
            ["metadata": metadata, "spec": ["storageClassName": "local-path"], "status": ["phase": "Pending"]]
        ]
        kube["storageclasses"] = fields.contains("localPath") ? [["metadata": ["name": "local-path"]]] : []
        let objects = UnservedObjects(
            cluster: try SampleSpecs.resolved(fields),
            api: kube,
            generation: nil,
            pods: [],
            now: Date(timeIntervalSince1970: age)
        )
        return try await Dictionary(objects.warnings().map { ($0.kind, $0.message) }) { $1 }
    }

    @Test(arguments: [
        ("Service", "metalLB", "addresses: [192.0.2.0/28]"),
        ("PersistentVolumeClaim", "localPathProvisioner", "enabled: true"),
    ])
    func eachWarningNamesTheFieldThatEndsIt(kind: String, field: String, value: String) async throws {
        var expected = try await warnings("")
        let message = expected.removeValue(forKey: kind)
        #expect(message?.contains("set spec.\(field)") == true)
        #expect(try await warnings("\(field): {\(value)}") == expected)
    }

    @Test func aControllerThatDoesNothingIsFoundAfterAWhile() async throws {
        #expect(
            try await warnings("metalLB: {addresses: [192.0.2.0/28]}", age: 300)["Service"]?.contains("none left")
                == true
        )
    }
}
