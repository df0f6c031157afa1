// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import Specs

struct ReplaceCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Replace cluster and instance group specs with those in files, and show the difference.",
        discussion: """
            What others have changed since the files were last applied is kept; a field that both have changed is \
            refused. The objects of a cluster are checked and written together, or not at all. Instance groups that \
            do not exist are created; objects that are not in the files stay unchanged.
            """
    )

    @OptionGroup var input: FilenameOption
    @OptionGroup var validation: ValidateOption
    @Flag(help: "Write the files exactly as they are, whatever others have changed; also create clusters.")
    var force = false
    @Flag(help: "Use the files' values for fields that others have changed too, and keep their other changes.")
    var forceConflicts = false
    @Flag(help: "Only show the difference.")
    var dryRun = false
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func validate() throws {
        guard !input.filenames.isEmpty else { throw ValidationError("nothing to replace; name a file with -f FILE") }
    }

    func run(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        var file = try DeclarationFile(input.filenames, validation: validation.mode, read: context.readFile)
        for warning in try await file.keepStoredTypes(in: repository) { context.console.note("warning: \(warning)") }
        if force, !dryRun, context.dialect == .kops { try state.createDirectory(in: context) }
        var replacements: [Replacement] = []
        for declaration in try file.declarations(only: nameOption.name) {
            let replacement = try await Replacement(
                applying: context.dialect.completing(declaration, in: repository, context.world),
                by: context.world.author,
                force: force ? .everything : forceConflicts ? .conflicts : .nothing,
                in: repository
            )
            replacements.append(replacement)
        }
        try await file.check(all: replacements.map(\.merged), in: repository, context.console)
        for replacement in replacements {
            if !dryRun {
                if force { try await context.beginKeyring(for: replacement.merged, in: repository) }
                try await replacement.apply()
            }
            replacement.print(to: context.console, isDryRun: dryRun)
            for group in await forHint({ try await replacement.unmentionedGroups() }) ?? [] {
                context.console.note(
                    "warning: instancegroup/\(group) is not in the file, and stays; to delete it: kopslite delete ig"
                        + " \(group) --name \(replacement.merged.clusterName)"
                )
            }
        }
        guard replacements.flatMap(\.outcomes).contains(where: { !$0.kept.isEmpty }) else { return }
        context.console.note("warning: the specs differ from the file; copy those values into it, or pass --force")
    }
}
