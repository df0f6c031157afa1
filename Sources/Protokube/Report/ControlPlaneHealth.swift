// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import EtcdManager
import FoundationEssentials
import Monitoring
import NodeAPI
import NodeBuilders
import PKI
import StateStore

/// What protokube's steps have found, from which its metrics follow.
struct ControlPlaneHealth: Sendable {
    /// The carriers of discovery, by the names of their steps.
    private static let carriers = ["discovery": "store", "dns-names": "dns", "gossip": "gossip"]

    /// When a step last ended, so that a pipeline that hangs grows stale.
    var updated: Date?
    var steps: [String: StepState] = [:]
    var etcd: [String: EtcdHealth] = [:]
    /// Only of the etcd clusters that this machine leads.
    var backups: [String: BackupSummary] = [:]
    /// By their keys.
    var addons: [String: AddonHealth] = [:]

    func samples(of machine: String, _ inputs: NodeInputs?) -> MetricSamples {
        var samples = MetricSamples(of: machine)
        samples.set(.protokubeHeartbeat, time: updated)
        for (name, state) in steps {
            if let failure = state.failure { samples.set(.stepFailing, [name, failure.code], isTrue: true) }
            if let carrier = Self.carriers[name] { samples.set(.carrierUp, [carrier], isTrue: state.hasConverged) }
        }
        for declared in inputs?.config.controlPlane?.etcdClusters ?? [] {
            let interval = declared.backupInterval.map { Double($0) } ?? BackupPolicy.standard.interval
            samples.set(.backupInterval, [declared.name], to: interval)
            // This stands until the members are known, which needs the volume and the store.
            let step = steps[EtcdSteps.name("etcd", of: declared.name)]
            samples.set(.quorum, [declared.name], isTrue: step?.hasConverged)
        }
        for (name, health) in etcd {
            for (member, isUp) in health.members { samples.set(.memberUp, [name, member], isTrue: isUp) }
            samples.set(.quorum, [name], isTrue: health.hasQuorum)
            samples.set(.volumeSize, [name], count: health.room?.size)
            samples.set(.volumeFree, [name], count: health.room?.free)
            samples.set(.volumeRequired, [name], count: health.required)
            samples.set(.databaseUsed, [name], count: health.used)
            samples.set(.quota, [name], count: health.room?.quota)
        }
        for (name, summary) in backups {
            let never = Date(timeIntervalSince1970: 0)
            samples.set(.lastBackup, [name], time: Self.date(summary.newest) ?? never)
            samples.set(.lastProvenBackup, [name], time: Self.date(summary.newestProven) ?? never)
            samples.set(.damagedBackups, [name], count: summary.damagedSinceProven)
        }
        for (key, health) in addons {
            let (origin, name) = Addon.Origin.split(key)
            samples.set(.addonHealthy, [origin.rawValue, name], isTrue: health == .healthy)
            samples.set(.addonAvailable, [origin.rawValue, name], isTrue: health != .unavailable)
        }
        samples.set(.generationExpiry, time: Self.date(inputs?.followed.expires))
        samples.set(.authorityExpiry, ["signing"], time: inputs?.followed.trust.signingEnd)
        // The keys for tokens have no certificate.
        for (name, end) in (inputs?.keysets ?? [:]).mapValues(\.end) where end != .distantPast {
            samples.set(.authorityExpiry, [name], time: end)
        }
        return samples
    }

    private static func date(_ text: String?) -> Date? { text.flatMap { try? Date($0, strategy: .iso8601) } }
}
