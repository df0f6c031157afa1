// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import HTTP
import KubeAPI
import NodeAPI
import SystemPackage

/// Applies one channel to a cluster that need not be kopslite's, and says what happens.
struct ChannelRun {
    /// A path or a URL.
    let channel: String
    let client: KubeClient
    let http: any HTTPClient
    let output: (String) -> Void
    /// Receives warnings and errors.
    let note: (String) -> Void
    var clock: any Clock<Duration> = ContinuousClock()

    /// The exit code: 0 if nothing would change, 2 if something would, and 1 if something would fail.
    func diff() async throws -> Int32 {
        var reconciler = AddonReconciler(try await addons(), in: client, clock: clock)
        reconciler.isDryRun = true
        let outcomes = try await reconciler.reconcile()
        guard report(outcomes) else { return 1 }
        return outcomes.contains(where: Self.hasChanged) ? 2 : 0
    }

    /// The exit code: 0 if all is applied and, if there is time to wait, ready.
    func apply(waiting limit: Duration) async throws -> Int32 {
        let set = try await addons()
        let reconciler = AddonReconciler(set, in: client, clock: clock)
        var outcomes = try await reconciler.reconcile()
        // A webhook waits for up to two minutes for its pods, but a kind that is not served should fail soon.
        for attempt in 1...65 {
            let again = outcomes.filter { $0.failure?.isTransient == true && (attempt <= 3 || $0.isWaiting) }.map(\.key)
            guard !again.isEmpty else { break }
            try await clock.sleep(for: .seconds(2))

            let later = try await reconciler.reconcile(where: again.contains)
            outcomes = outcomes.compactMap { earlier in
                guard var outcome = later.first(where: { $0.key == earlier.key }) else {
                    return again.contains(earlier.key) ? nil : earlier
                }
                outcome.changes = earlier.changes.filter { $0.action != .yield } + outcome.changes
                return outcome
            }
        }
        guard report(outcomes) else { return 1 }
        guard limit > .zero else { return 0 }
        return try await becomesReady(set, within: limit) ? 0 : 1
    }

    private func addons() async throws -> AddonSet {
        let parts = FilePath(absolute: channel).lexicallyNormalized().components.map {
            PercentEncoding.encode($0.string)
        }
        guard let url = ManifestURL(channel.contains("://") ? channel : "file:///\(parts.joined(separator: "/"))")
        else {
            throw Failure(invalidAddon: "--channel does not name a file", hint: "use a path or an https URL")
        }
        let reader = AddonReader(http: http, parse: YAMLReader.documents)
        let found = try await reader.channel(at: url)
        let reported = try await client.get("/version")?["gitVersion"]?.string ?? ""
        guard let release = KubernetesVersion(reported: reported) else {
            throw AddonError.permanent(
                "the server does not tell its release of Kubernetes; check the kubeconfig's server"
            )
        }
        var set = AddonSet([], owner: "channel \(found.name ?? url.description)")
        let suffix = "@\(set.owner.utf8.sha256.prefix(12))"
        for entry in found.entries(for: release) {
            var addon = try await reader.addon(entry)
            (addon.origin, addon.keySuffix) = (.channel, suffix)
            set.addons.append(addon)
            if !entry.rolls.isEmpty {
                note("warning: \(entry.name) has needsRollingUpdate; replace the nodes if it changes")
            }
        }
        for (name, warning) in found.omissions(for: release) {
            set.released.insert(Addon.Origin.channel.key(of: name) + suffix)
            note("warning: \(warning)")
        }
        try AddonSet.refuseConflicts(among: set.addons)
        return set
    }

    private static func hasChanged(_ outcome: AddonReconciler.Outcome) -> Bool {
        outcome.changes.contains { $0.action != .keep && $0.action != .yield }
    }

    /// Prints the changes, and returns whether all add-ons have succeeded.
    private func report(_ outcomes: [AddonReconciler.Outcome]) -> Bool {
        for outcome in outcomes {
            let isSettled = outcome.failure == nil && !Self.hasChanged(outcome)
            output("\(outcome.name):\(isSettled ? " unchanged" : "")")
            for change in outcome.changes {
                switch change.action {
                case .create: output("  + \(change.object)")
                case .modify: output("  ~ \(change.object)")
                case .delete: output("  - \(change.object)")
                case .keep: output("  = \(change.object) has been dropped, but stays until you delete it")
                case .yield: output("  = \(change.object)")
                }
                for field in change.fields { output("      \(field)") }
            }
            if let failure = outcome.failure { note("error: \(outcome.name): \(failure)") }
        }
        return outcomes.allSatisfy { $0.failure == nil }
    }

    private func becomesReady(_ set: AddonSet, within limit: Duration) async throws -> Bool {
        let elapsed = clock.stopwatch()
        for object in set.addons.flatMap(\.references) where ObjectHealth.path(of: object) != nil {
            while let problem = try await client.find(object).map(ObjectHealth.problem) ?? "does not exist" {
                guard elapsed() < limit else {
                    note(
                        "error: after \(limit.components.seconds) s, \(object) \(problem); see its events with kubectl describe"
                    )
                    return false
                }
                try await clock.sleep(for: .seconds(1))
            }
        }
        return true
    }
}
