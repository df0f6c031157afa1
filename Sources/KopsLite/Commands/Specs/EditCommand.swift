// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Specs

struct EditCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "edit",
        abstract: "Edit the spec of a cluster or an instance group in $EDITOR.",
        subcommands: [EditClusterCommand.self, EditInstanceGroupCommand.self]
    )
}

struct FieldOptions: ParsableArguments {
    @Option(name: .customLong("set"), help: ArgumentHelp("Set a field; may be repeated.", valueName: "path=value"))
    var assignments: [String] = []
    @Option(name: .customLong("unset"), help: ArgumentHelp("Remove a field; may be repeated.", valueName: "path"))
    var removals: [String] = []

    /// Removals come first, so that both together replace a list.
    func edits() throws -> [FieldEdit] {
        // kops takes several in one value; a comma before anything but a path belongs to the value.
        func each(_ values: [String]) -> [String] {
            values.flatMap {
                $0.split(separator: /,(?=(?:cluster\.)?spec\.)/, omittingEmptySubsequences: false).map(String.init)
            }
        }
        return try each(removals).map(FieldEdit.init(unsetting:)) + each(assignments).map(FieldEdit.init(setting:))
    }
}

struct EditClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Edit a cluster's spec; with --set or --unset, without an editor."
    )

    @OptionGroup var target: ClusterArguments
    @OptionGroup var fields: FieldOptions

    func run(in context: CommandContext) async throws {
        try await SpecChange(in: target.name(in: context), target.state, context).run(fields.edits())
    }
}

struct EditInstanceGroupCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "instancegroup",
        abstract: "Edit an instance group's spec; with --set or --unset, without an editor.",
        aliases: ["ig", "instancegroups"]
    )

    @Argument(help: "The name of the instance group.")
    var group: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var fields: FieldOptions

    func run(in context: CommandContext) async throws {
        try await SpecChange(of: group, in: nameOption.resolve(nil, in: context), state, context).run(fields.edits())
    }
}
