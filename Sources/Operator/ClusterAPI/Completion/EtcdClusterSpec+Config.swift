// SPDX-License-Identifier: Apache-2.0

extension EtcdClusterSpec {
    /// The etcd cluster as in machines' configurations; numbers that are out of range are left out.
    var config: EtcdClusterConfig {
        var config = EtcdClusterConfig(
            name: name,
            version: version ?? Cluster.standardEtcdVersion,
            members: etcdMembers.map(\.name)
        )
        config.milliCPU = Self.whole(cpuRequest.flatMap(GoText.amount).map { $0 * 1000 }, in: 1...256_000)
        config.memoryBytes = Self.whole(memoryRequest.flatMap(GoText.amount), in: 0x1p20...0x1p40)
        // The leader looks once a minute, and `validate` expects a tested backup of the last two days.
        config.backupInterval = Self.whole(manager?.backupInterval.flatMap(GoText.seconds), in: 60...43_200)
        config.backupRetentionDays = Self.whole(manager?.backupRetentionDays.map { Double($0) }, in: 1...3650)
        let variables = EtcdVariables(of: self)
        let urls = variables.metricsURLs ?? manager?.listenMetricsURLs ?? []
        config.metricsURLs = urls.isEmpty ? nil : urls
        config.quotaBytes = variables.quota
        let ofUnit = variables.ofUnit(for: config.version)
        config.variables = ofUnit.isEmpty ? nil : ofUnit
        return config
    }

    /// The numbers that are out of range.
    func rangeProblems(at path: SpecPath) -> [SpecProblem] {
        let (config, schedule) = (config, path.key("manager"))
        let days = manager?.backupRetentionDays.map { "\($0)" }
        let fields: [(SpecPath, String?, Int?, String)] = [
            (path.key("cpuRequest"), cpuRequest, config.milliCPU, "1m and 256"),
            (path.key("memoryRequest"), memoryRequest, config.memoryBytes, "1Mi and 1Ti"),
            (schedule.key("backupInterval"), manager?.backupInterval, config.backupInterval, "1m and 12h"),
            (schedule.key("backupRetentionDays"), days, config.backupRetentionDays, "1 and 3650"),
        ]
        return fields.compactMap { path, stated, taken, range in
            guard let stated, taken == nil else { return nil }
            return SpecProblem(path, mustBe: "between \(range)", found: "\(stated)")
        }
    }

    private static func whole(_ number: Double?, in range: ClosedRange<Double>) -> Int? {
        guard let number = number?.rounded(), range.contains(number) else { return nil }
        return Int(number)
    }
}
