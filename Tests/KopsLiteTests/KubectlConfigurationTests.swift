// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// A kubeconfig that people and other programs write as well.
final class KubectlConfigurationTests {
    private let folder = NSTemporaryDirectory() + "kubectl-\(UUID())"
    private static let credentials = AdminCredentials(
        server: "https://new",
        serverName: nil,
        authorities: "ca",
        certificate: "c",
        privateKey: "k"
    )
    private static let own = """
        clusters: [{name: a, cluster: {server: "https://old", proxy-url: "socks5://p", certificate-authority: ca.pem}}]
        contexts: [{name: a, context: {cluster: a, user: sso, namespace: shop}}]
        users: [{name: sso, user: {token: t}}]
        """

    init() throws { try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true) }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func write(_ text: String, to name: String) throws {
        try text.write(toFile: "\(folder)/\(name)", atomically: true, encoding: .utf8)
    }

    private func read(_ name: String) throws -> JSONValue {
        try YamlDocument.all(in: String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8), file: name).first?.value
            ?? .null
    }

    private func export(to names: String..., as user: KubectlConfiguration.User = .admin) async throws {
        let paths = names.map { "\(folder)/\($0)" }.joined(separator: ":")
        try await KubectlConfiguration(environment: ["KUBECONFIG": paths])?.set(
            Self.credentials,
            as: "a",
            user: user,
            clock: TestClock()
        )
    }

    @Test(arguments: [false, true]) func aLockIsBrokenOnlyIfItsJobIsGone(isHeld: Bool) async throws {
        let descriptor = open("\(folder)/config.lock", O_RDONLY | O_CREAT | O_CLOEXEC, S_IRUSR)
        defer { close(descriptor) }
        guard isHeld else { return try await export(to: "config") }
        flock(descriptor, LOCK_EX)
        await #expect(throws: CommandFailure.self) { try await export(to: "config") }
    }

    @Test func onlyOurFieldsChange() async throws {
        try write(Self.own, to: "config")
        try await export(to: "config", as: .unchanged)
        let cluster: JSONValue = [
            "server": "https://new", "proxy-url": "socks5://p", "certificate-authority-data": "Y2E=",
        ]
        #expect(try read("config")["clusters"] == [["name": "a", "cluster": cluster]])
        for (user, name) in [(KubectlConfiguration.User.unchanged, "sso"), (.admin, "a"), (.named("sso"), "sso")] {
            try await export(to: "config", as: user)
            #expect(
                try read("config")["contexts"] == [
                    ["name": "a", "context": ["cluster": "a", "user": .string(name), "namespace": "shop"]]
                ]
            )
        }
        await #expect(throws: CommandFailure.self) { try await export(to: "config", as: .named("nobody")) }
    }

    @Test func anEntryStaysInTheFileThatHasIt() async throws {
        try write("current-context: b", to: "first")
        try write(Self.own, to: "second")
        try await export(to: "missing", "first", "second", "./first")
        #expect(try read("first")["current-context"] == "a" && read("first")["clusters"] == nil)
        #expect(try read("first")["users"]?.array?.count == 1)
        #expect(try read("second")["clusters"]?.array?.first?["cluster"]?["server"] == "https://new")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder).sorted() == ["first", "second"])
    }

    @Test func linksAndDevicesStayWhatTheyAre() async throws {
        try write("", to: "file")
        try FileManager.default.linkItem(atPath: "\(folder)/file", toPath: "\(folder)/hard")
        try FileManager.default.createSymbolicLink(atPath: "\(folder)/dangling", withDestinationPath: "new")
        try #require(mkfifo("\(folder)/pipe", 0o600) == 0)
        let reader = FileHandle(fileDescriptor: open("\(folder)/pipe", O_RDONLY | O_NONBLOCK), closeOnDealloc: true)
        for name in ["hard", "dangling", "pipe"] { try await export(to: name) }
        #expect(try read("file")["current-context"] == "a" && read("new") == read("file"))
        #expect(try reader.readToEnd() == FileManager.default.contents(atPath: "\(folder)/file"))
    }

    @Test func writersTakeTurns() async throws {
        let configuration = KubectlConfiguration(path: "\(folder)/config")
        try await withThrowingDiscardingTaskGroup { group in
            for number in 1...8 {
                group.addTask {
                    try await configuration.set(
                        Self.credentials,
                        as: "c\(number)",
                        user: .admin,
                        clock: ContinuousClock()
                    )
                }
            }
        }
        #expect(try read("config")["contexts"]?.array?.count == 8)
        try write("", to: "config.lock")
        let failure = await #expect(throws: CommandFailure.self) { try await export(to: "config") }
        #expect(failure.map { "\($0)" }?.contains("config.lock") == true)
    }
}
