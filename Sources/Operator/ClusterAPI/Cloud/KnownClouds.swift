// SPDX-License-Identifier: Apache-2.0
import Core

/// The rules of the clouds that a program supports.
package struct KnownClouds: Sendable {
    /// The cloud of a new cluster for which nothing else is chosen.
    package let standard: any CloudRules
    package let all: [any CloudRules]
    /// The add-ons that clusters in them can have.
    let addons: any AddonRules
    let tasks: any TaskRules

    package init(_ standard: any CloudRules, _ others: [any CloudRules], addons: any AddonRules, tasks: any TaskRules) {
        (self.standard, self.addons) = (standard, addons)
        self.tasks = tasks
        all = [standard] + others
    }

    /// The supported cloud with a name; `nil` if there is none.
    package func named(_ name: String) -> (any CloudRules)? { all.first { $0.name == name } }

    /// Whether clusters in a cloud can be declared although they cannot be created yet.
    package func isPlanned(_ name: String) -> Bool { named(name) == nil && Schema.cloudNames.contains(name) }

    /// Why a cloud is not supported, with the remedy.
    package func refusal(of name: String) -> (message: String, remedy: String) {
        let names = all.map(\.name)
        let supported = "supported: \(names.joined(separator: ", "))"
        if Schema.cloudNames.contains(name) { return ("the cloud \(name) is not supported by this version", supported) }
        return (
            "\"\(name)\" is not a cloud",
            Spelling.nearest(to: name, in: names).map { "did you mean \($0)?" } ?? supported
        )
    }

    /// The cloud that has a region of this name; `nil` if there is none.
    package func withRegion(_ region: String) -> (any CloudRules)? {
        all.first { cloud in ["a", "-a"].contains { cloud.region(ofZone: region + $0) == region } }
    }

    package func all(with feature: FieldSupport.Feature) -> [any CloudRules] { all.filter { $0.has(feature) } }

    /// Their titles, for a sentence.
    package func titles(with feature: FieldSupport.Feature) -> String {
        let titles = all(with: feature).map(\.title)
        guard titles.count > 1, let last = titles.last else { return titles.first ?? "other clouds" }
        return "\(titles.dropLast().joined(separator: ", ")) and \(last)"
    }
}
