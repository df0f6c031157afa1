// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Operations

/// The options that `rolling-update` and `reconcile` share.
struct RolloutArguments: ParsableArguments {
    @Option(help: "How long pods may take to leave a node; defaults to 15m.")
    var drainTimeout: DurationArgument?
    @Option(help: "How long a machine may take to become ready; defaults to 15m.")
    var validationTimeout: DurationArgument?
    @Flag(name: [.short, .long], help: "Ask before going on to the next machines.")
    var interactive = false
    @Option(help: "A program to run before each machine is disturbed, with the machine's name as its argument.")
    var preHook: String?
    @Option(help: "A program to run once each such machine is ready again.")
    var postHook: String?

    var options: RolloutOptions {
        var options = RolloutOptions()
        options.drainTimeout = drainTimeout?.duration ?? options.drainTimeout
        options.validationTimeout = validationTimeout?.duration ?? options.validationTimeout
        return options
    }

    func observer(of cluster: String, in context: CommandContext) -> RolloutConsole {
        RolloutConsole(cluster: cluster, context: context, asks: interactive, hooks: (preHook, postHook))
    }
}
