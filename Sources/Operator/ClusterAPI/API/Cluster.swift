// SPDX-License-Identifier: Apache-2.0
package import Core

/// A declared cluster; `kind: Cluster` in kops' API.
package struct Cluster: Sendable, Equatable {
    /// The cluster's name, which is its DNS name, and its labels.
    package var metadata: ObjectMeta
    /// As a property wrapper, it would copy the whole spec for each field that is read.
    private var stored: Indirect<ClusterSpec>
    var written = Written()

    package var spec: ClusterSpec {
        _read { yield stored.wrappedValue }
        _modify {
            written = Written()
            yield &stored.wrappedValue
        }
    }

    package init(metadata: ObjectMeta, spec: ClusterSpec) {
        self.metadata = metadata
        stored = Indirect(wrappedValue: spec)
    }

    /// Decodes a document, such as the one in the store.
    ///
    /// - Throws: ``SpecError`` with every problem.
    package init(document: JSONValue) throws(SpecError) {
        guard case .cluster(let cluster) = try APIObject(document: document) else {
            throw SpecError(subject: "document", problems: [SpecProblem(SpecPath("kind"), mustBe: "\(Self.kind)")])
        }
        self = cluster
    }

    package var document: JSONValue { encoded }
}

extension Cluster: TopLevelObject {
    static var kind: String { "Cluster" }
    static var schema: String { "cluster" }
    init() { self.init(metadata: ObjectMeta(), spec: ClusterSpec()) }
}
