// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import ClusterAPI
@testable import NodeAPI

@Suite struct EtcdSettingsTests {
    private func etcd(cpu: JSONValue, memory: JSONValue, interval: JSONValue, days: Int) throws -> EtcdClusterSpec {
        var problems: [SpecProblem] = []
        let document: JSONValue = [
            "name": "main", "cpuRequest": cpu, "memoryRequest": memory,
            "manager": ["backupInterval": interval, "backupRetentionDays": .int(days)],
        ]
        let spec = EtcdClusterSpec.decoded(from: document, at: SpecPath(), into: &problems)
        #expect(problems.isEmpty)
        return try #require(spec)
    }

    @Test(
        arguments: [["1500m", "128Mi", "1h30m"], [.double(1.5), 134_217_728, "90m"], ["15e-1", ".125Gi", "1.5h"]]
            as [[JSONValue]]
    )
    func everySpellingGivesTheSameNumbers(values: [JSONValue]) throws {
        let spec = try etcd(cpu: values[0], memory: values[1], interval: values[2], days: 30)
        let config = spec.config
        #expect(config.milliCPU == 1500 && config.memoryBytes == 128 << 20)
        #expect(config.backupInterval == 5400 && config.backupRetentionDays == 30)
        #expect(spec.rangeProblems(at: SpecPath()).isEmpty)
    }

    @Test(
        arguments: [["0", "100m", "59s"], ["-1", "-1Gi", "-15m"], ["1e400", "9Ei", "13h"]] as [[JSONValue]],
        [0, Int.max]
    )
    func whatIsOutOfRangeIsRefused(values: [JSONValue], days: Int) throws {
        let spec = try etcd(cpu: values[0], memory: values[1], interval: values[2], days: days)
        #expect(
            spec.rangeProblems(at: SpecPath()).map(\.path.description)
                == ["cpuRequest", "memoryRequest", "manager.backupInterval", "manager.backupRetentionDays"]
        )
    }
}
