// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Rollout
import Update

/// Runs an update and prints its progress as kops does.
struct UpdateReport {
    let plan: UpdatePlan
    let printer: PlanPrinter

    private var console: Console { printer.console }
    private var cluster: ResolvedCluster { plan.request.cluster }
    private var options: UpdateOptions { plan.request.options }

    /// Prints the changes, and what they cost the machines if that is more than a reload.
    private func show() async throws {
        console.line(printer.text(of: plan))
        console.line()
        let rollout = try await plan.cost()
        for line in rollout.warnings { console.note("warning: \(line)") }
        if !rollout.markings.isEmpty { console.line(rollout.markings.joined(separator: "\n") + "\n") }
        if rollout.groups.contains(where: { $0.cost >= .restart }) {
            console.line("What it costs the machines:")
            for step in rollout.steps { console.line("  \(step)") }
            console.line()
        }
        printer.summarize(plan, rollout, of: cluster)
    }

    /// An update that works through a pipe must not fail on a terminal, only because its cost cannot be shown.
    private func showBeforeApplying() async throws {
        do {
            try await show()
        } catch let error where !(error is CancellationError) {
            let reason = CommandFailure.reason(of: error)
            console.note("warning: the cost to the machines is not known: \(reason)")
            printer.summarize(plan, nil, of: cluster)
        }
    }

    private func printAcceptance() {
        guard options.acceptsRollback, !plan.request.isRecovery else { return }
        console.note("The store is accepted as it is: validate no longer warns of what it has lost until now.")
    }

    /// Applies the changes under a lease; without one, it only shows them.
    func run(under lease: ClusterLease?) async throws {
        for line in try await UpdateWarnings(about: plan).all() { console.note("warning: \(line)") }
        // Scripts compare the output of an empty plan as a whole.
        if let location = plan.location { plan.isEmpty ? console.note("\(location)") : console.line("\(location)\n") }
        guard !plan.isEmpty else {
            if lease != nil {
                try await UpdateApplier(of: plan) { console.note($0) }.confirm()
                printAcceptance()
            }
            console.line(plan.text)
            // Even without changes, machines may need an operator to apply the last ones.
            let progress = await FollowProgress(of: cluster, asIn: plan)
            for row in progress.outdated { console.note("warning: \(row.machine) \(progress.explanation(of: row))") }
            return
        }
        guard let lease else {
            for line in plan.acceptedDigests { console.note("warning: \(line)") }
            try await show()
            // A recovery names its own options.
            if !plan.request.isRecovery { console.line("Must specify --yes to apply changes") }
            return
        }
        if console.isTerminal { try await showBeforeApplying() }
        let outcome = try await UpdateApplier(of: plan) { console.line($0) }.apply(under: lease)
        printAcceptance()
        let name = cluster.name
        console.line()
        let progress = try await FollowProgress(of: cluster, head: outcome.generation, in: plan.request.repository)
        for line in progress.outlook { console.line(line) }
        guard !outcome.hasOnlyPublished else {
            console.line("Cluster changes have only been published, because another job holds the lease.")
            return console.note("warning: the cloud is unchanged; afterwards run kopslite update cluster \(name) --yes")
        }
        guard plan.removal.spared.isEmpty else {
            return console.line("Cluster changes have been published, but the cloud was left as it is.")
        }
        if let target = options.cloudTarget {
            return console.line("Cluster changes have been published; now apply the template with \(target.name).")
        }
        let isEnrolled = !cluster.launching.providesMachines
        guard !options.leavesMachines || isEnrolled else {
            console.line("Cluster changes have been published, but no machines were created.")
            console.line()
            console.line("Each machine needs:")
            console.line(
                " * its boot configuration: kopslite toolbox boot-config \(name) --group GROUP --machine MACHINE"
                    + " --address ADDRESS"
            )
            console.line(" * its own key: kopslite toolbox machine-key \(name) --machine MACHINE --address ADDRESS")
            console.line(" * the key of its role: kopslite toolbox reader-key \(name) --role ROLE")
            return
        }
        console.line("Cluster changes have been \(isEnrolled ? "published" : "applied to the cloud").")
        guard !cluster.isParked else { return }
        console.line()
        console.line("Suggestions:")
        for group in cluster.incompleteGroups {
            console.line(" * add a machine: \(cluster.advice.enrolling(into: group))")
        }
        console.line(" * watch the machines: kopslite watch cluster \(name)")
        console.line(" * validate cluster: kopslite validate cluster \(name) --wait 10m")
        console.line(" * get a kubeconfig: kopslite export kubeconfig \(name) --admin")
    }
}
