// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Operations

extension EditConflict {
    var failure: CommandFailure {
        let reference = object.reference
        var lines = theirs == nil ? ["they deleted it"] : []
        if let base {
            lines += section("they changed:", from: base, to: theirs)
            lines += section("you changed:", from: base, to: object.document)
        } else {
            lines += section("difference between the current version and yours:", from: theirs, to: object.document)
        }
        lines.append(
            theirs == nil
                ? "remove resourceVersion from yours, or pass --force, to create it again"
                : "get the current version, make your change there and replace it; --force overwrites theirs"
        )
        return CommandFailure(
            reasons: ["\(reference) was changed by somebody else in the meantime; your change was not written"],
            details: lines
        )
    }

    private func section(_ title: String, from old: JSONValue?, to new: JSONValue?) -> [String] {
        let difference = UpdatePlan.difference(from: text(old), to: text(new))
        return difference.isEmpty ? [] : [title] + difference.map { "    \($0)" }
    }

    private func text(_ value: JSONValue?) -> String { value.flatMap { try? YamlText.document($0) } ?? "" }
}
