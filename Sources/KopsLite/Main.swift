// SPDX-License-Identifier: Apache-2.0
import Foundation

@main
enum KopsLite {
    static func main() async {
        // A core dump would contain the keyring.
        var limit = rlimit()
        setrlimit(__rlimit_resource_t(RLIMIT_CORE.rawValue), &limit)
        let code = await Runner(context: CommandContext(), program: CommandLine.arguments.first ?? "").run(
            Array(CommandLine.arguments.dropFirst())
        )
        guard let failure = StandardStream.output.failure ?? StandardStream.error.failure else { exit(code) }
        StandardStream.error.report(failure)
        exit(1)
    }
}
