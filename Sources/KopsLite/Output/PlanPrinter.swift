// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Rollout
import Update

/// A command that shows a plan.
protocol PlanningCommand: ContextCommand {
    var detail: DetailOption { get }
}

struct DetailOption: ParsableArguments {
    @Flag(help: "Show every detail of the plan on a terminal too, as a pipe always gets it.")
    var full = false
}

extension UpdateClusterCommand: PlanningCommand {
    var detail: DetailOption { approval.detail }
}

extension ReconcileClusterCommand: PlanningCommand {
    var detail: DetailOption { approval.detail }
}

extension AdoptClusterCommand: PlanningCommand {
    var detail: DetailOption { approval.detail }
}

/// Prints plans: for people on a terminal, and otherwise as scripts expect them.
struct PlanPrinter {
    let console: Console
    /// The command's `--full`; `nil` if it has no such option.
    let isFull: Bool?

    var abridges: Bool { console.isTerminal && isFull != true }

    func text(of plan: UpdatePlan) -> String { abridges ? plan.abridgedText : plan.text }

    /// On a terminal, prints the paragraph with which a plan ends; without a rolling update it counts only objects.
    func summarize(_ plan: UpdatePlan, _ rollout: RolloutPlan?, of cluster: ResolvedCluster) {
        guard console.isTerminal else { return }
        let isShortened = isFull == false && plan.abridgedText != plan.text
        console.line(PlanSummary.objects(in: plan) + (isShortened ? " --full shows every detail." : ""))
        if let software = PlanSummary.software(in: plan, of: cluster) { console.line(software) }
        if let rollout { console.line(PlanSummary(of: plan, rollout, for: cluster).machines) }
        console.line()
    }
}
