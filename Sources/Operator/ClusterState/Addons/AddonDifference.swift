// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import CloudObjects
import Convergence
import Core
import KubeAPI

/// What differs between two releases of an add-on, either of which may be missing.
struct AddonDifference {
    /// The objects that come and go.
    let objects: [Change]
    /// The workloads whose pods are replaced.
    let restarts: [Change]
    /// The objects that both have, with the schema of a CustomResourceDefinition as a digest.
    let common: (old: JSONValue, new: JSONValue)

    /// Compares the JSON of two generations; `isReleased` says that the cluster keeps what the new one lacks.
    init(from old: [UInt8]?, to new: [UInt8]?, isReleased: Bool) {
        let (before, after) = (Self.objects(in: old), Self.objects(in: new))
        let (had, has) = (Set(before.map(\.id.identity)), Set(after.map(\.id.identity)))
        let gone = before.filter { !has.contains($0.id.identity) }.map { object in
            let isShared = object.object["metadata"]?["annotations"]?[FieldOwners.sharedAnnotation]?.string != nil
            let stays = isReleased || object.id.holdsData || isShared
            return Change("-", "\(object.id)\(stays ? " (stays in the cluster)" : "")".onOneLine)
        }
        objects = after.filter { !had.contains($0.id.identity) }.map { Change("+", $0.id.description.onOneLine) } + gone
        restarts = Workload.restarts(from: before.map(\.object), to: after.map(\.object)).map {
            Change("~", $0.onOneLine)
        }
        common = (
            .array(before.filter { has.contains($0.id.identity) }.map { Self.brief($0.object) }),
            .array(after.filter { had.contains($0.id.identity) }.map { Self.brief($0.object) })
        )
    }

    private static func objects(in json: [UInt8]?) -> [(id: KubeAPI.ObjectReference, object: JSONValue)] {
        ((try? SuccessionBridge.objects(in: json ?? [])) ?? []).compactMap { object in
            (try? KubeAPI.ObjectReference(object)).map { ($0, object) }
        }
    }

    private static func brief(_ object: JSONValue) -> JSONValue {
        guard object["kind"] == "CustomResourceDefinition",
            let versions = try? object["spec"]?["versions"]?.encoded(pretty: false)
        else { return object }
        var object = object
        object["spec"]?["versions"] = .string("sha256:\(versions.sha256.prefix(12))")
        return object
    }
}
