// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Convergence
import Core

/// What a takeover from kops will do.
package struct TakeoverPlan {
    package static let caution =
        "This has never run on a real cloud or against kops' own programs, and only with Debian. Try it on a spare cluster first."

    let cluster: String
    /// The URLs of kops' store and of ours.
    let source, target: String
    var fingerprint = "", kopsVersion = "", identity = "", rehearsal = ""
    /// The imported Cluster, and the other specs.
    var document: JSONValue
    var otherSpecs: [JSONValue] = []
    /// The keysets and secrets.
    var imports: [String] = []
    var needsInternalName = false
    var location: CloudLocation?
    var machines: [CloudInventory.Machine] = []
    /// The IDs of etcd's volumes by their names.
    var volumes: [String: String] = [:]
    /// The changes in the cloud.
    var switching: [PlanEntry] = [], committing: [PlanEntry] = []
    /// Why each add-on stays as kops has applied it; `nil` for one that is handed over.
    var addons: [String: String?] = [:]
    var controllers: [String] = []
    var additions: CloudAdditions = [:]
    /// What the add-ons keep of kops' releases and settings.
    var keptOfAddons: [String] = []
    package internal(set) var warnings: [String] = []

    private var specs: [JSONValue] { [document] + otherSpecs }

    private var controlPlanes: [String] { machines.filter { $0.role == .controlPlane }.map(\.name).sorted() }

    var record: TakeoverRecord {
        TakeoverRecord(
            source: source,
            fingerprint: fingerprint,
            kopsVersion: kopsVersion,
            cluster: document,
            otherSpecs: otherSpecs,
            needsInternalName: needsInternalName,
            identity: identity,
            controllers: controllers
        )
    }

    /// All but the rehearsal and the workers, which change by themselves.
    private var complete: Plan {
        let facts =
            [source, target, fingerprint, identity, location?.description ?? ""] + controlPlanes
            + volumes.values.sorted()
        let documents = specs.map { ((try? $0.encoded()) ?? []).sha256 }
        let input = PlanEntry(.create, "input", changes: (facts + documents).map { Change("input", to: .text($0)) })
        return Plan(entries: (switching + committing + [input]).map(\.approval))
    }

    package var digest: String { complete.digest }

    func require(digest: String) throws { try complete.require(digest: digest) }

    /// The plan for people, with one line for each new object; it is only for showing, and has another digest.
    package var abridged: TakeoverPlan {
        var plan = self
        plan.switching = switching.map(\.abridged)
        plan.committing = committing.map(\.abridged)
        return plan
    }

    package var text: String {
        let references = specs.compactMap { try? APIObject(tolerating: $0).reference }
        let workers = Count.of(machines.count - controlPlanes.count, "worker")
        let steps = [
            "Stop kops update, the launches of all groups, and kops' DNS controller, autoscaler and termination handler.",
            "Make the changes below, and boot new control planes beside those of kops, which still serve.",
            "Stop the API servers, and take a snapshot of etcd. They come back by themselves if this command vanishes.",
            "Terminate the control planes \(controlPlanes.joined(separator: ", ")), and start the new ones from the snapshot. Pods on kops' \(workers) keep running.",
            "Park kops' volumes \(volumes.sorted(by: <).map { "\($1) (\($0))" }.joined(separator: ", ")), which keep their data.",

        ]
        let handed = addons.filter { $0.value == nil }.keys.sorted()
        let left = addons.compactMapValues(\.self).sorted(by: <).map {
            "Leave the add-on \($0) as kops has applied it, because \($1)."
        }
        let deleted = record.controllerNames
        let commit: [String] =
            ["Hand over the add-ons \(handed.joined(separator: ", ")) in place."] + left
            + keptOfAddons.map { "Keep \($0)." } + additions.lines.map { "Leave alone \($0)." }
            + [
                "Delete kops' controllers \(deleted.joined(separator: ", ")).",
                "Rename config in kops' store, and make the changes below.",
            ]
        let sections: [[String]] = [
            [Self.caution], location.map { ["\($0)"] } ?? [], ["Rehearsal: \(rehearsal)"],
            ["Will import from \(source) into \(target):"] + (references + imports).map { "  \($0)" },
            ["The switch, with --yes:"] + steps.enumerated().map { "  \($0 + 1). \($1)" } + Self.lines(of: switching),
            [
                "Outage: expect no API for 1 to 3 minutes, which is one snapshot, two test restores and one start of etcd. Meanwhile",
                "nothing is scheduled or healed, and pods that need a leader's lease may exit.",
            ],
            ["The commit, later and with --commit:"] + commit.map { "  \($0)" }
                + Self.lines(of: committing, after: switching),
            [
                "Point of no return: the commit. Until then --abandon gives the cluster back to kops. That loses nothing until a new",
                "control plane has started etcd, and afterwards all writes since the snapshot.",
            ],
        ]
        return sections.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }

    /// Without the details that earlier changes have shown.
    private static func lines(of changes: [PlanEntry], after earlier: [PlanEntry] = []) -> [String] {
        changes.flatMap { change in
            let shown = earlier.first { $0.resource == change.resource }?.details ?? []
            let details = change.details.filter { !shown.contains($0) }.map { "      \($0.onOneLine)" }
            return ["    \(change.action.rawValue) \(change.resource)"] + details
        }
    }
}
