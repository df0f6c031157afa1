// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Glibc
import HTTP
import KubeAPI

/// `addons` applies a channel to any cluster.
struct AddonsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "addons",
        abstract: "Apply and prune the add-ons of a channel in any cluster.",
        subcommands: [AddonsApplyCommand.self, AddonsDiffCommand.self]
    )
}

struct ChannelOptions: ParsableArguments {
    @Option(help: "A channel (kind: Addons) or a plain manifest, as a path or an https URL.")
    var channel: String
    @Option(help: "The kubeconfig of the cluster.")
    var kubeconfig: String
    @Option(help: "The context in the kubeconfig; defaults to its current one.")
    var context: String?

    /// Runs a command, and ends with the exit code that it returns.
    func run(_ body: (ChannelRun) async throws -> Int32) async throws {
        let http = CurlClient()
        let code: Int32
        do {
            let client = try await KubeconfigReader(
                path: .init(absolute: kubeconfig),
                http: http,
                parse: YAMLReader.documents
            ).client(context: context)
            code = try await body(
                ChannelRun(channel: channel, client: client, http: http, output: { print($0) }, note: Self.note)
            )
        } catch {
            let failure = error as? Failure
            Self.note("error: \(failure?.chain ?? "\(error)")" + (failure?.hint.map { "; \($0)" } ?? ""))
            code = 1
        }
        if code != 0 { throw ExitCode(code) }
    }

    private static func note(_ line: String) {
        fflush(nil)
        let bytes = Array((line + "\n").utf8)
        _ = write(STDERR_FILENO, bytes, bytes.count)
    }
}

struct AddonsApplyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Apply the add-ons of a channel, and delete what they have dropped since the last time."
    )

    @OptionGroup var options: ChannelOptions
    @Option(help: "How many seconds to wait for the add-ons' workloads to become ready.")
    var wait: UInt16 = 0

    func run() async throws { try await options.run { try await $0.apply(waiting: .seconds(wait)) } }
}

struct AddonsDiffCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff",
        abstract: "Show what apply would change.",
        discussion: "Exit status: 0 if nothing would change, 2 if something would, 1 on a failure."
    )

    @OptionGroup var options: ChannelOptions

    func run() async throws { try await options.run { try await $0.diff() } }
}
