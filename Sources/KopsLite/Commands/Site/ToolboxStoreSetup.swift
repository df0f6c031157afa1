// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Site
import Toolbox

struct ToolboxStoreSetup: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup",
        abstract: "Install and start the server of a state store, on this machine or over ssh on another.",
        discussion: """
            The host needs the packages kopslite and nodeup. With --host, your token is saved for your later commands; \
            without it, the token is printed. On a machine that init has made, it serves that machine's own store.
            """
    )

    @Option(help: "The IPv4 address of another host, at which machines will also reach the store.")
    var host: String?
    @Option(help: "With --host: root, or a user who may run sudo without a password.")
    var sshUser: String?
    @Option(help: "With --host: the port of its ssh server.")
    var sshPort: UInt16?
    @Option(help: "Without --host: this machine's fixed IPv4 address; defaults to that of its default route.")
    var address: String?
    @Option(help: "The TCP port of the store; defaults to \(StoreServer.standardPort).")
    var port: Int?
    @Option(help: "The name of your token, which replaces an earlier one of that name; defaults to USER-HOST.")
    var holder: String?

    func validate() throws {
        if host == nil, sshUser != nil || sshPort != nil {
            throw ValidationError("--ssh-user and --ssh-port require --host")
        }
        if host != nil, address != nil { throw ValidationError("--host and --address exclude each other") }
        if let holder, !DNSName.isLabel(holder) {
            throw ValidationError("--holder must consist of lower-case letters, digits and dashes")
        }
    }

    func run(in context: CommandContext) async throws {
        let words = context.world.author.lowercased().split { !$0.isASCII || !$0.isLetter && !$0.isNumber }
        let holder = holder ?? words.prefix(2).map { $0.prefix(30) }.joined(separator: "-")
        if let host { return try await setUp(on: host, for: holder, context) }
        let own = try await LocalHost(in: context.world)
        if let site = context.ownCluster, site.store == LocalStore.url {
            guard address == nil else {
                throw CommandFailure(
                    "this machine is the control plane of \(site.name), and can serve only its own store",
                    remedy: "leave out --address, or choose a host that is none of the cluster's"
                )
            }
            let repository = try StateOption.parse(["--state", LocalStore.url]).repository(in: context)
            let cluster = try await ClusterResolver(in: repository).resolvedToInspect(site.name)
            let server = try await LocalStoreServer(of: cluster, in: repository, context.world)?
                .serve(port: port, note: context.console.note)
            return context.console.line("Workers that you enroll reach the store at \(server?.url ?? LocalStore.url).")
        }
        let server = try await StoreServer(in: context.world)
            .serveOwnDirectory(at: own.address(chosen: address).address, port: port)
        context.console.output(try await ServedDirectory(StoreServer.directory).regrant(operator: holder, of: server))
        context.console.note(
            "This machine serves a store at \(server.url). Save the token above to a file, and name that in KOPSLITE_CREDENTIALS."
        )
    }

    private func setUp(on host: String, for holder: String, _ context: CommandContext) async throws {
        guard IPv4Address(host) != nil else {
            throw CommandFailure(
                "--host: \"\(host)\" is not an IPv4 address",
                remedy: "use the one at which machines reach that host"
            )
        }
        let login = SSHLogin(address: host, user: sshUser, port: sshPort)
        guard login.isValid else { throw CommandFailure("\"\(sshUser ?? "")\" is not a user name") }
        guard let tokens = OperatorTokens(in: context.world) else {
            throw CommandFailure(
                "there is no directory for your token",
                remedy: "run this command on \(host), without --host"
            )
        }
        var command = ["kopslite", "toolbox", "store", "setup", "--address", host, "--holder", holder]
        if let port { command += ["--port", "\(port)"] }
        let credentials = try await RootShell(login, in: context.world).run(
            command,
            from: "kopslite \(Release.version)"
        )
        let url = credentials.dropFirst().prefix { $0 != "]" }
        guard url.hasPrefix("https://\(host):") else {
            throw CommandFailure(
                "\(host) has printed something else than a token",
                remedy: "make its login shell silent"
            )
        }
        try tokens.add(credentials)
        context.console.line("\(host) serves a store at \(url), and your token is in \(tokens.path)")
        context.console.line(" * move a cluster there: kopslite toolbox move-store NAME --to \(url) --yes")
        context.console.line(" * or use it for a new one: export KOPS_STATE_STORE=\(url)")
    }
}
