// SPDX-License-Identifier: Apache-2.0
import Core

/// What becomes of the variables in an etcd cluster's `manager.env`.
///
/// - Source: `etcd --help`; etcd does not start with a value that it cannot parse.
package struct EtcdVariables {
    private static let quotaName = "ETCD_QUOTA_BACKEND_BYTES"
    private static let metricsName = "ETCD_LISTEN_METRICS_URLS"
    private static let retentionName = "ETCD_MANAGER_DAILY_BACKUPS_RETENTION"

    private static let flag = SettingRule.oneOf(["true", "false"])
    private static let count = whole(1...Int(Int32.max))
    private static let duration = SettingRule.form("a duration", example: "5s") { (GoText.seconds($0) ?? -1) >= 0 }

    /// Those that the unit gets as they are; the lower limits leave room for what restores and migrations write.
    private static let passed: [String: SettingRule] = [
        "ETCD_AUTO_COMPACTION_MODE": .oneOf(["periodic", "revision"]),
        "ETCD_AUTO_COMPACTION_RETENTION": .form("a number or a duration", example: "8h") {
            UInt32($0) != nil || (GoText.seconds($0) ?? -1) >= 0
        },
        "ETCD_BACKEND_BATCH_INTERVAL": duration, "ETCD_BACKEND_BATCH_LIMIT": count,
        "ETCD_CIPHER_SUITES": ciphers,
        "ETCD_ELECTION_TIMEOUT": whole(50...50_000), "ETCD_HEARTBEAT_INTERVAL": whole(10...10_000),
        "ETCD_ENABLE_PPROF": flag,
        "ETCD_GRPC_KEEPALIVE_INTERVAL": duration, "ETCD_GRPC_KEEPALIVE_MIN_TIME": duration,
        "ETCD_GRPC_KEEPALIVE_TIMEOUT": duration,
        "ETCD_INITIAL_ELECTION_TICK_ADVANCE": flag, "ETCD_PRE_VOTE": flag,
        "ETCD_LOG_LEVEL": .oneOf(["debug", "info", "warn", "error", "panic", "fatal"]),
        "ETCD_MAX_CONCURRENT_STREAMS": count, "ETCD_MAX_REQUEST_BYTES": whole(1_572_864...1_073_741_824),
        "ETCD_MAX_SNAPSHOTS": count, "ETCD_MAX_TXN_OPS": whole(128...1_000_000), "ETCD_MAX_WALS": count,
        "ETCD_METRICS": .oneOf(["basic", "extensive"]), "ETCD_SNAPSHOT_COUNT": count,
        "ETCD_TLS_MIN_VERSION": .oneOf(["TLS1.2", "TLS1.3"]),
        "GOGC": count, "GOMAXPROCS": count,
        "GOMEMLIMIT": .form("a size", example: "2GiB") { text in
            let digits = text.prefix(while: \.isNumber)
            return UInt32(digits) != nil && ["", "B", "KiB", "MiB", "GiB"].contains(text.dropFirst(digits.count))
        },
    ]
    /// Those that begin with `ETCD_EXPERIMENTAL_` up to 3.5, and lack that word from 3.7 on; 3.6 takes either name.
    private static let renamed: [String: SettingRule] = [
        "COMPACTION_BATCH_LIMIT": count, "CORRUPT_CHECK_TIME": duration, "WARNING_APPLY_DURATION": duration,
        "WATCH_PROGRESS_NOTIFY_INTERVAL": duration,
    ]
    /// Those that become other settings.
    private static let translated: [String: SettingRule] = [
        quotaName: whole(67_108_864...1_099_511_627_776), metricsName: .any,
    ]
    private static let rules: [String: SettingRule] = renamed.reduce(into: passed.merging(translated) { $1 }) {
        let names = names(of: $1.key)
        ($0[names.former], $0[names.present]) = ($1.value, $1.value)
    }
    /// Those of etcd that do no harm by being left out.
    private static let idle: Set = [
        "ETCD_DEBUG", "ETCD_ENABLE_V2", "ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK", "ETCD_LISTEN_CLIENT_HTTP_URLS",
        "ETCD_LOGGER", "ETCD_LOG_OUTPUTS", "ETCD_UNSUPPORTED_ARCH",
    ]

    /// HTTP/2 needs the one for the certificate's kind of key.
    private static let neededCiphers = ["ECDSA", "RSA"].map { "TLS_ECDHE_\($0)_WITH_AES_128_GCM_SHA256" }
    private static let ciphers = SettingRule.form(
        "a list of GCM or ChaCha20 suites that includes those of HTTP/2",
        example: neededCiphers.joined(separator: ",")
    ) { text in
        let modes = ["AES_256_GCM_SHA384", "CHACHA20_POLY1305", "CHACHA20_POLY1305_SHA256"]
        let others = modes.flatMap { ["TLS_ECDHE_ECDSA_WITH_\($0)", "TLS_ECDHE_RSA_WITH_\($0)"] }
        let plain = ["TLS_RSA_WITH_AES_128_GCM_SHA256", "TLS_RSA_WITH_AES_256_GCM_SHA384"]
        let names = Set(text.split(separator: ",", omittingEmptySubsequences: false).map(String.init))
        return names.isSuperset(of: neededCiphers) && names.isSubset(of: neededCiphers + others + plain)
    }

    private static func names(of stem: String) -> (former: String, present: String) {
        ("ETCD_EXPERIMENTAL_\(stem)", "ETCD_\(stem)")
    }

    /// Go would read a number with a leading zero as octal.
    private static func whole(_ range: ClosedRange<Int>) -> SettingRule {
        .form("a number from \(range.lowerBound) to \(range.upperBound)", example: "\(range.lowerBound)") { text in
            Int(text).map { range.contains($0) && "\($0)" == text } == true
        }
    }

    private let etcd: EtcdClusterSpec
    private let listed: [(name: String, value: String)]
    /// The last value of each name counts, and an empty one is none.
    private let values: [String: String]

    package init(of etcd: EtcdClusterSpec) {
        self.etcd = etcd
        listed = (etcd.manager?.container.parts("env") ?? []).map { ($0.text("name") ?? "", $0.text("value") ?? "") }
        values = Dictionary(listed.map { ($0.name, $0.value) }) { $1 }.filter { !$0.value.isEmpty }
    }

    /// The unit's variables, each under one name that a release knows; etcd ignores the others in silence.
    func ofUnit(for release: String) -> [String: String] {
        let minor = EtcdVersion(release)?.minor ?? 0
        var result = values.filter { Self.passed[$0.key] != nil }
        for (former, present) in Self.renamed.keys.map(Self.names) {
            // 3.6 keeps a former name, since another would restart its members for nothing.
            let isFormer = minor < 6 || minor == 6 && values[former] != nil
            result[isFormer ? former : present] = values[present] ?? values[former]
        }
        return result
    }

    var quota: Int? { number(Self.quotaName) }
    /// `nil` if `listenMetricsURLs` counts.
    var metricsURLs: [String]? { values[Self.metricsName]?.split(separator: ",").map(String.init) }

    /// The `backupRetentionDays` that etcd-manager's variable stands for, which is a duration or ends with `d` or `y`.
    package var retentionDays: Int? {
        guard let text = values[Self.retentionName] else { return nil }
        let unit: Double? = ["d": 1, "y": 365][text.suffix(1)]
        let days =
            unit.flatMap { unit in Double(text.dropLast()).map { $0 * unit } }
            ?? GoText.seconds(text).map { $0 / 86_400 }
        guard let days, days > 0 else { return nil }
        return Int(min(days.rounded(.up), 3650))
    }

    private func number(_ name: String) -> Int? { values[name].flatMap { Int($0) } }

    private static func isIdle(_ name: String) -> Bool {
        passed[name] == nil && (!name.hasPrefix("ETCD_") || name.hasPrefix("ETCD_MANAGER_") || idle.contains(name))
    }

    func problems(at path: SpecPath) -> [SpecProblem] {
        let single = listed.enumerated().flatMap { number, variable -> [SpecProblem] in
            guard !Self.isIdle(variable.name), !variable.value.isEmpty else { return [] }
            if let rule = Self.rules[variable.name] {
                return rule.problems(of: .string(variable.value), at: path.index(number).key("value"))
            }
            let known = Self.rules.keys.sorted()
            let near = Spelling.nearest(to: variable.name, in: known).map { "did you mean \($0)?" }
            let message = "\(variable.name) is unknown, or protokube relies on its value"
            return [
                SpecProblem(
                    path.index(number),
                    message,
                    remedy: near ?? "remove it; you can set \(known.joined(separator: ", "))"
                )
            ]
        }
        return single.isEmpty ? conflicts(at: path) : single
    }

    private func conflicts(at path: SpecPath) -> [SpecProblem] {
        let shortest = 5 * (number("ETCD_HEARTBEAT_INTERVAL") ?? 100)
        let timeout = number("ETCD_ELECTION_TIMEOUT") ?? 1000
        let rules: [(isBroken: Bool, message: String, remedy: String)] = [
            (
                timeout < shortest, "an election has to wait for five heartbeats",
                "set ETCD_ELECTION_TIMEOUT to \(shortest) or more"
            ),
            (
                values["ETCD_AUTO_COMPACTION_MODE"] == "revision" && number("ETCD_AUTO_COMPACTION_RETENTION") == nil,
                "compaction by revision needs a number of revisions", "set ETCD_AUTO_COMPACTION_RETENTION to one"
            ),
            (
                values["ETCD_TLS_MIN_VERSION"] == "TLS1.3" && values["ETCD_CIPHER_SUITES"] != nil,
                "the suites of TLS 1.3 cannot be chosen", "remove ETCD_CIPHER_SUITES"
            ),
        ]
        let doubled = Self.renamed.keys.sorted().map(Self.names).compactMap { former, present -> SpecProblem? in
            guard let one = values[former], let other = values[present], one != other else { return nil }
            return SpecProblem(path, "\(former) and \(present) are one setting, but differ", remedy: "remove \(former)")
        }
        return rules.filter(\.isBroken).map { SpecProblem(path, $0.message, remedy: $0.remedy) } + doubled
    }

    func warnings(at path: SpecPath) -> [SpecProblem] {
        listed.enumerated().compactMap { number, variable in
            remark(on: variable.name).map {
                SpecProblem(path.index(number), "\(variable.name) \($0.message)", remedy: $0.remedy)
            }
        }
    }

    private func remark(on name: String) -> (message: String, remedy: String)? {
        if name == Self.retentionName, let days = retentionDays {
            guard etcd.manager?.backupRetentionDays != days else { return nil }
            return ("is only read by a cluster's first update", "set manager.backupRetentionDays to \(days)")
        }
        if name == Self.quotaName, let quota {
            // The file system takes up to 8% of a volume, and etcd's log and a reserve less than a GiB.
            let needed = Int(((3 * Double(quota) / 0x1p30 + 1) / 0.92).rounded(.up))
            guard etcd.etcdMembers.contains(where: { $0.volumeSize ?? needed < needed }) else { return nil }
            return ("is limited to about a third of a member's volume", "set each volumeSize to \(needed) or more")
        }
        return Self.isIdle(name) ? ("is not used, since protokube manages etcd, not a container", "remove it") : nil
    }
}
