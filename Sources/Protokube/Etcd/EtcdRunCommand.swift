// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import HTTP
import Logging
import NodeOS
import SystemPackage

/// `etcd run` runs this machine's etcd member.
struct EtcdRunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Run this machine's etcd member, and manage the cluster while it leads.",
        discussion: """
            Under systemd, etcd runs as the unit etcd-NAME and keeps running when this command exits; elsewhere it is \
            a child process and exits with it. The file is reread at every check.
            """
    )

    @Option(name: .customLong("config"), help: "JSON file that declares this machine's member.")
    var configFile = "/etc/kopslite/etcd.json"

    @Flag(help: "Exit once everything has converged (status 0) or something has failed (status 1).")
    var once = false

    func run() async throws {
        Heap.keepSmall()
        let log = Logger(label: "protokube", factory: { _ in ConsoleLog() })
        let run = EtcdRun(
            node: LiveNode(),
            config: FilePath(configFile),
            http: CurlClient(),
            clock: ContinuousClock(),
            log: log
        )
        try await Signals.until(log) { [once] in try await run.run(once: once) }
    }
}
