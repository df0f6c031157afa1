// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Site

struct ExportUserDataCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "user-data",
        abstract: "Add a machine to a bare-metal cluster, and write the user-data with which cloud-init joins it.",
        discussion: "It contains a join document, so keep it secret until the machine has booted. It works once."
    )

    @OptionGroup var options: JoinDocumentOptions
    @Option(help: "plain or gzip for a file, nocloud for a seed directory.", transform: Self.parseFormat)
    var format = JoinUserData.Format.plain
    @Option(help: "The file or directory to write.")
    var out: String
    @Option(help: "The URL of an apt repository; a cloud-config then installs nodeup, instead of a script.")
    var aptRepository: String?
    @Option(help: "A file with the public key that signs that repository.")
    var aptKey: String?
    @Option(help: "A link that expires, from which the machine fetches its credentials for the state store.")
    var credentialsUrl: String?

    func validate() throws {
        if out.isEmpty { throw ValidationError("--out takes the path of a file or a directory") }
        guard (aptRepository == nil) != (aptKey == nil) else { return }
        throw ValidationError("--apt-repository and --apt-key need each other")
    }

    func run(in context: CommandContext) async throws {
        var apt: AptRepository?
        if let aptRepository, let aptKey { apt = try AptRepository(url: aptRepository, key: context.readFile(aptKey)) }
        try JoinUserData.requireWritable(out, as: format)
        let enrollment = try await options.enrollment(in: context)
        let userData = try await JoinUserData(for: enrollment, apt: apt, credentialsFrom: credentialsUrl)
        try userData.write(format, to: out)
        for warning in userData.warnings { context.console.note("warning: \(warning)") }
        context.console.line("Wrote \(out). Keep it secret until the machine has joined.")
    }

    private static func parseFormat(_ name: String) throws -> JoinUserData.Format {
        guard let format = JoinUserData.Format(rawValue: name) else {
            throw ValidationError("use plain, gzip or nocloud")
        }
        return format
    }
}
