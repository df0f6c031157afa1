// SPDX-License-Identifier: Apache-2.0
import Core

/// The settings of a component, with what each of them does, from the rows of its type in ``Schema``.
///
/// - Source: kops `pkg/apis/kops/componentconfig.go`, and the help of the programs from 1.20 to 1.34.
package struct FlagTable: Sendable {
    /// The kind of value a flag takes.
    package enum Kind: Sendable {
        case bool
        case int
        case text
        case list
        case map
        /// A list whose elements are passed as separate flags.
        case flags
        /// A value with a structure of its own.
        case document
    }

    package struct Entry: Sendable {
        /// The flag's name without dashes, such as `max-pods`.
        package let flag: String
        package let kind: Kind
    }

    /// The component's field in a cluster's spec, which is also its type in ``Schema``.
    package let section: String
    package let settings: [ComponentSetting]
    private let byField: [String: ComponentSetting]

    private init(_ section: String) {
        self.section = section
        settings = Self.settings(of: section)
        byField = settings.reduce(into: [:]) { all, setting in
            if let field = setting.field { all[field] = setting }
        }
    }

    /// The fields of an object, such as `leaderElection`, follow it with its name before theirs.
    private static func settings(of type: String, prefix: String = "") -> [ComponentSetting] {
        (Schema.kops.rows[type] ?? []).flatMap { name, field -> [ComponentSetting] in
            var setting = field.setting ?? ComponentSetting(kind: field.kind)
            if name != "-" { setting.field = prefix + name }
            return field.kind == .object ? [setting] + settings(of: field.type, prefix: "\(name).") : [setting]
        }
    }

    static let kubelet = FlagTable("kubelet")
    static let proxy = FlagTable("kubeProxy")
    static let apiServer = FlagTable("kubeAPIServer")
    static let controllerManager = FlagTable("kubeControllerManager")
    static let scheduler = FlagTable("kubeScheduler")

    package static func of(_ component: Component) -> Self {
        switch component {
        case .kubelet: kubelet
        case .proxy: proxy
        case .apiServer: apiServer
        case .controllerManager: controllerManager
        case .scheduler: scheduler
        }
    }

    package func setting(ofField field: String) -> ComponentSetting? { byField[field] }
    package func setting(ofFlag flag: String) -> ComponentSetting? { settings.first { $0.flag == flag } }

    /// The flags by field name.
    package var entries: [String: Entry] {
        byField.compactMapValues { setting in
            setting.takesEffect ? setting.flag.map { Entry(flag: $0, kind: setting.kind) } : nil
        }
    }

    /// The values by flag name without dashes; each line of a value is passed as a separate flag.
    package func arguments(_ fields: [String: FlagValue]) -> [String: String] {
        ComponentOptions(fields, of: self).flags
    }

    static func read(
        _ value: JSONValue,
        of component: Component,
        at path: SpecPath,
        into problems: inout [SpecProblem]
    ) -> [String: FlagValue] {
        guard case .object(let members) = value else {
            problems.append(SpecProblem(path, mustBe: "a map", found: value.shape))
            return [:]
        }
        let table = of(component)
        var result: [String: FlagValue] = [:]
        for (name, member) in members.sorted(by: { $0.key < $1.key }) where member != .null {
            result[name] = table.read(name, member, at: path.key(name), into: &problems)
        }
        return result
    }

    private func read(
        _ name: String,
        _ value: JSONValue,
        at path: SpecPath,
        into problems: inout [SpecProblem]
    ) -> FlagValue? {
        switch byField[name]?.kind {
        case .bool?: return Bool.decoded(from: value, at: path, into: &problems).map(FlagValue.bool)
        case .int?: return Int.decoded(from: value, at: path, into: &problems).map(FlagValue.int)
        case .text?: return String.decoded(from: value, at: path, into: &problems).map(FlagValue.text)
        case .list?, .flags?: return [String].decoded(from: value, at: path, into: &problems).map(FlagValue.list)
        case .map?: return [String: String].decoded(from: value, at: path, into: &problems).map(FlagValue.map)
        case .document?: return .document(value)
        case nil:
            problems.append(SpecProblem.unknown(name, among: byField.keys.sorted(), at: path))
            return nil
        }
    }
}
