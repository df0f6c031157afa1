// SPDX-License-Identifier: Apache-2.0
/// Where a cluster pulls the images that would come from other registries.
///
/// - Source: kops `pkg/assets`, so that a registry that has been filled for kops has the same names.
package struct ImageRewrite: Sendable, Equatable {
    private let proxy, registry: String?

    /// Returns `nil` if the spec leaves images where they are.
    package init?(_ spec: ClusterSpec) {
        func bare(_ text: String?) -> String? { text.map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 } }
        proxy = bare(spec.assets?.containerProxy)
        registry = bare(spec.assets?.containerRegistry)
        if proxy == nil, registry == nil { return nil }
    }

    /// The name under which an image is pulled.
    package func applied(to image: String) -> String {
        guard !image.hasPrefix("\(registry ?? proxy ?? "")/") else { return image }
        var parts = image.split(separator: "/").map(String.init)
        if let proxy {
            let hasHost = parts.count > 2 || parts.count == 2 && parts[0].contains { ".:".contains($0) }
            parts = proxy.split(separator: "/").map(String.init) + parts.dropFirst(hasHost ? 1 : 0)
        }
        guard let registry else { return parts.joined(separator: "/") }
        if parts.first == "registry.k8s.io" { parts.removeFirst() }
        // Not every registry allows folders, and a colon would begin the tag.
        let folders = parts.dropLast().map { $0.replacing(":", with: "-") }
        return "\(registry)/" + (folders + parts.suffix(1)).joined(separator: "-")
    }

    /// Both fields, for digests of what depends on them.
    package var text: String { "\(proxy ?? "") \(registry ?? "")" }
}

extension ResolvedCluster {
    /// The cluster as it would be if it pulled every image from its own registry.
    package var withoutImageRewrite: ResolvedCluster {
        var result = self
        result.cluster.spec.assets?.containerProxy = nil
        result.cluster.spec.assets?.containerRegistry = nil
        return result
    }
}

extension ClusterCheck {
    /// The plan looks at the certificates; a key must not even be stored.
    func trustBundleProblems() -> [SpecProblem] {
        guard cluster.spec.additionalTrustBundle?.contains("PRIVATE KEY") == true else { return [] }
        return [
            SpecProblem(
                SpecPath("spec", "additionalTrustBundle"),
                "holds a private key",
                remedy: "give only the certificates"
            )
        ]
    }

    func registryProblems() -> [SpecProblem] {
        let assets = cluster.spec.assets
        return [("containerProxy", assets?.containerProxy), ("containerRegistry", assets?.containerRegistry)]
            .compactMap { name, text in
                guard let text, !FlagRule.consists(text, of: "-_./:") || text.contains("//") else { return nil }
                let remedy = "name it without a scheme or a password, such as registry.example.com/kubernetes"
                return SpecProblem(SpecPath("spec", "assets", name), "is not a registry", remedy: remedy)
            }
    }
}
