// SPDX-License-Identifier: Apache-2.0
import Foundation
import HTTP
import NodeTesting
import ObjectStores
import StateStore
import Synchronization
import Testing

@testable import ClusterState
@testable import Toolbox

/// A served directory, and a web server without a socket that hands requests to its gateway.
final class ServedStore: HTTPClient {
    static let url = "https://store.example.com"
    let path = NSTemporaryDirectory() + "served-\(UUID())"
    let requests = Mutex<[HTTPRequest]>([])
    /// Whether the next request is carried out, but not answered.
    let losesAnswer = Mutex(false)

    init() throws {
        try FileManager.default.createDirectory(atPath: path + "/objects", withIntermediateDirectories: true)
    }
    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// Issues a token with the CLI, and returns the credentials file.
    func grant(_ holder: String) async throws -> String {
        let result = await Bench().run("toolbox store grant \(holder) --directory \(path) --url \(Self.url)/")
        try #require(result.code == 0, "\(result.notes)")
        return result.output
    }

    /// Issues an operator's token; quicker than the CLI.
    func admin() async throws -> String {
        try await ServedDirectory(path).grant(TokenHolder("admin"), url: Self.url, authorities: nil)
    }

    func client(_ credentials: String, url: String = ServedStore.url) throws -> HTTPSStore {
        let file = "\(path)/client-\(UUID())"
        try Data(credentials.utf8).write(to: URL(fileURLWithPath: file))
        let context = StoreContext(http: self, environment: ["KOPSLITE_CREDENTIALS": file], clock: SimulatedClock())
        return try HTTPSStore(url: url, context: context)
    }

    func reply(_ variables: [String: String], body: [UInt8]) async throws -> StoreGateway.Reply {
        await StoreGateway(try ServedDirectory(path), variables: variables, body: body).reply()
    }

    func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        requests.withLock { $0.append(request) }
        var variables = ["REQUEST_METHOD": request.method, "CONTENT_LENGTH": "\(request.body.count)"]
        variables["PATH_INFO"] = URL(string: request.url)?.path(percentEncoded: false)
        for (name, value) in request.headers {
            variables["HTTP_" + name.uppercased().replacing("-", with: "_")] = value
        }
        let output = try await reply(variables, body: request.body).bytes
        if losesAnswer.withLock({ exchange(&$0, with: false) }) { throw FetchError(.transient, code: "reset", "reset") }
        let end = try #require(output.prefix(1000).firstRange(of: Array("\r\n\r\n".utf8)))
        let headers = String(decoding: output[..<end.lowerBound], as: UTF8.self).split(separator: "\r\n").map {
            (name: $0.prefix { $0 != ":" }.lowercased(), value: String($0.drop { $0 != " " }.dropFirst()))
        }
        let status = try #require(Int(headers[0].value.prefix(3)))
        return HTTPResponse(status: status, headers: headers, body: Array(output[end.upperBound...]))
    }
}
