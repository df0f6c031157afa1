// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Foundation
import Site
import StateStore
import Toolbox

struct ToolboxStore: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "store",
        abstract: "Serve a directory of this machine as an https:// state store, behind a web server.",
        subcommands: [ToolboxStoreSetup.self, Refresh.self, Serve.self, Grant.self, Revoke.self]
    )

    struct DirectoryOption: ParsableArguments {
        @Option(help: "The directory that holds the store's objects and tokens.")
        var directory: String
    }

    struct Refresh: ContextCommand {
        static let configuration = CommandConfiguration(
            abstract: "Give the server that kopslite has set up on this machine the configuration of this release.",
            discussion: """
                It keeps its address, its certificate and its tokens. An upgrade of the Debian package does this, and \
                so does update on a machine that init has made.
                """
        )

        func run(in context: CommandContext) async throws {
            guard try await RootShell(in: context.world).run(["id", "-u"]) == "0" else {
                throw CommandFailure("only root can configure the store's server", remedy: "run the command with sudo")
            }
            context.console.line(try await Self.apply(in: context) ?? "No changes need to be applied")
        }

        /// Does the same on a machine that `init` has made, and only warns if that fails.
        static func applyToOwnMachine(in context: CommandContext) async throws {
            guard context.ownCluster != nil else { return }
            do {
                if let line = try await apply(in: context) { context.console.note(line) }
            } catch let error where !(error is CancellationError) {
                context.console.note(
                    "warning: the store's server is not up to date: \(CommandFailure.reason(of: error));"
                        + " run kopslite toolbox store refresh"
                )
            }
        }

        private static func apply(in context: CommandContext) async throws -> String? {
            try await StoreServer(in: context.world).refresh().map {
                "The store's server at \($0.url) has been restarted with the configuration of this release."
            }
        }
    }

    struct Serve: ContextCommand {
        static let configuration = CommandConfiguration(abstract: "Answer one request, as a web server's CGI program.")

        @OptionGroup var place: DirectoryOption

        func run(in context: CommandContext) async throws {
            let variables = context.world.environment
            guard variables["REQUEST_METHOD"] != nil else {
                throw CommandFailure("there is no request", remedy: "let a web server run this as a CGI program")
            }
            // Even the body of a request that will be refused: fcgiwrap drops the reply otherwise.
            let length = min(variables["CONTENT_LENGTH"].flatMap { Int($0) } ?? 0, StoredObject.sizeLimit + 1)
            let body = length > 0 ? try FileHandle.standardInput.read(upToCount: length) ?? Data() : Data()
            let directory = try ServedDirectory(place.directory)
            let reply = await StoreGateway(directory, variables: variables, body: [UInt8](body)).reply()
            if let fault = reply.fault { context.console.note(fault) }
            try FileHandle.standardOutput.write(contentsOf: Data(reply.bytes))
        }
    }

    struct Grant: ContextCommand {
        static let configuration = CommandConfiguration(
            abstract: "Issue a token, and print the credentials file that contains it."
        )

        @Argument(help: "An operator's name, or that of a machine's node.")
        var name: String
        @Option(help: "The machine's cluster.")
        var cluster: String?
        @OptionGroup var place: DirectoryOption
        @Option(help: "operator, who may do anything; or control-plane, node or join, with --cluster.") var role: String
        @Flag(help: "Let all machines of the role share the token.") var shared = false
        @Option(help: "The store's URL; the token is only sent there.")
        var url: String
        @Option(help: "A file with the certificate of the server or its CA, to trust instead of the system's CAs.")
        var certificate: String?

        func run(in context: CommandContext) async throws {
            let credentials = try await ServedDirectory(place.directory)
                .grant(holder(), url: url, authorities: certificate.map(context.readFile))
            context.console.output(credentials)
        }

        private func holder() throws -> TokenHolder {
            if role == "operator", cluster == nil { return TokenHolder(name) }
            let onlyJoins = role == StoreAccess.joinRole
            guard let role = onlyJoins ? .node : InstanceRole(rawValue: role), let cluster else {
                throw CommandFailure(
                    "--role \(role) cannot be granted \(cluster == nil ? "without" : "with") --cluster",
                    remedy: "use operator without it, or control-plane or node with it"
                )
            }
            var machine = TokenHolder.Machine(cluster: cluster, role: role)
            (machine.isShared, machine.onlyJoins) = (shared ? true : nil, onlyJoins ? true : nil)
            return TokenHolder(name, machine: machine)
        }
    }

    struct Revoke: ContextCommand {
        static let configuration = CommandConfiguration(abstract: "Revoke a token.")

        @Argument(help: "An operator's name, or that of a machine's node.")
        var holder: String?
        @Option(help: "The machine's cluster.")
        var cluster: String?
        @Flag(help: "Revoke the tokens of all machines of the cluster.")
        var all = false
        @OptionGroup var place: DirectoryOption

        func validate() throws {
            guard all ? holder == nil && cluster != nil : holder != nil else {
                throw ValidationError("pass either a name, or --all with --cluster")
            }
        }

        func run(in context: CommandContext) async throws {
            let directory = try ServedDirectory(place.directory)
            let holders = if let holder { [holder] } else { try await directory.machines(of: cluster ?? "") }
            if holders.isEmpty { context.console.line("No machine of the cluster has a token") }
            for holder in holders {
                try await directory.revoke(holder, cluster: cluster)
                context.console.line("Revoked the token of \(holder)")
            }
        }
    }
}
