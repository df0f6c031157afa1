// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState

/// Whether a deletion that has failed is tried again.
struct RetryOptions: ParsableArguments {
    @Option(help: "For how long to try again after a failure; defaults to 10m if --count or --interval is given.")
    var wait: DurationArgument?
    @Option(help: "After how many failures to give up; 0 sets no limit.")
    var count: UInt16?
    @Option(help: "The time between two attempts; defaults to 10s.")
    var interval: DurationArgument?

    func run(in context: CommandContext, _ attempt: () async throws -> Void) async throws {
        let limit = wait?.duration ?? .seconds(count == nil && interval == nil ? 0 : 600)
        let elapsed = context.world.stopwatch()
        for failures in 1... {
            do {
                return try await attempt()
            } catch let error where elapsed() < limit && failures != count.map(Int.init) {
                context.console.note("trying again: \(CommandFailure.reason(of: error))")
                try await context.world.clock.sleep(for: max(interval?.duration ?? .seconds(10), .seconds(1)))
            }
        }
    }
}
