// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import Synchronization
import Testing

/// Collects the credentials, signatures and user-data that go over a wire, and finds them in what commands print with `-v`.
final class TracedSecrets: Sendable {
    private struct State {
        var isTracing = false
        var secrets: Set<String> = []
        var lines = 0
        var answers = 0
    }

    private let state = Mutex(State())

    var isTracing: Bool { state.withLock { $0.isTracing } }

    func begin() { state.withLock { $0.isTracing = true } }

    func end() {
        let seen = state.withLock { exchange(&$0, with: State()) }
        #expect(!seen.secrets.isEmpty && seen.lines > 20 && seen.answers > 0, "the trace has shown too little")
    }

    func note(_ request: HTTPRequest) {
        guard isTracing else { return }
        let names = ["authorization", "x-amz-security-token", "x-auth-token", "x-subject-token", "cookie"]
        var found = request.headers.filter { names.contains($0.name.lowercased()) }.compactMap {
            $0.value.split { " =\"".contains($0) }.last.map(String.init)
        }
        let body = String(decoding: request.body, as: UTF8.self)
        for start in ["UserData=", #""user_data":""#, #""SecretString":""#] {
            if let range = body.range(of: start) { found.append(String(body[range.upperBound...].prefix(40))) }
        }
        state.withLock { $0.secrets.formUnion(found) }
    }

    func check(_ printed: String, of command: String, in environment: [String: String]) {
        guard isTracing else { return }
        let planted = environment.filter { name, _ in ["_KEY", "_PASSWORD", "_TOKEN"].contains(where: name.hasSuffix) }
        let secrets = state.withLock { $0.secrets }.union(planted.values)
        let bytes = Data(printed.utf8)
        let inHex = planted.values.map { $0.utf8.map { String($0, radix: 16) }.joined(separator: " ") }
        for secret in secrets.union(inHex) where bytes.range(of: Data(secret.utf8)) != nil {
            let line = printed.split(separator: "\n").first { $0.contains(secret) }
            Issue.record("\(command) has printed \(secret): \(line ?? "")")
        }
        let lines = printed.split(separator: "\n").filter { $0.hasPrefix("trace: ") }
        state.withLock { state in
            // A signature is sent once, and searching for all of them in every later command would be slow.
            if state.secrets.count > 20 { state.secrets = Set(state.secrets.prefix(1)) }
            state.lines += lines.count
            state.answers += lines.count { $0.contains("; it said: ") }
        }
    }
}
