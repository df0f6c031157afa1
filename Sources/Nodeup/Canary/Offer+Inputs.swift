// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeBuilders
import StateStore
import Turns

extension Offer {
    /// Compares a generation's inputs with those that a machine has.
    ///
    /// `servedMinor` is the release that every API server has reached; `nil` if that is not known.
    init(_ fresh: NodeInputs, after former: NodeInputs, created: Date, servedMinor: Int?, at now: Date) throws {
        let old = try TrialSettings(former.config)
        let new = try TrialSettings(fresh.config)
        self.init(
            try Trial(.waiting, of: fresh, since: now),
            created: created,
            settings: (new.revocableDigest, old.revocableDigest)
        )
        if fresh.config.role == .controlPlane, fresh.config.kubeletSigner != former.config.kubeletSigner {
            request.precedesWorkers = true
        }
        request.settingsGeneration = former.settingsGeneration
        urgency = fresh.urgency
        isNew = fresh.followed.manifest != former.followed.manifest
        additions = new.entries.subtracting(old.entries)
        needsTrial = old.digest != new.digest
        switch DisruptiveChange(from: former.config, to: fresh.config) {
        case .drain: disruption = .drain
        case .replacement: disruption = .replacement
        case nil: break
        }
        guard let before = former.config.minor, let minor = fresh.config.minor else { return }
        breaksVersionOrder =
            fresh.config.role == .controlPlane
            ? minor < before || fresh.config.skipsMinor(after: former.config) : minor > max(before, servedMinor ?? 0)
    }
}

extension NodeConfig {
    /// Whether a control plane would leave out a minor release, which Kubernetes does not support.
    func skipsMinor(after former: NodeConfig) -> Bool {
        guard role == .controlPlane, let minor, let before = former.minor else { return false }
        return minor > before + 1
    }
}
