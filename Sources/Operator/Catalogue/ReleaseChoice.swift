// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI

/// The release of an add-on for a cluster whose spec names none.
struct ReleaseChoice {
    /// The best one, and then the one that a file repository may have been filled with; none if no release suits.
    private(set) var releases: [JSONValue] = []
    /// Why the cluster stays behind a release that would suit it better.
    private(set) var advice: String?

    init(of entry: CatalogueEntry, for subject: AddonSubject) {
        let suiting = entry.releases.filter {
            VersionRange($0["kubernetes"]?.string ?? "")?.contains(subject.kubernetes.release) == true
        }
        let published = subject.published[entry.name].flatMap { KubernetesVersion(reported: $0) }
        let notices = entry.notices(in: subject.cluster.spec.override(of: entry.name))
        func needsPreparing(_ release: JSONValue) -> Bool {
            guard let notice = release["prepareIf"]?.string, let published, let own = Self.version(of: release) else {
                return false
            }
            return notices[notice] == true && published < own
        }
        guard let first = suiting.first, var best = suiting.first(where: { !needsPreparing($0) }) else { return }
        if first != best {
            advice =
                "\(entry.name) \(Self.text(of: first)) needs \(first["preparation"]?.string ?? "") with your values; then set"
                + " \(entry.versionField(in: subject.cluster.spec)) to it"
        }
        let former = suiting.first { $0["former"] == true }
        let running = published ?? (subject.isFromKops ? former.flatMap(Self.version) : nil)
        if entry.needsConsecutiveMinors, let running, let own = entry.newest(ofMinor: running.minor, like: running) {
            if let tested = own["tested"]?.wholeNumber, tested < subject.kubernetes.minor,
                Self.version(of: best)?.minor ?? 0 > running.minor, Self.version(of: own) == published,
                let next = entry.newest(ofMinor: running.minor + 1, like: running)
            {
                advice =
                    "\(entry.name) \(Self.text(of: own)) is tested with Kubernetes up to 1.\(tested); read its project's notes on"
                    + " upgrading, and set \(entry.versionField(in: subject.cluster.spec)) to \(Self.text(of: next))"
            }
            best = own
        }
        releases = [best]
        guard let former, former != best, running == nil || running == Self.version(of: former) else { return }
        guard published != nil, subject.cluster.spec.assets?.containerRegistry != nil else {
            releases.append(former)
            return
        }
        releases = [former]
        advice =
            "\(entry.name) stays at \(Self.text(of: former)), since your registry may lack newer images; set"
            + " \(entry.versionField(in: subject.cluster.spec)) to \(Self.text(of: best)), and copy those that the plan then names"
    }

    fileprivate static func text(of release: JSONValue) -> String { release["version"]?.string ?? "" }
    fileprivate static func version(of release: JSONValue) -> KubernetesVersion? {
        KubernetesVersion(reported: text(of: release))
    }
}

extension CatalogueEntry {
    /// The last listed patch release of a minor, in the major of another release.
    func newest(ofMinor minor: Int, like other: KubernetesVersion) -> JSONValue? {
        let listed = releases.compactMap { release in ReleaseChoice.version(of: release).map { (release, $0) } }
        return listed.filter { $1.major == other.major && $1.minor == minor }.max { $0.1 < $1.1 }?.0
    }

    /// Where a spec names its release.
    func versionField(in spec: ClusterSpec) -> String {
        let hasSetting = document["otherReleases"] != nil && defaults.keys.contains("version")
        return hasSetting && spec.override(of: name)?.version == nil
            ? "spec.\(field).version" : "its version in spec.addonOverrides"
    }
}
