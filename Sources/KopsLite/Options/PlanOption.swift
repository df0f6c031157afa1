// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Update

/// Applies a plan by the digest that its dry run has printed.
struct PlanOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "With --yes: change nothing unless the plan has this digest, as printed without --yes.",
            valueName: "digest"
        )
    )
    var expectPlan: String?
    @OptionGroup var detail: DetailOption

    func check(isConfirmed: Bool) throws {
        guard let expectPlan else { return }
        guard isConfirmed else { throw ValidationError("--expect-plan requires --yes") }
        guard expectPlan.isSHA256 else {
            throw ValidationError("--expect-plan needs the 64 hex digits at the end of a dry run's output")
        }
    }

    /// Repeats the dry run's own command line, so that no option is lost that the plan or its application depends on.
    static func advice(for plan: UpdatePlan, arguments: [String]) -> String {
        advice(for: plan.digest, arguments: arguments)
    }

    static func advice(for digest: String, arguments: [String]) -> String {
        // What follows `--` is no option.
        let end = arguments.firstIndex(of: "--") ?? arguments.endIndex
        var approving: [String] = arguments[..<end].filter { $0 != "--yes=false" }
        approving += ["--yes", "--expect-plan", digest]
        approving += arguments[end...]
        return "To apply exactly this plan: \(CommandContext.commandLine(approving))"
    }
}
