// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Foundation
import Testing

@testable import CommandTesting

/// What `toolbox store setup --host` asks of the other host, and keeps of its answer.
@Suite struct StoreSetupTests {
    private struct Host: RemoteShell {
        let commands = Bench.Recorder()
        let answer: String

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
            commands.add("\(login.port ?? 22) \(arguments.joined(separator: " "))")
            return Execution(status: 0, standardOutput: Array(answer.utf8))
        }
    }

    @Test(arguments: [("", true), ("Welcome!\n", false)])
    func onlyATokenIsSaved(greeting: String, isSaved: Bool) async throws {
        let directory = NSTemporaryDirectory() + "tokens-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let host = Host(answer: "\(greeting)[https://10.0.0.5:4443]\ntoken = ann~secret\n")
        let bench = Bench(shell: host, keyringDirectory: directory)
        let result = await bench.run("toolbox store setup --host 10.0.0.5 --ssh-port 2222 --port 4443 --holder ann")
        #expect(host.commands.all == ["2222 kopslite toolbox store setup --address 10.0.0.5 --holder ann --port 4443"])
        let saved = try? String(contentsOfFile: "\(directory)/credentials", encoding: .utf8)
        #expect((saved?.contains("ann~secret") == true) == isSaved && (result.code == 0) == isSaved, "\(result.text)")
        #expect(!result.text.contains("ann~secret"))
    }
}
