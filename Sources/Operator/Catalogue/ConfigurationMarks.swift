// SPDX-License-Identifier: Apache-2.0
package import Addons
import ClusterAPI
import Core
import KubeAPI

/// Restarts the pods of an add-on when a ConfigMap changes that they read, by an annotation in their template.
///
/// A workload gets its first mark with the first such change, and keeps a mark until the next one. So neither a new release of
/// kopslite nor an add-on that is rendered again restarts a pod by itself. Where the add-on allows it, the new pods get
/// a copy of the ConfigMap in the place of a mark, so that the old pods keep theirs.
package struct ConfigurationMarks {
    /// On a ConfigMap, it says that the pods follow its changes by themselves.
    private static let exemption = "kopslite.io/reloaded"

    private let catalogue: Catalogue

    package init(of catalogue: Catalogue) { self.catalogue = catalogue }

    /// An add-on as it has to be published after an earlier generation of it.
    package func applied(to addon: Addon, after earlier: Addon) throws -> Addon {
        // A revert brings the copies of its generation along.
        let (originals, addon, earlier) = (earlier.originals, addon.withoutCopies, earlier.withoutCopies)
        let (before, after) = (Self.configMaps(of: earlier), Self.configMaps(of: addon))
        let copiable = after.filter { identity, map in
            let readers = addon.objects.filter { Workload($0)?.configMaps.contains { $0.identity == identity } == true }
            guard addon.takesCopies, !readers.isEmpty, let old = before[identity], !isReloaded(map, in: addon) else {
                return false
            }
            // Nobody waits for the old pods of other workloads, which would lose their copy.
            return readers.allSatisfy(Addon.isPaced)
                || originals[map.objectName] != nil && Self.contents(of: map) == Self.contents(of: old)
        }
        var result = addon
        for (index, object) in addon.objects.enumerated() {
            guard let workload = Workload(object), let old = workload.counterpart(among: earlier.objects) else {
                continue
            }
            // A ConfigMap that has left the add-on may stay in the cluster, and is deleted last if it does not.
            let read: [String] = workload.configMaps.map(\.identity).filter { identity in
                guard let map = after[identity] else { return false }
                return copiable[identity] == nil && !isReloaded(map, in: addon)
            }
            let contents: [JSONValue] = read.map { Self.contents(of: after[$0]) }
            let former: [JSONValue] = read.map { Self.contents(of: before[$0]) }
            guard contents != former else {
                result.objects[index] = workload.marked(old.mark)
                continue
            }
            let digest: String = try JSONValue.array(contents).encoded(pretty: false).sha256
            // The pods may have reloaded something else since they have got this very mark.
            result.objects[index] = workload.marked(digest == old.mark ? digest.utf8.sha256 : digest)
        }
        for (identity, map) in copiable.sorted(by: { $0.key < $1.key }) {
            let digest = try Self.digest(of: map)
            let original = try originals[map.objectName] ?? Self.digest(of: before[identity])
            // So a return to the first contents restarts no pod that has never left them.
            if digest != original { result = result.copying(map, digest: digest, original: original) }
        }
        return result
    }

    private func isReloaded(_ map: JSONValue, in addon: Addon) -> Bool {
        if map.member(at: "metadata.annotations")?[Self.exemption]?.string == "true" { return true }
        return addon.origin == .catalogue
            && catalogue.entries.contains { $0.name == addon.name && $0.reloads.contains(map.objectName) }
    }

    /// By their identities.
    private static func configMaps(of addon: Addon) -> [String: JSONValue] {
        var maps: [String: JSONValue] = [:]
        for object in addon.objects {
            guard let reference = try? ObjectReference(object), reference.kind == "ConfigMap" else { continue }
            maps[reference.identity] = object
        }
        return maps
    }

    private static func digest(of map: JSONValue?) throws -> String {
        try contents(of: map).encoded(pretty: false).sha256
    }

    private static func contents(of map: JSONValue?) -> JSONValue {
        let parts: [[String: JSONValue]] = [map?["data"]?.object ?? [:], map?["binaryData"]?.object ?? [:]]
        return .array(parts.map { JSONValue.object($0) })
    }
}
