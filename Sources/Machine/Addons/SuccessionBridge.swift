// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// The form in which a generation has an add-on whose workload changes its kind.
///
/// A protokube of 0.5.0 applies the generation before it is replaced, and knows no ``Succession``. So the generation keeps
/// the former workload and the Services' former policy, and an annotation on each says what is meant.
package enum SuccessionBridge {
    /// The JSON of the object that is meant, or an empty text if there is none.
    private static let annotation = "kopslite.io/becomes"

    /// The JSON to publish for an add-on, given that of the generation before.
    package static func manifest(_ json: [UInt8], after earlier: [UInt8]?) throws -> [UInt8] {
        guard let earlier else { return json }
        let (old, new) = (try objects(in: earlier), try objects(in: json))
        let declared = try new.map { try ObjectReference($0) }
        let former = try old.filter { object in
            let reference = try ObjectReference(object)
            return !declared.contains(reference) && declared.contains { Succession.links(reference, to: $0) }
        }
        guard !former.isEmpty else { return json }
        let held = try new.map { object -> JSONValue in
            guard object.isLocalService,
                !old.contains(where: { $0.isLocalService && $0.objectName == object.objectName })
            else { return object }
            return marking(object.withoutPolicy, String(decoding: try object.encoded(pretty: false), as: UTF8.self))
        }
        return try JSONValue.array(held + former.map { marking($0, "") }).encoded(pretty: false)
    }

    /// The objects that an add-on's JSON means.
    package static func objects(in json: [UInt8]) throws -> [JSONValue] {
        try (JSONValue(parsing: json).array ?? []).compactMap { object -> JSONValue? in
            guard let meant = object.annotation(annotation) else { return object }
            return meant.isEmpty ? .none : .some(try JSONValue(parsing: Array(meant.utf8)))
        }
    }

    private static func marking(_ object: JSONValue, _ meant: String) -> JSONValue {
        var marks: [String: JSONValue] = object["metadata"]?["annotations"]?.object ?? [:]
        marks[annotation] = .string(meant)
        var object = object
        object["metadata"]?["annotations"] = .object(marks)
        return object
    }
}
