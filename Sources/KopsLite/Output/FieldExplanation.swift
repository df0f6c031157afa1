// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

/// What `explain` prints about a field.
struct FieldExplanation {
    let field: SpecField
    let status: FieldStatus

    var lines: [String] {
        var lines = [Self.row("Kind", field.object)]
        guard !field.steps.isEmpty else {
            let others = SpecField.objects.map(\.name).filter { $0 != field.object }
            return lines + children + ["", "The other kinds are \(others.joined(separator: " and "))."]
        }
        lines.append(Self.row("Field", field.path))
        lines.append(Self.row("Type", field.typeName))
        switch status {
        case .ignored(let warning):
            lines.append("")
            lines.append("It is accepted with a warning: it \(warning.message).")
        case .refused(let problem):
            lines.append("")
            lines.append("It is refused: \(problem.description.replacing("[0]", with: "[]")).")
        case .supported(let clouds, let values):
            lines += facts(clouds: clouds, values: values)
            if let description = field.description { lines += ["", description.sentence] }
            lines += children
        }
        return lines
    }

    private func facts(clouds: [String], values: String?) -> [String] {
        var lines: [String] = []
        if let description = field.description {
            lines.append(Self.row("Default", description.literal ?? description.standard))
        }
        if let values { lines.append(Self.row("Must be", values)) }
        lines.append(Self.row("Clouds", clouds.joined(separator: ", ")))
        guard let setting = field.setting else { return lines }
        if let flag = setting.flag { lines.append(Self.row("Flag", "--\(flag)")) }
        if let key = setting.key { lines.append(Self.row("Key", key)) }
        let minors = setting.minors
        if minors.lowerBound > 0 { lines.append(Self.row("From", "Kubernetes 1.\(minors.lowerBound)")) }
        if minors.upperBound < Int.max { lines.append(Self.row("Until", "Kubernetes 1.\(minors.upperBound)")) }
        return lines
    }

    private var children: [String] {
        var lines: [String] = []
        var others: [String] = []
        for child in field.children {
            guard let description = child.description else {
                others.append(child.name)
                continue
            }
            if lines.isEmpty { lines = ["", "Fields:"] }
            lines.append("  \(child.name) <\(child.typeName)>")
            lines.append("      \(description.sentence)")
        }
        if !others.isEmpty { lines += ["", "Refused or without effect: \(others.joined(separator: ", "))"] }
        return lines
    }

    private static func row(_ title: String, _ text: String) -> String {
        title + ":" + String(repeating: " ", count: max(1, 8 - title.count)) + text
    }
}
