// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState

/// Makes the output of `get` independent of how many objects there are.
struct ListOption: ParsableArguments {
    @Flag(help: "With -o json or -o yaml: print one list, also for one object or none.")
    var list = false

    func printer(for format: OutputFormat, in context: CommandContext) throws -> ObjectPrinter {
        if list, format == .table {
            throw CommandFailure("--list requires an output format", remedy: "pass -o json or -o yaml")
        }
        return ObjectPrinter(in: context, isList: list)
    }
}
