// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import KopsLite
@testable import NodeAPI

/// The fields' sentences and defaults against their kinds and the true defaults; ``FieldReferenceTests`` finds those that lack.
struct FieldDescriptionTests {
    private static func all(below parent: SpecField) -> [SpecField] {
        parent.children.flatMap { child -> [SpecField] in [child] + all(below: child) }
    }

    @Test("each row belongs to an object, and has at most one sentence") func rows() {
        let fields = SpecField.objects.flatMap { Self.all(below: $0) }
        let declared = SpecField.types.flatMap { type, fields in fields.keys.map { "\(type).\($0)" } }
        #expect(Set(declared).subtracting(fields.map(\.key)) == [])
        for field in fields {
            guard let sentence = field.description?.sentence else { continue }
            #expect(
                sentence.first?.isUppercase == true && sentence.hasSuffix(".") && !sentence.contains(". "),
                "\(field.key)"
            )
        }
    }

    @Test("a default that is one value has the field's type") func types() throws {
        for field in SpecField.objects.flatMap({ Self.all(below: $0) }) {
            guard let literal = field.description?.literal else { continue }
            switch field.shape.kind {
            case .bool: #expect(Bool(literal) != nil, "\(field.key)")
            case .int: #expect(Int(literal) != nil, "\(field.key)")
            case .duration: #expect(GoText.seconds(literal) != nil, "\(field.key)")
            case .quantity: #expect(GoText.amount(literal) != nil, "\(field.key)")
            default: #expect(field.shape.kind == .text, "\(field.key)")
            }
        }
    }

    @Test("what completes a plain cluster is the stated default", arguments: KnownClouds.supported.all.map(\.name))
    func completion(cloud name: String) throws {
        let cloud = try #require(KnownClouds.supported.named(name))
        let plain = CloudSurface.cluster(in: cloud)
        let full: JSONValue = try Cluster(document: plain).completed(with: [], by: cloud).document
        var compared = 0
        for field in Self.all(below: try SpecField.named("cluster.spec")) where field.children.isEmpty {
            guard plain.member(at: field.path) == nil, let value = full.member(at: field.path) else { continue }
            #expect(field.description?.standard != "none", "\(field.path) has a default")
            guard let literal = field.description?.literal else { continue }
            #expect(value.scalarText == literal, "\(field.path)")
            compared += 1
        }
        #expect(compared >= 3)
    }

    @Test("the catalogue's defaults are the stated ones") func catalogue() throws {
        var compared = 0
        for entry in Catalogue.standard.entries {
            // An image changes with every release of its add-on.
            for (name, value) in entry.defaults where value != .null && name != "image" {
                let field = try SpecField.named("cluster.spec.\(entry.field).\(name)")
                #expect(field.description?.literal == value.scalarText, "\(field.path)")
                compared += 1
            }
        }
        #expect(compared > 30)
    }
}
