// SPDX-License-Identifier: Apache-2.0
import Foundation

@main
enum KopsLite {
    static func main() async {
        let code = await Runner(context: CommandContext()).run(Array(CommandLine.arguments.dropFirst()))
        exit(code)
    }
}
