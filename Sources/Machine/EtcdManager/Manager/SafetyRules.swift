// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeAPI

/// Something that could lose or fork data if it were done at the wrong time.
///
/// The manager does none of these without asking ``SafetyRules`` first.
public enum RiskyAction: Sendable, Equatable {
    /// Claims a volume for a machine.
    case claim(AnnouncedVolume, machine: String, claims: VolumeClaims)
    /// Mounts a volume although the store cannot say whose it is.
    case mountUnclaimed(AnnouncedVolume)
    /// Uses a mounted volume although the store cannot say whose it is; the note on it names its last owner.
    case useUnclaimed(AnnouncedVolume, machine: String, note: VolumeClaims.Holder?)
    /// Creates a cluster that the store does not know.
    case begin(spec: EtcdSpec, member: String, observation: MemberObservation, hasBackups: Bool)
    /// Rewrites the lost record of a running cluster; the view already contains it.
    case recall(view: MembershipView)
    /// Creates a file system on a member's volume.
    case format(observation: MemberObservation, member: String)
    /// Prepares a volume for the recorded incarnation of a member, moving other data out of the way.
    case prepare(member: String, machine: String, observation: MemberObservation, record: ClusterRecord)
    /// Starts etcd on a member's volume.
    case start(EtcdUnit.ClusterState, member: String, observation: MemberObservation, record: ClusterRecord)
    /// Starts etcd from the volume alone, because the store cannot be read.
    case startUnrecorded(note: VolumeNote, hasData: Bool, isConfirmed: Bool)
    /// Starts etcd on the word of the other voters' volumes, or of an operator, because the store cannot be read.
    case startTogether(note: VolumeNote, answers: [VolumeNote], isForced: Bool)
    /// Runs a release on data that another one may have written; `data` is `nil` if the member has none.
    case run(release: String?, member: String, data: ReleaseRange?, record: ClusterRecord?)
    /// Stops a running etcd to start it with other settings.
    case restart(member: String, view: MembershipView)
    /// Defragments a member, which serves nobody meanwhile.
    case defragment(member: String, view: MembershipView)
    /// Adds a member as a learner.
    case addLearner(member: String, view: MembershipView)
    /// Promotes a learner to a voter.
    case promote(member: String, view: MembershipView)
    /// Starts removing a member.
    case remove(member: String, view: MembershipView, spec: EtcdSpec)
    /// Removes a member after everything that has to come first.
    case removeNow(member: String, view: MembershipView, hasBackup: Bool)
    /// Starts a new cluster from a backup.
    case startFromBackup(Operation.Restore, view: MembershipView)
    /// Decides something as the leader with a token.
    case decide(token: Int?, record: ClusterRecord)
}

/// The rules that protect etcd's data, each of which forbids one kind of mistake.
public struct SafetyRules: Sendable {
    /// One rule.
    public struct Rule: Sendable {
        /// The name in kebab case, which is also the failure's code.
        public let name: String
        /// How an operator ends the wait; `nil` if it ends by itself.
        var remedy: String?
        /// Why the act must not be done now; `nil` if the rule does not object.
        let objection: @Sendable (RiskyAction) -> String?
    }

    /// The rules in force.
    public let rules: [Rule]

    /// Every rule.
    public static let all = SafetyRules(
        rules: claimRules + volumeRules + recallRules + startRules + peerRules + releaseRules + membershipRules
            + leaderRules
    )

    /// The rules without one of them, to prove that its absence is noticed.
    public func without(_ name: String) -> SafetyRules {
        precondition(rules.contains { $0.name == name }, "there is no rule \(name)")
        return SafetyRules(rules: rules.filter { $0.name != name })
    }

    func allow(_ act: RiskyAction) -> Bool { objection(to: act) == nil }

    /// Why an act must not be done now, in the words of the first rule that objects; `nil` if none does.
    func objection(to act: RiskyAction) -> String? { rules.lazy.compactMap { $0.objection(act) }.first }

    /// Allows an act or throws the reason not to.
    ///
    /// - Throws: `Failure` (waiting) with the name of the first rule that objects as its code.
    package func check(_ act: RiskyAction) throws {
        if let refusal = refusal(of: act) { throw refusal }
    }

    func refusal(of act: RiskyAction) -> Failure? {
        for rule in rules {
            guard let reason = rule.objection(act) else { continue }
            return Failure(.waiting, code: rule.name, reason, hint: rule.remedy ?? Self.hint(for: act))
        }
        return nil
    }

    private static let retryHint = "nothing was changed; this is retried automatically"

    private static func hint(for act: RiskyAction) -> String {
        guard case .begin(let spec, _, _, true) = act else { return retryHint }
        return
            "if a quorum of members is running, they rewrite the record within two minutes; otherwise restore a backup"
            + " (this prints the plan, and --yes carries it out):"
            + " \(OperatorCommands(spec.clusterName, spec.etcdCluster).restore())"
    }
}
