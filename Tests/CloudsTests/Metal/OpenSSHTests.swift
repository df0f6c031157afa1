// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import NodeOS
import Testing

@testable import Clouds
@testable import LocalProvider

@Suite("ssh") struct OpenSSHTests {
    @Test("arguments pass a real shell unchanged")
    func quoting() async throws {
        let words = ["a b", "it's", "'\u{301}; echo no", "$(id)", "`id`", "\"", "\\", "two\nlines", "*", ""]
        let line = try #require(OpenSSH(configuration: nil).commandLine(words, at: SSHLogin(address: "10.0.0.7")).last)
        let printed = try await Command.onHost("sh", "-c", "printf '%s|' \(line)").run()
        #expect(printed.hasSuffix("|sh|" + words.joined(separator: "|") + "|"))
    }

    @Test("a command in the foreground keeps its standard input")
    func input() async throws {
        let (ssh, login) = (OpenSSH(configuration: nil), SSHLogin(address: "192.0.2.7", user: "admin"))
        let line = try #require(try await DirectShell(otherwise: ssh).commandLine(["cat"], at: login))
        #expect(line.first == "ssh" && !line.contains("-n"))
    }

    @Test(
        "a login from the store cannot become an option or a command",
        arguments: ["-oProxyCommand=x", "a b", "$(id)"]
    )
    func login(text: String) {
        #expect(!SSHLogin(address: text).isValid && !SSHLogin(address: "10.0.0.7", user: text).isValid)
    }
}
