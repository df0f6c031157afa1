// SPDX-License-Identifier: Apache-2.0
package import CloudObjects

/// The description by which a resource is known as a cluster's, whatever it is renamed to.
///
/// - Shape: `kopslite CLUSTER NAME`, and for some a further word.
package struct OwnerMark: Sendable, CustomStringConvertible {
    package let cluster, name, rest: String

    package init(_ cluster: String, _ name: String, rest: String = "") {
        (self.cluster, self.name, self.rest) = (cluster, name, rest)
    }

    /// The mark of the one resource that also names the state store, as far as there is room.
    package init(_ cluster: String, _ name: String, store: String) {
        let room = 255 - Self(cluster, name).description.count - 1
        self.init(cluster, name, rest: String(store.prefix { $0 != "?" }.prefix(room)))
    }

    /// Returns `nil` unless a text is a mark of that cluster.
    package init?(_ text: String?, of cluster: String) {
        let words = text?.split(separator: " ", maxSplits: 3).map(String.init) ?? []
        guard words.count > 2, words[0] == "kopslite", words[1] == cluster else { return nil }
        self.init(cluster, words[2], rest: words.count > 3 ? words[3] : "")
    }

    package var description: String { "kopslite \(cluster) \(name)" + (rest.isEmpty ? "" : " \(rest)") }

    /// Who manages a cluster, given the resource that has the store's mark or at least its name.
    package static func ownership(
        of cluster: String,
        in store: String,
        by resource: Resource?,
        marked text: String?
    ) -> Ownership {
        let tags = Self(text, of: cluster).map { mark in
            Ownership.tags(
                target: CloudTarget.direct.name,
                store: mark.rest == Self(cluster, mark.name, store: store).rest ? store : mark.rest
            )
        }
        let spelling = ["kopslite.io/store": "at the end of the description"]
        return Ownership(
            of: cluster,
            resource: resource.map { "the \($0.kind) \($0.id)" },
            tags: Dictionary(uniqueKeysWithValues: (tags ?? [:]).map { (spelling[$0] ?? $0, $1) })
        ) { spelling[$0] ?? $0 }
    }
}
