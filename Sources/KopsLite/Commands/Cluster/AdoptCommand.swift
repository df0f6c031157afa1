// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import KopsTakeover
import Update

struct AdoptCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adopt",
        abstract: "Take over a running cluster from kops.",
        subcommands: [AdoptClusterCommand.self]
    )
}

struct AdoptClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Take over a running cluster from kops; without --yes, only check it and show the plan.",
        discussion: """
            With --yes, kops' control planes are replaced from a fresh snapshot of etcd, while the workers run on. The same \
            command goes on after an interruption. Afterwards, --commit keeps the cluster and --abandon gives it back. \
            \(TakeoverPlan.caution)
            """
    )

    @OptionGroup var target: ClusterArguments
    @Option(
        help: ArgumentHelp(
            "kops' state store, such as s3://bucket; --state has to be another prefix.",
            valueName: "url"
        )
    )
    var from: String?
    @Flag(name: [.short, .long], help: "Make the changes; without it, nothing is changed.")
    var yes = false
    @Flag(help: "Hand over the add-ons and delete kops' controllers; there is no way back.")
    var commit = false
    @Flag(help: "Give the cluster back to kops.")
    var abandon = false
    @OptionGroup var approval: PlanOption
    @OptionGroup var fields: FieldOptions
    @Option(
        help: ArgumentHelp(
            "A directory with etcd, etcdctl and etcdutl, which are downloaded otherwise.",
            valueName: "directory"
        )
    )
    var etcdBinaries: String?

    func validate() throws {
        try approval.check(isConfirmed: yes)
        if commit, abandon { throw ValidationError("--commit and --abandon exclude each other") }
        if abandon, approval.expectPlan != nil { throw ValidationError("--abandon has no plan for --expect-plan") }
    }

    func run(in context: CommandContext) async throws {
        let (name, console) = (try target.name(in: context), context.console)
        var options = TakeoverOptions()
        options.source = from.map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
        (options.edits, options.etcdBinaries, options.expectedPlan) = (
            try fields.edits(), etcdBinaries, approval.expectPlan
        )
        let takeover = try await ClusterTakeover(
            of: name,
            options: options,
            in: target.repository(in: context),
            context.world
        )
        if abandon { return try await abandon(takeover, of: name, console) }
        if commit { return try await commit(takeover, of: name, context) }
        if let standing = takeover.standing, !yes { return standing.forEach(console.line) }
        let plan = takeover.standing == nil ? try await takeover.plan() : nil
        for warning in plan?.warnings ?? [] { console.note("warning: \(warning)") }
        if let plan, !yes {
            console.line((context.plans.abridges ? plan.abridged : plan).text + "\n\nMust specify --yes to switch")
            return console.line(PlanOption.advice(for: plan.digest, arguments: context.arguments))
        }
        if plan != nil { console.note("warning: \(TakeoverPlan.caution)") }
        for line in try await takeover.runSwitch(plan, progress: { console.line($0) }) { console.line(line) }
    }

    private func abandon(_ takeover: ClusterTakeover, of name: String, _ console: Console) async throws {
        console.line(try await takeover.lossOfAbandoning())
        guard yes else { return console.line("Must specify --yes to give the cluster back to kops") }
        let advice = try await takeover.abandon { console.line($0) }
        for line in ["kops has \(name) back."] + advice { console.line(line) }
    }

    private func commit(_ takeover: ClusterTakeover, of name: String, _ context: CommandContext) async throws {
        let console = context.console
        if yes, let left = try await takeover.commit(progress: { console.line($0) }) {
            console.line("\n\(name) is committed. This is left of kops:")
            for line in left { console.line(" * \(line)") }
            console.line("\nNext:")
            console.line(" * wait for the add-ons: kopslite validate cluster \(name) --wait 10m")
            console.line(" * replace kops' workers: kopslite rolling-update cluster \(name) --yes")
            console.line(" * remove what they have needed: kopslite update cluster \(name) --yes")
        } else if !yes, let (plan, others) = try await takeover.commitPlan() {
            for paragraph in [context.plans.text(of: plan)] + others { console.line(paragraph + "\n") }
            if console.isTerminal { console.line(PlanSummary.objects(in: plan) + "\n") }
            console.line("Must specify --yes to commit, after which there is no way back")
            console.line(PlanOption.advice(for: plan, arguments: context.arguments))
        } else {
            takeover.standing?.forEach(console.line)
        }
    }
}
