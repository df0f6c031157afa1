// SPDX-License-Identifier: Apache-2.0
import Core

/// The first start of a new minor of etcd in a cluster, which waits for a backup that the new release has served.
///
/// See <doc:0004-releases-one-minor-up>.
package struct MinorUpgrade: Sendable, Equatable {
    /// The code of the failure of a trial.
    static let delayed = "etcd-upgrade-delayed"

    /// The release that the data is from.
    package let former: String
    package let release: String
    /// The start that waits.
    package let start: EtcdStart
    /// The member to back up; `nil` for the files on this machine's volume, from which no etcd responds.
    package var endpoint: String?

    /// `nil` if the minor stays, or if any member was given to the new one before, which has needed a trial.
    ///
    /// - Parameters:
    ///   - start: The start of this machine's member.
    ///   - own: The releases of its data.
    ///   - others: Those of the other members' data.
    ///   - cluster: The release in the record.
    init?(_ start: EtcdStart, own: ReleaseRange?, others: [ReleaseRange], cluster: String?) {
        guard let release = start.release, let minor = MinorRelease(release),
            let former = own?.oldest ?? others.first?.oldest ?? cluster
        else { return nil }
        let reached = ([former, own?.newest, cluster] + others.map(\.newest)).compactMap(\.self)
        guard reached.compactMap(MinorRelease.init).allSatisfy({ $0 < minor }) else { return nil }
        (self.former, self.release, self.start) = (former, release, start)
    }

    /// The step, as the reason of its backup names it.
    var step: String { "upgrade to \(release)" }

    /// Says why the upgrade waits; `growth` is how to make a volume larger.
    func delay(by error: any Error, growth: String) -> Failure {
        let remedy = (error as? Failure)?.code == "backup-disk-full" ? "\(growth), or free space on it; " : ""
        return Failure(
            .waiting,
            code: Self.delayed,
            "member \(start.member) delays the upgrade from etcd \(former) until \(release) has served a new backup",
            hint: "\(remedy)this is retried automatically; to give the upgrade up, declare \(former) again",
            cause: error
        )
    }
}

/// The machine does not have the program that its member ran last.
package struct NoFormerProgram: Error {
    package init() {}
}
