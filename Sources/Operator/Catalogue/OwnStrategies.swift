// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import KubeAPI

extension AddonOverride {
    /// The same as ``patching(_:parse:)``, but a workload whose strategy the operator has chosen says so to protokube.
    func customising(_ objects: [JSONValue], parse: ManifestParser) throws -> [JSONValue] {
        let patched = try patching(objects, parse: parse)
        var addon = Addon(name: name, objects: patched)
        addon.origin = .catalogue
        guard addon.isCarrier else { return patched }
        func strategy(_ object: JSONValue?) -> JSONValue? {
            object?.member(at: "spec.updateStrategy") ?? object?.member(at: "spec.strategy")
        }
        // A chart has the values of its main workload at the top, and those of `NAME-part` below `part`.
        let main = patched.first { $0["kind"] == "DaemonSet" }?.objectName
        return patched.map { object in
            guard Addon.isPaced(object) else { return object }
            let original = objects.first { $0["kind"] == object["kind"] && $0.objectName == object.objectName }
            let part = object.objectName == main ? values : values?[String(object.objectName.dropFirst(name.count + 1))]
            guard strategy(original) != strategy(object) || part?["updateStrategy"]?.object != nil else {
                return object
            }
            let marks = JSONValue.object([Addon.ownStrategyAnnotation: "true"])
            return object.overlaid(with: ["metadata": ["annotations": marks]])
        }
    }
}
