// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Specs

/// `set` or `unset`, which differ only in what their arguments mean.
protocol FieldCommand: ParsableCommand {
    /// How an argument looks.
    static var form: String { get }
    static func edit(_ argument: String) throws -> FieldEdit
}

struct SetCommand: FieldCommand {
    static let configuration = CommandConfiguration(
        commandName: "set",
        abstract: "Set fields in the spec of a cluster or an instance group.",
        subcommands: [ClusterFields<SetCommand>.self, GroupFields<SetCommand>.self]
    )
    static let form = "PATH=VALUE, such as spec.kubelet.maxPods=50"

    static func edit(_ argument: String) throws -> FieldEdit { try FieldEdit(setting: argument) }
}

struct UnsetCommand: FieldCommand {
    static let configuration = CommandConfiguration(
        commandName: "unset",
        abstract: "Remove fields from the spec of a cluster or an instance group.",
        subcommands: [ClusterFields<UnsetCommand>.self, GroupFields<UnsetCommand>.self]
    )
    static let form = "PATH, such as spec.kubelet.maxPods"

    static func edit(_ argument: String) throws -> FieldEdit { try FieldEdit(unsetting: argument) }
}

struct ClusterFields<Verb: FieldCommand>: ContextCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(commandName: "cluster", abstract: "Change fields of a cluster.")
    }

    @Argument(help: ArgumentHelp("Optionally the cluster's name, then each field as \(Verb.form)."))
    var fields: [String]
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func run(in context: CommandContext) async throws {
        let isNamed = fields.count > 1 && !fields[0].contains(/^(cluster\.)?(spec|metadata)\.|=/)
        let cluster = try nameOption.resolve(isNamed ? fields[0] : nil, in: context)
        try await SpecChange(in: cluster, state, context).run(fields.dropFirst(isNamed ? 1 : 0).map(Verb.edit))
    }
}

struct GroupFields<Verb: FieldCommand>: ContextCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "instancegroup",
            abstract: "Change fields of an instance group.",
            aliases: ["ig", "instancegroups"]
        )
    }

    @Argument(help: "The name of the instance group.")
    var group: String
    @Argument(help: ArgumentHelp("Each field as \(Verb.form)."))
    var fields: [String]
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func run(in context: CommandContext) async throws {
        let cluster = try nameOption.resolve(nil, in: context)
        try await SpecChange(of: group, in: cluster, state, context).run(fields.map(Verb.edit))
    }
}
