// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core

/// The fields that kopslite has added to a cluster with kops' conventions, which an annotation lists.
///
/// Programs that drive kops compare what they get with what they wrote, and then write their own file again.
package enum AddedFields {
    package static let annotation = "kopslite.io/added"

    private typealias Path = [String]
    private static let annotations = ["metadata", "annotations"]

    /// A document that lists what it has beyond an earlier one, if that has a list or `begins` one.
    package static func recording(in new: JSONValue, beyond old: JSONValue, begins: Bool = false) -> JSONValue {
        guard let listed = paths(in: old) ?? (begins ? [] : nil) else { return new }
        return listing(listed + leaves(of: new, beyond: old, at: []), in: new)
    }

    /// A document as its author has written it.
    package static func hiding(in document: JSONValue) -> JSONValue {
        let unlisted = [Cluster.conventionsAnnotation, Cluster.subnetTagsAnnotation].map { annotations + [$0] }
        let all = (paths(in: document) ?? unlisted) + [annotations + [annotation]]
        return all.reduce(document) { setting($1[...], to: .none, in: $0) ?? $0 }
    }

    /// A document with the added fields of the stored one about which it is silent; the others become the author's.
    ///
    /// One that has the list was made from the whole stored document, so what it lacks has been removed on purpose.
    package static func keeping(in document: JSONValue, from stored: JSONValue?) -> JSONValue {
        guard let stored, let listed = paths(in: stored) else { return document }
        if let own = paths(in: document) {
            let both = listed.filter(own.contains)
            return listing(both.filter { value(at: $0, in: document) == value(at: $0, in: stored) }, in: document)
        }
        let givesUpDNS = document.member(at: "spec.topology.dns.type") == "None"
        let kept = listed.filter { value(at: $0, in: document) == .none && !(givesUpDNS && $0.last == "dnsZone") }
        return listing(
            kept,
            in: kept.reduce(document) { setting($1[...], to: value(at: $1, in: stored), in: $0) ?? $0 }
        )
    }

    /// A document after a change; whatever the change states becomes the author's, even with the value that it had.
    package static func changing(
        _ document: JSONValue,
        by change: (JSONValue) throws -> JSONValue
    ) rethrows -> JSONValue {
        let changed = try change(document)
        guard let listed = paths(in: changed) else { return changed }
        let stated = try change(hiding(in: document))
        return listing(listed.filter { value(at: $0, in: stated) == .none }, in: changed)
    }

    /// A merge's base with the stored list, which is nobody's change.
    package static func aligning(_ base: JSONValue, with stored: JSONValue?) -> JSONValue {
        stored.flatMap(paths).map { listing($0, in: base) } ?? base
    }

    private static func paths(in document: JSONValue) -> [Path]? {
        value(at: annotations + [annotation], in: document)?.string?.split(separator: " ").map { path in
            path.split(separator: ".", maxSplits: path.hasPrefix("metadata.") ? 2 : .max).map(String.init)
        }
    }

    private static func listing(_ paths: [Path], in document: JSONValue) -> JSONValue {
        let text = Set(paths.map { $0.joined(separator: ".") }).sorted().joined(separator: " ")
        return document.setting("metadata.annotations", to: .object([annotation: .string(text)]))
    }

    private static func leaves(of new: JSONValue?, beyond old: JSONValue?, at path: Path) -> [Path] {
        guard new != old else { return [] }
        let before = NamedParts(old)
        guard let parts = NamedParts(new), !parts.isList || before != nil else { return old == .none ? [path] : [] }
        return parts.names.flatMap { leaves(of: parts[$0], beyond: before?[$0], at: path + [$0]) }
    }

    private static func value(at path: Path, in document: JSONValue) -> JSONValue? {
        path.reduce(Optional(document)) { NamedParts($0)?[$1] }
    }

    /// Makes the maps on the way to a value, and removes those that lose their last member; no list gains an element.
    private static func setting(_ path: ArraySlice<String>, to value: JSONValue?, in old: JSONValue?) -> JSONValue? {
        guard let name = path.first else { return value }
        if let elements = old?.array {
            return .array(
                elements.map { $0["name"]?.string == name ? setting(path.dropFirst(), to: value, in: $0) ?? $0 : $0 }
            )
        }
        var members = old?.object ?? [:]
        let changed = setting(path.dropFirst(), to: value, in: members[name])
        guard changed != members[name] else { return old }
        members[name] = changed
        return members.isEmpty ? .none : .object(members)
    }
}

extension Cluster {
    /// The cluster after a change, with all else spelt as it was written.
    package func editing(_ change: (inout Cluster) throws -> Void) throws -> Cluster {
        let before = Cluster(metadata: metadata, spec: spec)
        var after = before
        try change(&after)
        return try replacing(
            document: ThreeWayMerge(base: before.document, ours: after.document, theirs: document).merged
        )
    }

    /// The cluster of a document that was made from this one's; whatever is wrong with its spec is left to the check.
    package func replacing(document: JSONValue) throws -> Cluster {
        if case .cluster(let cluster) = try APIObject(tolerating: document) { cluster } else { self }
    }
}
