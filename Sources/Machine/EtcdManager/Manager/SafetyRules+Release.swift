// SPDX-License-Identifier: Apache-2.0
import Core

extension SafetyRules {
    /// Rules that keep data from a release of etcd that cannot take it over.
    ///
    /// - Source: etcd's upgrade guides: one minor at a time, and back only before the cluster has reached it. Patch
    ///   releases share their data format, but 3.6 cannot handle what early 3.5 patches left behind
    ///   (``EtcdVersion/stop(after:)``).
    static let releaseRules: [Rule] = [
        Rule(name: "release-never-older") { act in
            guard let found = releases(of: act), let declared = MinorRelease(found.declared) else { return nil }
            // A release that has never served does not count. Should it have, unseen, the older one refuses to start.
            let known = [found.data?.oldest, found.cluster, serving(act)].compactMap { $0.flatMap(MinorRelease.init) }
            guard let newer = known.max(), declared < newer else { return nil }
            return "etcd \(declared) is older than \(newer), which the data is from"
        },
        Rule(name: "release-never-skips") { act in
            guard let found = releases(of: act), let declared = MinorRelease(found.declared) else { return nil }
            let known = [found.data?.oldest, found.cluster].compactMap { $0.flatMap(MinorRelease.init) }
            guard let oldest = known.min(), declared > oldest.next else { return nil }
            return "etcd \(declared) skips \(oldest.next): there is still data from \(oldest)"
        },
        Rule(name: "release-only-after-patch") { act in
            guard let found = releases(of: act), let declared = EtcdVersion(reported: found.declared) else {
                return nil
            }
            let known = [found.data?.oldest, found.cluster].compactMap { $0 } + oldestOfAll(act)
            guard let oldest = known.compactMap(EtcdVersion.init(reported:)).min(),
                let stop = declared.stop(after: oldest)
            else { return nil }
            return "etcd \(declared) needs every member to run \(stop) or later first, and there is still data from"
                + " \(oldest): declare \(stop) or a later \(stop.major).\(stop.minor) release"
        },
        Rule(name: "release-only-if-it-reads-the-log") { act in
            guard let found = releases(of: act), found.data?.newest != found.declared,
                let old = (found.data?.oldest ?? found.cluster).flatMap(EtcdVersion.init(reported:)),
                let substitute = EtcdVersion(reported: found.declared)?.substitute(after: old)
            else { return nil }
            return "etcd \(found.declared) may be unable to replay the log of \(old): declare \(substitute) or later"
        },
    ]

    /// The release with which a member that is to restart serves; its volume may not have noted that yet.
    private static func serving(_ act: RiskyAction) -> String? {
        guard case .restart(let member, let view) = act, view.isHealthy(member) else { return nil }
        return view.statuses[member]?.version
    }

    /// The release that an act would run, those of the member's data, and that of the whole cluster.
    private static func releases(of act: RiskyAction) -> (declared: String, data: ReleaseRange?, cluster: String?)? {
        let (declared, data, cluster): (String?, ReleaseRange?, String?)
        switch act {
        case .run(let release, let member, let found, let record):
            // A single member's own data is authoritative: the record may be behind, since such a member starts without
            // the store. A joining member may already be a voter, if the answer was lost.
            let isAll = found != nil && record?.members.keys.sorted() == [member]
            (declared, data, cluster) = (release, found, isAll ? nil : record?.release)
        case .restart(let member, let view):
            (declared, data, cluster) = (view.release, view.reports[member]?.releases, view.record.release)
        default: return nil
        }
        return declared.map { ($0, data, cluster) }
    }

    /// The oldest releases that the members report for their data, if the act comes with reports.
    private static func oldestOfAll(_ act: RiskyAction) -> [String] {
        guard case .restart(_, let view) = act else { return [] }
        return view.record.members.keys.compactMap { view.reports[$0]?.releases?.oldest }
    }
}

/// A release of etcd without its patch number; it determines the data format.
struct MinorRelease: Comparable, CustomStringConvertible {
    private let major: Int
    private let minor: Int

    /// Parses a release such as `3.4.23`.
    init?(_ release: String) {
        guard let version = EtcdVersion(reported: release) else { return nil }
        self.init(major: version.major, minor: version.minor)
    }

    private init(major: Int, minor: Int) {
        self.major = major
        self.minor = minor
    }

    var next: MinorRelease { MinorRelease(major: major, minor: minor + 1) }
    var description: String { "\(major).\(minor)" }

    static func < (left: Self, right: Self) -> Bool { (left.major, left.minor) < (right.major, right.minor) }
}
