// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// An API object with `apiVersion`, `kind`, `metadata` and `spec`.
protocol TopLevelObject {
    associatedtype Spec: SpecObject
    static var kind: String { get }
    /// The name of the specification's type in ``Schema``.
    static var schema: String { get }
    var metadata: ObjectMeta { get set }
    var spec: Spec { get set }
    var written: Written { get set }
    init()
}

/// The original document of an object, valid until the specification is changed.
///
/// Ignored when objects are compared.
struct Written: Sendable, Equatable {
    /// The document; `nil` if the object was not decoded from one.
    var document: JSONValue?
    /// The fields and values that cannot be used here.
    var problems: [SpecProblem] = []
    /// Those of them that kops' API does not allow either.
    var malformed: [SpecProblem] = []
    /// The fields that are left out, because they have no effect here.
    var warnings: [SpecProblem] = []

    static func == (_: Self, _: Self) -> Bool { true }
}

extension TopLevelObject {
    /// Decodes a document; whatever is wrong with its spec is recorded in ``written`` and does not count as a problem.
    static func read(_ document: JSONValue, into problems: inout [SpecProblem]) -> Self {
        var object = Self()
        var (version, kind, spec) = (APIVersion(), Self.kind, JSONValue.null)
        var fields = FieldWalker(reading: document.object ?? [:], at: SpecPath())
        fields.required("apiVersion", &version, remedy: "write \(APIObject.versions[0])")
        fields.required("kind", &kind)
        fields.required("metadata", &object.metadata)
        fields.required("spec", &spec)
        fields.rejectUnknownFields(isForeign: Schema.isOfKops)
        let strays = spec == .null ? [] : fields.problems.filter { $0.kind == .unknownField }
        problems += fields.problems.filter { !strays.contains($0) }
        guard spec != .null else { return object }
        let path = SpecPath("spec")
        var document = document
        spec = Schema.kops.fillingMaps(in: EarlierSpelling.migrated(spec), as: Self.schema)
        document["spec"] = spec
        let malformed = strays + Schema.kops.problems(of: spec, as: Self.schema, at: path)
        var unsupported: [SpecProblem] = []
        let stated = IdleFields.removing(from: ContainerdEquivalents.moving(in: spec), ofType: Self.schema)
        let (rest, warnings) = HarmlessFields.removing(from: stated, ofType: Self.schema)
        // An object may have had nothing else.
        let effective = warnings.isEmpty ? rest : IdleFields.removing(from: rest, ofType: Self.schema)
        if let read = Spec.decoded(from: effective, at: path, into: &unsupported) { object.spec = read }
        unsupported.removeAll { problem in malformed.contains { problem.path.parts.starts(with: $0.path.parts) } }
        object.written = Written(
            document: document,
            problems: malformed + unsupported,
            malformed: malformed,
            warnings: warnings
        )
        return object
    }

    /// The original document, or one in the current API version.
    var encoded: JSONValue {
        var document =
            written.document ?? [
                "apiVersion": .string(APIObject.versions[0]), "kind": .string(Self.kind), "spec": spec.encoded,
            ]
        document["metadata"] = metadata.encoded
        return document
    }
}

private struct APIVersion: SpecText {
    static var shape: String { "a supported API version: \(APIObject.versions.joined(separator: ", "))" }
    var description: String { APIObject.versions[0] }

    init() {}
    init?(_ text: String) {
        guard APIObject.versions.contains(text) else { return nil }
    }
}
