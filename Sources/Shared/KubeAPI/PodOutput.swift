// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP

extension KubeClient {
    /// What the only container of the pod at a path has printed.
    package func log(ofPod path: String) async throws -> String { try await text(at: path + "/log") }

    /// An answer that is no object.
    package func text(at path: String) async throws -> String {
        // kubelet refuses a request that accepts only JSON.
        let response = try await send("GET", path, headers: [(name: "Accept", value: "*/*")])
        try Self.check(response, "GET", path)
        return String(decoding: response.body, as: UTF8.self)
    }

    /// Whether a node's kubelet answers a new connection from the API server in time.
    ///
    /// The server keeps its connection for plain requests, and a firewall that arrives later lets that one pass. For an
    /// upgrade it dials anew. It turns any answer below 400 into an error of its own, so the path is none of kubelet's.
    ///
    /// - Source: `tryUpgrade` in `k8s.io/apimachinery/pkg/util/proxy/upgradeaware.go`.
    package func reachesKubelet(of node: String, within limit: Duration) async throws -> Bool {
        let path = "/api/v1/nodes/\(PathText.escaped(node))/proxy/kopslite-validate"
        var request = request("GET", path)
        request.headers = [("Connection", "Upgrade"), ("Upgrade", "websocket")]
        request.timeouts.total = limit
        let response: HTTPResponse
        do { response = try await http.send(request) } catch let error as FetchError where error.code == "timeout" {
            return false
        }
        if response.status != 404 { try Self.check(response, "GET", path) }
        return true
    }

    /// Runs a short command without input in the only container of the pod at a path, and returns its standard output.
    package func exec(_ command: [String], inPod path: String) async throws -> String {
        let query = command.map { "&command=\(PathText.escaped($0))" }.joined()
        let key = Data((0..<16).map { _ in UInt8.random(in: 0 ... .max) }).base64EncodedString()
        let response = try await send(
            "GET",
            "\(path)/exec?stdout=true\(query)",
            headers: [
                ("Connection", "Upgrade"), ("Upgrade", "websocket"), ("Sec-WebSocket-Version", "13"),
                ("Sec-WebSocket-Key", key), ("Sec-WebSocket-Protocol", "v4.channel.k8s.io"),
            ]
        )
        guard response.status == 101 else { throw KubeError(response, method: "GET", path: path + "/exec") }
        let channels = ExecChannels(frames: response.body)
        guard let status = try? JSONValue(parsing: channels.status), status["status"]?.string == "Success" else {
            let said = (try? JSONValue(parsing: channels.status))?["message"]?.string
            throw KubeError(
                code: 101,
                reason: "CommandFailed",
                message: "GET \(path)/exec: \(said ?? "the connection ended before the command")"
            )
        }
        return String(decoding: channels.output, as: UTF8.self)
    }
}

/// What a command in a container has sent over a WebSocket.
///
/// - Source: RFC 6455, section 5.2, and `v4.channel.k8s.io`, in which a message begins with the number of its channel.
struct ExecChannels: Equatable {
    var output: [UInt8] = []
    /// A `Status` in JSON, once the command has ended.
    var status: [UInt8] = []

    /// Reads the frames of a server, which are not masked, up to the first incomplete one.
    init(frames: [UInt8]) {
        var (rest, channel) = (frames[...], UInt8?.none)
        while let first = rest.popFirst(), let second = rest.popFirst() {
            let lengthBytes = second == 126 ? 2 : second == 127 ? 8 : 0
            let length = lengthBytes == 0 ? UInt64(second) : rest.prefix(lengthBytes).reduce(0) { $0 << 8 | UInt64($1) }
            rest = rest.dropFirst(lengthBytes)
            guard length <= rest.count else { return }
            var payload = rest.prefix(Int(length))
            rest = rest.dropFirst(Int(length))
            switch first & 0x0F {
            case 0: break  // It continues the last message.
            case 1, 2: channel = payload.popFirst()
            default: continue
            }
            if channel == 1 { output += payload }
            if channel == 3 { status += payload }
        }
    }
}
