// SPDX-License-Identifier: Apache-2.0
import HTTP
import StateStore

/// A file repository with every file of a release; it compresses responses unless told not to.
struct RepositoryHTTP: HTTPClient {
    static let url = "http://10.0.0.1/files"
    /// The URLs that were asked for.
    var requests = Bench.Recorder()
    /// The name of a file that somebody has replaced, along with its digest.
    var replaced: String?
    /// Parts of the paths that it does not have.
    var lacking: [String] = []
    /// Files on other servers, by URL.
    var elsewhere: [String: String] = [:]

    func send(_ request: HTTPRequest) throws -> HTTPResponse {
        requests.add(request.url)
        if let text = elsewhere[request.url] { return HTTPResponse(status: 200, body: Array(text.utf8)) }
        guard request.url.hasPrefix(Self.url), !lacking.contains(where: { request.url.contains($0) }),
            request.url.hasSuffix(".sha256")
        else {
            return HTTPResponse(status: 404)
        }
        // Any digest will do, as long as it differs for each path.
        let isReplaced = replaced.map { request.url.hasSuffix("/\($0).sha256") } ?? false
        let digest = ObjectVersion.digest(of: isReplaced ? [] : Array(request.url.utf8)).text
        return HTTPResponse(status: 200, body: request.decompresses ? Array("\(digest)\n".utf8) : [0x1F, 0x8B, 8, 0])
    }
}
