// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import StateStore
import Synchronization
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Site

/// The server on the first machine of a site.
@Suite struct StoreServerTests {
    /// A machine that is only its files; the server runs with those of the last `nodeup apply` until it is stopped.
    private final class Machine: RemoteShell {
        static let configuration = "/etc/kopslite-store/nginx.conf"
        let files = Mutex<[String: String]>([:])
        let served = Mutex<String?>(nil)
        /// How many more commands succeed.
        let patience = Mutex(Int.max)

        func execute(_ arguments: [String], at login: SSHLogin, input: [UInt8]) async throws -> Execution {
            guard patience.withLock({ exchange(&$0, with: $0 - 1) }) > 0 else { throw CancellationError() }
            let last = arguments.last ?? ""
            func printing(_ text: String?) -> Execution {
                Execution(status: 0, standardOutput: Array((text ?? "").utf8))
            }
            return try files.withLock { files in
                switch arguments[0] {
                case "id": return printing("0")
                case "test": return Execution(status: files.keys.contains { $0.hasPrefix(last) } ? 0 : 1)
                case "cat": return printing(files[last])
                case "find": return printing(files.keys.first { $0.hasPrefix(arguments[1]) })
                case "dd": files[String(last.dropFirst(3))] = String(decoding: input, as: UTF8.self)
                case "rm": files = files.filter { file in !arguments.dropFirst().contains { file.key.hasPrefix($0) } }
                case "systemctl" where arguments[1] == "stop": served.withLock { $0 = nil }
                case "sh" where last == "store-server":
                    for task in try JSONValue(parsing: input)["tasks"]?.array ?? [] {
                        if let path = task["file"]?["path"]?.string { files[path] = task["file"]?["contents"]?.string }
                        if let path = task["symlink"]?["path"]?.string {
                            files[path] = task["symlink"]?["target"]?.string
                        }
                    }
                    let certificate = files["/etc/kopslite-store/server.crt"]
                    served.withLock { $0 = certificate }
                case "sh" where arguments.contains { $0.contains("readlink") }: return printing(files[last])
                default: break
                }
                return printing(nil)
            }
        }
    }

    private let name = "demo.example.com"
    private let machine = Machine()
    private var bench = Bench()

    init() async throws {
        bench.store = TestStore(url: LocalStore.url)
        bench.environment["KOPS_STATE_STORE"] = LocalStore.url
        try await bench.succeed("\(Bench.createMetal) --file-repository \(RepositoryHTTP.url) --yes")
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.5 --machine first")
        bench.shell = machine
        bench.fileRepository.intercept = { [machine] request in
            guard let trusted = request.identity?.authorities else { return nil }
            return HTTPResponse(status: machine.served.withLock { $0 } == trusted ? 401 : 502)
        }
    }

    private func serve(port: Int? = nil) async throws -> ServerRecord {
        let cluster = try await bench.repository.resolved(name)
        return try await #require(LocalStoreServer(of: cluster, in: bench.repository, bench)).serve(port: port) { _ in }
    }

    /// As `toolbox store setup --port 3982` has left it, with some objects.
    private func setUpOwnStore(with keys: [String]) async throws {
        let server = StoreServer(in: bench)
        let settings = try await server.settings(at: "10.0.0.5", port: 3982, keeping: nil)
        try await server.run(settings, for: .ownDirectory)
        let text = String(decoding: try encodeForStore(settings), as: UTF8.self)
        machine.files.withLock { files in
            files["\(StoreServer.directory)/settings.json"] = text
            files["\(StoreServer.directory)/tokens/ann"] = "token"
            for key in keys { files["\(StoreServer.directory)/objects/\(key)"] = "object" }
        }
    }

    @Test func aNewAddressGetsANewCertificateWhereverThatStops() async throws {
        let former = try await serve(port: 3999)
        try await MachineAddresses(store: bench.repository.store, layout: ClusterLayout(clusterName: name))
            .changeHosts { hosts in
                hosts = hosts.map {
                    EnrolledHost(name: $0.name, group: $0.group, role: $0.role, login: SSHLogin(address: "10.0.0.9"))
                }
            }
        for commands in 0..<100 {
            machine.patience.withLock { $0 = commands }
            if (try? await serve()) != nil { break }
            #expect(try await ServerRecord(in: bench.store) == former)
        }
        machine.patience.withLock { $0 = .max }
        let record = try #require(try await ServerRecord(in: bench.store))
        #expect(record.url == "https://10.0.0.9:3999" && record.certificate != former.certificate)
        #expect(machine.served.withLock { $0 } == record.certificate)
        // As after an interruption between the secret and the record.
        try await former.write(to: bench.store)
        #expect(try await serve() == record)
        #expect(try await ServerRecord(in: bench.store) == record)
    }

    @Test func theStoreOfAnotherClusterIsLeftAlone() async throws {
        try await setUpOwnStore(with: ["other.example.com/head"])
        let before = machine.files.withLock { $0 }
        let failure = await #expect(throws: CommandFailure.self) { try await serve() }
        #expect(failure?.description.contains("other.example.com at https://10.0.0.5:3982") == true)
        #expect(machine.files.withLock { $0 } == before)
        #expect(machine.served.withLock { $0 } != nil)
    }

    @Test func anEmptyStoreLeavesItsPortButNoToken() async throws {
        try await setUpOwnStore(with: [])
        #expect(try await serve().url == "https://10.0.0.5:3982")
        #expect(machine.files.withLock { $0["\(StoreServer.directory)/tokens/ann"] } == nil)
    }

    @Test(arguments: [true, false]) func theServerOfAnEarlierReleaseKeepsItsIdentity(isLocal: Bool) async throws {
        if isLocal {
            _ = try await serve(port: 3982)
        } else {
            try await setUpOwnStore(with: ["other.example.com/head"])
        }
        let current = machine.files.withLock { $0 }
        machine.files.withLock {
            $0[Machine.configuration] = "server { listen 10.0.0.5:3982 ssl; }"
            $0["/etc/kopslite-store/edition"] = nil
        }
        #expect(try await bench.succeed("toolbox store refresh").contains("https://10.0.0.5:3982"))
        #expect(machine.files.withLock { $0 } == current)
        #expect(try await bench.succeed("toolbox store refresh").contains("No changes"))
    }
}
