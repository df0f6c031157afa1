// SPDX-License-Identifier: Apache-2.0
package import Core

/// A declarable object.
package enum APIObject: Sendable, Equatable {
    case cluster(Cluster)
    /// A group of identical machines.
    case instanceGroup(InstanceGroup)
    /// A public key for SSH logins.
    case sshCredential(SSHCredential)

    /// The accepted API versions; the first one is written.
    package static let versions = ["kops.k8s.io/v1alpha2", "kops/v1alpha2"]

    /// Decodes a document.
    ///
    /// Unsupported fields of kops' API are kept; ``ClusterCheck`` reports them.
    ///
    /// - Throws: ``SpecError`` with every problem.
    package init(document: JSONValue) throws(SpecError) {
        try self.init(tolerating: document)
        if let malformation { throw malformation }
    }

    /// Decodes a document whose spec may have unknown fields and wrong types, which ``ClusterCheck`` then reports.
    ///
    /// - Throws: ``SpecError`` if it is not clear which object it is.
    package init(tolerating document: JSONValue) throws(SpecError) {
        guard case .object = document else {
            throw SpecError(
                subject: "document",
                problems: [SpecProblem(SpecPath(), mustBe: "a map with apiVersion, kind, metadata and spec")]
            )
        }
        let kind = document["kind"]?.scalarText ?? ""
        let subject =
            "\(kind.isEmpty ? "object" : kind) \(document["metadata"]?["name"]?.scalarText ?? "without a name")"
        var problems: [SpecProblem] = []
        let object = Self.decoded(document, kind: kind, into: &problems)
        guard let object, problems.isEmpty else {
            throw SpecError(subject: subject, problems: problems + (object?.malformation?.problems ?? []))
        }
        if case .sshCredential = object, let error = object.malformation { throw error }
        self = object
    }

    /// What kops' API does not allow in the spec; `nil` if there is nothing.
    package var malformation: SpecError? {
        let written =
            switch self {
            case .cluster(let object): object.written
            case .instanceGroup(let object): object.written
            case .sshCredential(let object): object.written
            }
        return written.malformed.isEmpty ? nil : SpecError(subject: subject, problems: written.malformed)
    }

    /// The object's name in a ``SpecError``, such as `InstanceGroup nodes`.
    package var subject: String {
        switch self {
        case .cluster: "\(Cluster.kind) \(metadata.name)"
        case .instanceGroup: "\(InstanceGroup.kind) \(metadata.name)"
        case .sshCredential: "\(SSHCredential.kind) \(metadata.name)"
        }
    }

    /// The problems of a document's fields that kops' API does not have.
    package static func unknownFields(in document: JSONValue) -> [SpecProblem] {
        do {
            _ = try APIObject(document: document)
            return []
        } catch {
            return error.problems.filter { $0.kind == .unknownField }
        }
    }

    /// What `metadata.resourceVersion` has to be for a file to replace this object.
    package var resourceVersion: String {
        var plain = self
        plain.metadata.resourceVersion = nil
        return String(((try? plain.document.encoded()) ?? []).sha256.prefix(16))
    }

    private static func decoded(_ document: JSONValue, kind: String, into problems: inout [SpecProblem]) -> Self? {
        switch kind {
        case Cluster.kind: .cluster(.read(document, into: &problems))
        case InstanceGroup.kind: .instanceGroup(.read(document, into: &problems))
        case SSHCredential.kind: .sshCredential(.read(document, into: &problems))
        default: refuse(kind, into: &problems)
        }
    }

    private static func refuse(_ kind: String, into problems: inout [SpecProblem]) -> Self? {
        let kinds = "use Cluster, InstanceGroup or SSHCredential"
        let message = kind.isEmpty ? "is missing" : "\"\(kind)\" is not supported"
        problems.append(SpecProblem(SpecPath("kind"), message, remedy: kinds))
        return nil
    }

    /// The object as it is stored and shown, including `apiVersion` and `kind`.
    package var document: JSONValue {
        switch self {
        case .cluster(let object): object.encoded
        case .instanceGroup(let object): object.encoded
        case .sshCredential(let object): object.encoded
        }
    }

    package var metadata: ObjectMeta {
        get {
            switch self {
            case .cluster(let object): object.metadata
            case .instanceGroup(let object): object.metadata
            case .sshCredential(let object): object.metadata
            }
        }
        set {
            switch self {
            case .cluster(var object):
                object.metadata = newValue
                self = .cluster(object)
            case .instanceGroup(var object):
                object.metadata = newValue
                self = .instanceGroup(object)
            case .sshCredential(var object):
                object.metadata = newValue
                self = .sshCredential(object)
            }
        }
    }

    /// The cluster the object belongs to; `nil` if it does not name one.
    package var clusterName: String? {
        if case .cluster(let cluster) = self { return cluster.metadata.name }
        return metadata.cluster
    }

    /// The object's name in messages, such as `instancegroup/nodes`.
    package var reference: String {
        switch self {
        case .cluster: "cluster/\(metadata.name)"
        case .instanceGroup: "instancegroup/\(metadata.name)"
        case .sshCredential: "sshcredential/\(metadata.name)"
        }
    }
}
