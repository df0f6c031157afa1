// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// Finds the Secrets that a chart's pods need and no add-on declares, as when a skipped hook would have made them.
struct UndeclaredSecrets {
    /// Each as `namespace/name`.
    private let declared: Set<String>

    /// cert-manager and the External Secrets Operator make Secrets of their own objects.
    init(among objects: [JSONValue]) {
        declared = Set(
            objects.compactMap { object in
                let name: JSONValue? =
                    switch object["kind"]?.string {
                    case "Secret", "SealedSecret": object["metadata"]?["name"]
                    case "Certificate": object["spec"]?["secretName"]
                    case "ExternalSecret": object["spec"]?["target"]?["name"] ?? object["metadata"]?["name"]
                    default: .none
                    }
                return name?.string.map { Self.place(of: $0, beside: object) }
            }
        )
    }

    func warnings(about objects: [JSONValue], of chart: String) -> [String] {
        let needed = objects.flatMap { object in Self.secrets(of: object).map { Self.place(of: $0, beside: object) } }
        return Set(needed).subtracting(declared).sorted().map {
            "the pods of the chart \(chart) need the Secret \($0), which no add-on declares and a skipped hook may have"
                + " made; they do not start until you create it, or give the chart values with which it does without"
        }
    }

    private static func place(of name: String, beside object: JSONValue) -> String {
        "\(object["metadata"]?["namespace"]?.string ?? "default")/\(name)"
    }

    private static func secrets(of object: JSONValue) -> [String] {
        let places = ["spec.template.spec", "spec.jobTemplate.spec.template.spec", "spec"]
        guard let pod = places.compactMap({ object.member(at: $0) }).first(where: { $0["containers"] != nil }) else {
            return []
        }
        let containers = (pod["containers"]?.array ?? []) + (pod["initContainers"]?.array ?? [])
        let volumes = pod["volumes"]?.array ?? []
        let sources = volumes + volumes.flatMap { $0["projected"]?["sources"]?.array ?? [] }
        var references = sources.compactMap { $0["secret"] }
        references += containers.flatMap { $0["env"]?.array ?? [] }.compactMap { $0["valueFrom"]?["secretKeyRef"] }
        references += containers.flatMap { $0["envFrom"]?.array ?? [] }.compactMap { $0["secretRef"] }
        return references.filter { $0["optional"] != true }.compactMap { ($0["secretName"] ?? $0["name"])?.string }
    }
}
