// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import NodeAPI
import Rollout

/// The options that `rolling-update`, `reconcile` and `upgrade` share.
struct RolloutArguments: ParsableArguments {
    @Option(help: "How long pods may take to leave a node; defaults to 15m.")
    var drainTimeout: DurationArgument?
    @Option(help: "How long a machine may take to become ready; defaults to 15m.")
    var validationTimeout: DurationArgument?
    @Option(help: "How long to wait after each drain; by default, not at all.")
    var postDrainDelay: DurationArgument?
    @Option(help: "How long to wait after each worker is ready, before it is checked again.")
    var nodeInterval: DurationArgument?
    @Option(name: [.long, .customLong("master-interval")], help: "The same for control planes.")
    var controlPlaneInterval: DurationArgument?
    @Option(help: .hidden)
    var validateCount: UInt16 = 1
    @Option(help: .hidden)
    var failOnDrainError = true
    @Option(help: .hidden)
    var failOnValidateError = true
    @Flag(name: [.short, .long], help: "Ask before going on to the next machines.")
    var interactive = false
    @Option(help: "A program to run before each machine is disturbed, with the machine's name as its argument.")
    var preHook: String?
    @Option(help: "A program to run once each such machine is ready again.")
    var postHook: String?

    func validate() throws {
        guard !failOnDrainError || !failOnValidateError else { return }
        throw ValidationError(
            "a rolling update always stops at an error; to update a cluster that is down, use --cloudonly"
        )
    }

    var options: RolloutOptions {
        var options = RolloutOptions()
        options.drainTimeout = drainTimeout?.duration ?? options.drainTimeout
        options.validationTimeout = validationTimeout?.duration ?? options.validationTimeout
        options.postDrainDelay = postDrainDelay?.duration ?? .zero
        // kops leaves ten seconds between its checks.
        let checking: Duration? = validateCount > 1 ? Duration.seconds(10 * (Int(validateCount) - 1)) : nil
        options.intervals[.node] = nodeInterval?.duration ?? checking
        options.intervals[.controlPlane] = controlPlaneInterval?.duration ?? checking
        // Questions and hooks come between one machine's trial and the next drain.
        options.overlapsTrials = !interactive && preHook == nil && postHook == nil
        return options
    }

    func observer(of cluster: String, in context: CommandContext) -> RolloutConsole {
        RolloutConsole(cluster: cluster, context: context, asks: interactive, hooks: (preHook, postHook))
    }
}
