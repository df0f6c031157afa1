// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// The metadata of an object.
package struct ObjectMeta: Sendable, Equatable {
    /// The object's name; a cluster's is its DNS name.
    package var name: String = ""
    /// Labels; an instance group refers to its cluster by ``clusterLabel``.
    package var labels: [String: String] = [:]
    /// Annotations, which are kept but have no effect.
    package var annotations: [String: String] = [:]
    /// When kops created the object; kept unchanged.
    package var creationTimestamp: String?
    /// kops' count of the object's changes; kept unchanged.
    package var generation: Int?
    /// The state of the object that a file was made from, and that alone it may replace; it is never stored.
    package var resourceVersion: String?

    package static let clusterLabel = "kops.k8s.io/cluster"

    package init(name: String = "", labels: [String: String] = [:]) {
        self.name = name
        self.labels = labels
    }

    package var cluster: String? { labels[Self.clusterLabel] }
}

extension ObjectMeta: SpecObject {
    package init() { self.init(name: "") }

    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("annotations", &annotations)
        fields.field("creationTimestamp", &creationTimestamp)
        fields.field("generation", &generation)
        fields.field("labels", &labels)
        fields.required("name", &name, remedy: "give the object a name")
        fields.field("resourceVersion", &resourceVersion)
    }
}
