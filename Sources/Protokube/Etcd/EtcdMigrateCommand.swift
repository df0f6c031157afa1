// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import EtcdManager
import HTTP
import NodeOS
import SystemPackage

/// `etcd migrate` copies the version 2 keys to version 3, completes the migration or undoes it.
struct EtcdMigrateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "migrate",
        abstract: "Migrate etcd's version 2 keys to version 3 without downtime.",
        discussion: """
            Copies every key and verifies the copy; run it as often as you like, also after an interruption. It leaves \
            the version 2 data as it is. Once everything that writes version 2 has stopped, --switch verifies the keys \
            again and completes the migration; until then, --rollback removes every copy. Exits with status 0 on \
            success and 1 on failure.
            """
    )

    @Option(help: "Client URLs of the members, separated by commas, such as https://10.0.0.1:2379.")
    var endpoints: String
    @Option(help: "PEM file with the CA certificate of the members.")
    var cacert: String?
    @Option(help: "PEM file with the client certificate.")
    var cert: String?
    @Option(help: "PEM file with the key of the client certificate.")
    var key: String?
    @Option(help: "File that records the progress of the migration.")
    var record = "/var/lib/kopslite/etcd-migration.json"
    @Flag(name: .customLong("switch"), help: "Complete the migration: from then on, only version 3 is used.")
    var switches = false
    @Flag(help: "Undo the migration: remove every copy.")
    var rollback = false

    func validate() throws {
        let urls = members
        guard !urls.isEmpty, urls.allSatisfy({ $0.hasPrefix("http://") || $0.hasPrefix("https://") }) else {
            throw ValidationError("--endpoints: \(endpoints) is not a list of http:// or https:// URLs")
        }
        if (cert == nil) != (key == nil) { throw ValidationError("--cert and --key must be given together") }
        if cacert == nil, cert != nil || urls.contains(where: { $0.hasPrefix("https://") }) {
            throw ValidationError("--cacert is required: the CA certificate of the members")
        }
        if switches, rollback { throw ValidationError("--switch and --rollback cannot be combined") }
    }

    func run() async throws {
        do {
            let node = LiveNode()
            let migration = EtcdMigration(
                gateway: EtcdGateway(http: CurlClient(), identity: try await identity(node)),
                endpoints: members,
                record: FileMigrationRecord(node: node, path: FilePath(record)),
                clock: ContinuousClock(),
                progress: { Self.say("\($0)") }
            )
            try await MigrationRun(migration: migration, say: Self.say).carryOut(step)
        } catch let failure as Failure {
            Self.complain(failure.line)
            throw ExitCode.failure
        } catch let error as EtcdError {
            Self.complain("\(error); run the command again once a quorum of members answers")
            throw ExitCode.failure
        }
    }

    @Sendable private static func say(_ text: String) { Console.print(Console.line(text)) }
    private static func complain(_ text: String) { Console.error("error: " + Console.line(text)) }
    private var members: [String] { endpoints.split(separator: ",").map(String.init) }
    private var step: MigrationRun.Step { switches ? .switchOver : rollback ? .rollBack : .copy }

    private func identity(_ node: any NodeReader) async throws -> TLSIdentity? {
        func text(_ path: String) async throws -> String {
            do {
                return String(decoding: try await node.read(FilePath(path)), as: UTF8.self)
            } catch {
                throw Failure(.permanent, code: "credentials-missing", "\(path) cannot be read", cause: error)
            }
        }
        guard let cacert else { return nil }
        var identity = TLSIdentity(authorities: try await text(cacert))
        if let cert, let key {
            (identity.certificate, identity.privateKey) = (try await text(cert), try await text(key))
        }
        return identity
    }
}
