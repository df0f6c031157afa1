// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState

/// `delete -f`; options of `delete` itself would be taken away from its other subcommands.
struct DeleteFileCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "file",
        abstract: "Delete the clusters and instance groups in files; without --yes, only show what would be deleted."
    )

    @OptionGroup var input: FilenameOption
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Delete them.")
    var yes = false
    @OptionGroup var deletion: CloudOnlyOption

    func validate() throws {
        guard !input.filenames.isEmpty else {
            throw ValidationError("nothing to delete; name a command, or a file with -f FILE")
        }
    }

    func run(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let file = try DeclarationFile(
            input.filenames,
            validation: context.dialect == .kops ? .ignore : .strict,
            read: context.readFile
        )
        var commands: [any ContextCommand] = []
        for declaration in try file.declarations(only: nameOption.name) {
            commands.append(try await command(for: declaration, isFirst: commands.isEmpty, in: repository))
        }
        for command in commands { try await command.run(in: context) }
    }

    /// Refuses objects that do not exist, before any others are deleted.
    private func command(
        for declaration: Declaration,
        isFirst: Bool,
        in repository: ClusterRepository
    ) async throws
        -> any ContextCommand
    {
        let name = declaration.clusterName
        let options: [String?] = [
            "--name=\(name)", state.state.map { "--state=\($0)" }, state.keyring.map { "--keyring=\($0)" },
            state.config.map { "--config=\($0)" }, yes ? "--yes" : nil,
        ]
        _ = try await repository.existing(name)
        if declaration.cluster != nil { return try DeleteClusterCommand.parse(options.compactMap(\.self)) }
        guard declaration.groups.count == declaration.others.count else {
            throw CommandFailure(
                "only clusters and instance groups can be deleted",
                remedy: "remove the SSHCredential, and run kopslite delete sshpublickey \(name) --yes"
            )
        }
        let groups = declaration.groups.map(\.metadata.name)
        // The first command checks by itself, and knows the groups whose deletion was interrupted.
        let existing = try await repository.groups(of: name)
        for group in groups where !isFirst { _ = try existing.named(group, in: name) }
        let override = deletion.cloudonly ? ["--cloudonly"] : []
        return try DeleteInstanceGroupCommand.parse(groups + options.compactMap(\.self) + override)
    }
}
