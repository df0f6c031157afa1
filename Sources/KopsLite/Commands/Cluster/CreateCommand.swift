// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Specs
import StateStore

struct CreateCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "create",
        abstract: "Create a cluster, instance group, keypair or secret, or the resources in a file.",
        subcommands: [
            CreateClusterCommand.self, CreateInstanceGroupCommand.self, CreateSecretCommand.self,
            CreateKeypairCommand.self, CreateSSHPublicKeyCommand.self,
        ]
    )

    // ArgumentParser passes a parent's options to its subcommands only if both declare them in groups of the same
    // names.
    @OptionGroup var input: FilenameOption
    @OptionGroup var validation: ValidateOption
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var sharing: SharingOption

    func run(in context: CommandContext) async throws {
        guard !input.filenames.isEmpty else {
            throw CommandFailure(
                "nothing to create",
                remedy: "run kopslite create cluster NAME, or kopslite create -f FILE"
            )
        }
        let repository = try state.repository(in: context)
        let file = try DeclarationFile(input.filenames, validation: validation.mode, read: context.readFile)
        var declarations = try file.declarations(only: nameOption.name)
        try state.createDirectory(in: context)
        for (index, stated) in declarations.enumerated() {
            let ranged = try await DefaultRange.adding(to: stated, in: repository)
            declarations[index] = try await context.dialect.completing(ranged, in: repository, context.world)
        }
        try await file.check(all: declarations, in: repository, context.console)
        for declaration in declarations {
            try await context.beginKeyring(for: declaration, in: repository, isShared: sharing.shareKeyring)
            let world = context.world
            let outcomes = try await repository.writingMany {
                try await declaration.create(in: repository.store, now: world.now, by: world.author)
            }
            for outcome in outcomes {
                context.console.line("\(outcome.isWritten ? "Created" : "Unchanged") \(outcome.reference)")
            }
        }
        context.console.line()
        for declaration in declarations {
            context.console.line(await Self.next(after: declaration, in: repository))
        }
    }
}

extension CommandContext {
    /// Names what a written edit has left to the next one; specs that cannot be read are left to the update.
    func warnOfRemainingSteps(of cluster: String, in repository: ClusterRepository) async {
        let steps = await forHint {
            try await Declaration(clusterName: cluster, objects: []).remainingSteps(in: repository)
        }
        for step in steps ?? [] { console.note("warning: \(step)") }
    }
}

extension CreateCommand {
    static func next(after declaration: Declaration, in repository: ClusterRepository) async -> String {
        if let cloud = declaration.cluster?.spec.cloudProvider, KnownClouds.supported.isPlanned(cloud) {
            return
                "\(declaration.clusterName) cannot be deployed: \(KnownClouds.supported.refusal(of: cloud).message)"
        }
        do {
            _ = try await repository.resolved(declaration.clusterName)
        } catch let error as InvalidCluster {
            // A cluster may be created before its groups.
            return "These resources cannot be deployed yet: \(CommandFailure.lines(of: error)[0])"
        } catch {
            // An update reports everything else, with the remedy.
        }
        // An update alone would leave out the machines that have to be drained or replaced.
        let name = declaration.clusterName
        let reports = await forHint { try await repository.store.list(ClusterLayout(clusterName: name).statuses()) }
        return reports?.isEmpty == false
            ? "To deploy these resources, run: kopslite reconcile cluster \(name) --yes"
            : "To deploy these resources, run: kopslite update cluster \(name) --yes"
    }
}
