// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// The fields of an object whose meaning is its cloud's to say, as they are written.
///
/// A cloud's ``FieldSupport`` lists those that it has. They are not typed like other fields, because nodeup carries the code of
/// every type in a spec, and reads none of these.
package struct CloudSettings: Sendable, Equatable {
    /// By field name.
    package var values: [String: JSONValue]

    package init(_ values: [String: JSONValue] = [:]) { self.values = values.filter { $0.value != .null } }

    package func text(_ field: String) -> String? { values[field]?.scalarText }

    package func texts(_ field: String) -> [String] { values[field]?.array?.compactMap(\.scalarText) ?? [] }

    package func number(_ field: String) -> Int? { if case .int(let number) = values[field] { number } else { nil } }

    package func flag(_ field: String) -> Bool? { if case .bool(let flag) = values[field] { flag } else { nil } }

    /// A duration of whole seconds, such as `48h0m0s`, in seconds.
    package func seconds(_ field: String) -> Int? { text(field).flatMap(Self.seconds(in:)) }

    /// The fields of a nested object.
    package func part(_ field: String) -> Self? { values[field]?.object.map { Self($0) } }

    /// The fields of each object in a list.
    package func parts(_ field: String) -> [Self] { values[field]?.array?.map { Self($0.object ?? [:]) } ?? [] }

    package static func seconds(in text: String) -> Int? { duration(in: text).flatMap { Int(exactly: $0) } }
    package static func duration(in text: String) -> Double? { GoText.seconds(GoText.withoutDays(text)) }

    mutating func walk(_ fields: inout FieldWalker, names: [String]) {
        for name in names {
            var value = values[name]
            fields.field(name, &value)
            values[name] = value
        }
    }

    /// The values that break the rules of their fields.
    func problems(by rules: [String: SettingRule], at path: SpecPath) -> [SpecProblem] {
        SettingRule.fields(rules).problems(of: .object(values.filter { rules[$0.key] != nil }), at: path)
    }
}

extension ClusterSpec {
    /// Whether machines may pull from their cloud's registry.
    package var allowsCloudRegistry: Bool { cloudSettings.part("iam")?.flag("allowContainerRegistry") == true }

    /// Further arguments for Terraform's provider.
    package var terraformProviderArguments: [String: String] {
        let declared = cloudSettings.part("target")?.part("terraform")?.part("providerExtraConfig")
        return declared?.values.compactMapValues(\.scalarText) ?? [:]
    }
}
