// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Discovery
import FoundationEssentials
import HTTP
import Logging
import NodeAPI
import NodeOS
import StateStore
import SystemPackage

/// `discovery run` follows the servers' records, and publishes one if this machine is a server.
struct DiscoveryRunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Follow the servers' addresses, and with --key publish this machine's until stopped.",
        discussion: "The addresses are kept in DIRECTORY/endpoints.json. A server withdraws its own when it is stopped."
    )

    @Option(help: "The state store's URL.") var state: String
    @Option(help: "The DNS name under which the store keeps the records, like a cluster's.") var name: String
    @Option(help: "This machine's name.") var machine: String
    @Option(help: "This machine's IPv4 address.") var address: String
    @Option(help: "The servers' TCP port.") var port: UInt16 = 443
    @Option(help: "An existing directory for this machine's state.") var directory: String
    @Option(help: "On a server: the file of `protokube discovery key`.") var key: String?
    @Option(help: "On any other machine: the public half of that key.") var trust: String?
    @Option(help: "A file with a secret that all machines share; with it, a Serf agent is run.") var gossipKey: String?
    @Option(help: "On a server: keep api.NAME in this zone.") var dnsZone: String?
    @Option(help: "The zone's name server, as HOST or HOST:PORT.") var dnsServer: String?
    @Option(help: "The file with that server's TSIG key.") var tsigKey: String?
    @Option(
        help:
            "The CA of the servers' certificates for api.NAME; with it, \(FilterRoute.localAddress) leads to one whose /readyz answers."
    )
    var caFile: String?

    func validate() throws {
        let dns = [dnsZone, dnsServer, tsigKey].compactMap(\.self)
        let rules: [(isMet: Bool, message: String)] = [
            (
                DNSName.isSubdomain(name) && DNSName.isSubdomain(machine),
                "--name and --machine must be DNS names in lower case"
            ),
            (IPv4Address(address) != nil && port > 0, "--address must be an IPv4 address, and --port above 0"),
            ((key == nil) != (trust == nil), "pass --key on a server, or --trust on any other machine"),
            (
                trust.map { Data(base64Encoded: $0)?.count == 32 } ?? true,
                "--trust must be what protokube discovery key prints"
            ),
            (
                dns.isEmpty || dns.count == 3 && key != nil,
                "--dns-zone, --dns-server and --tsig-key need each other, and --key"
            ),
            (
                dnsZone.map(DNSName.isSubdomain) ?? true,
                "--dns-zone must be a DNS name in lower case, without the last dot"
            ),
        ]
        if let broken = rules.first(where: { !$0.isMet }) { throw ValidationError(broken.message) }
    }

    func run() async throws {
        let log = Logger(label: "protokube", factory: { _ in ConsoleLog() })
        try await Signals.until(log) { [self] in
            do { try await run(on: LiveNode(), log) } catch let error as StoreError {
                throw Failure(
                    .permanent,
                    code: error.code,
                    "the state store \(state) cannot be used",
                    hint: error.hint,
                    cause: error
                )
            }
            return .converged
        }
    }

    private func run(on node: LiveNode, _ log: Logger) async throws {
        func read(_ file: String?) async throws -> [UInt8]? {
            if let file { try await node.read(FilePath(absolute: file)) } else { nil }
        }
        let (folder, runner) = (FilePath(absolute: directory), SubprocessRunner())
        let signer: ReaderKey? = if let key { try await ReaderKey(in: FilePath(absolute: key), on: node) } else { nil }
        let endpoints = try APIEndpoints(store: StoreConnection.shared(state), layout: ClusterLayout(clusterName: name))
        var setup = EndpointFollower.Setup(keys: [try signer?.endpointKey ?? Data(base64Encoded: trust ?? "") ?? Data()]
        )
        let (file, secret) = (folder.appending("endpoints.json"), try await read(gossipKey))
        (setup.address, setup.store) = (address, { try await endpoints.records() })
        (setup.log, setup.changed) = ({ log.info("\($0)") }, { try await $0.save(to: file, on: node) })
        setup.gossip = secret.map { Gossip(secret: $0, directory: folder, node: node, runner: runner) }
        if let authorities = try await read(caFile).map({
            TLSIdentity(authorities: String(decoding: $0, as: UTF8.self))
        }) {
            setup.route = FilterRoute(to: "api.\(name)", port: Int(port), shared: nil, runner: runner) { authorities }
        }
        var mirrors: [any Carrier] = []
        if let dnsZone, let dnsServer, let tsig = try await read(tsigKey) {
            let owner = "kopslite-\(Array(setup.keys?.first ?? Data()).sha256.prefix(12))"
            let records = OwnedRecords(
                in: NameServerZone(dnsZone, on: dnsServer, key: tsig, runner: runner),
                of: name,
                owner: owner
            )
            try await records.check(["api.\(name)"])
            mirrors = [DNSCarrier(records, host: "api.\(name)")]
        }
        let publisher = signer.map {
            EndpointPublisher(
                of: machine,
                at: address,
                key: $0,
                store: StoreCarrier(endpoints, keys: setup.keys),
                gossip: setup.gossip,
                mirrors: mirrors
            )
        }
        let known = try await KnownEndpoints(in: file, on: node)
        try await known.save(to: file, on: node)
        let follower = EndpointFollower(setup, knowing: known)
        try await follower.start()
        // In a task of its own, so that it still runs while the record is withdrawn.
        let agent = Task { if let secret { try await runAgent(secret, in: folder, on: node) } }
        var failure: (any Error)?
        do {
            try await withThrowingDiscardingTaskGroup { group in
                group.addTask { try await follower.run(on: ContinuousClock()) }
                if let publisher { group.addTask { try await keep(publisher, log) } }
            }
        } catch { failure = error }
        await Task {
            if let errors = try? await publisher?.withdraw(at: Date()) { Self.report(errors, log) }
            // Gossip needs a moment to pass the withdrawal on.
            if secret != nil, publisher != nil { try? await ContinuousClock().sleep(for: .seconds(1)) }
            agent.cancel()
            _ = await agent.result
        }.value
        if let failure { throw failure }
    }

    private func runAgent(_ secret: [UInt8], in folder: FilePath, on node: LiveNode) async throws {
        let file = folder.appending("gossip.json")
        let configuration = try Gossip.configuration(
            of: machine,
            at: address,
            secret: secret,
            directory: folder,
            snapshot: folder.appending("peers")
        )
        try await node.write(configuration, to: file, attributes: FileAttributes(mode: 0o600))
        try await Gossip.forgetFormerAddresses(of: machine, in: folder.appending("peers"), on: node)
        // It stays in this process's group, and is started again whenever it ends.
        var command = Command(
            "sh",
            ["-c", #"exec serf agent -config-file="$0" > "$0.log" 2>&1"#, file.string],
            timeout: .seconds(1 << 30)
        )
        command.isInForeground = true
        while true {
            _ = try? await SubprocessRunner().result(of: command)
            try await ContinuousClock().sleep(for: .seconds(2))
        }
    }

    private func keep(_ publisher: EndpointPublisher, _ log: Logger) async throws {
        // The agent needs a moment to start and to find its peers, so the first pauses are short.
        var pause = Duration.milliseconds(500)
        while true {
            let errors = try await publisher.publish(port: Int(port), at: Date())
            if pause > .seconds(1) { Self.report(errors, log) }
            try await ContinuousClock().sleep(for: pause)
            pause = min(pause * 3 / 2, Gossip.interval)
        }
    }

    private static func report(_ errors: [String: any Error], _ log: Logger) {
        for (carrier, error) in errors.sorted(by: { $0.key < $1.key }) {
            log.warning("\(carrier): \(Failure(error, during: "discovery").line)")
        }
    }
}
