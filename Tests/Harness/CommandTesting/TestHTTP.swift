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
    /// Answers or fails before all of that, unless it returns `nil`.
    var intercept: @Sendable (HTTPRequest) throws -> HTTPResponse? = { _ in nil }

    /// What the projects' own sites answer; `nil` for other servers. The release site has only Kubernetes' own files.
    static func official(_ request: HTTPRequest) -> HTTPResponse? {
        let digest = ObjectVersion.digest(of: Array(request.url.utf8)).text
        if request.url.hasPrefix("https://dl.k8s.io/") {
            let isThere = request.url.contains("/release/v1.") && request.url.hasSuffix(".sha256")
            return HTTPResponse(status: isThere ? 200 : 404, body: Array(digest.utf8))
        }
        guard request.url.hasPrefix("https://github.com/") else { return nil }
        let parts = request.url.split(separator: "/")
        let file =
            parts.last == "SHA256SUMS"
            ? "etcd-\(parts[parts.count - 2])-linux-amd64.tar.gz"
            : parts[parts.count - 1].replacing(".sha256", with: "")[...]
        return HTTPResponse(status: 200, body: Array("\(digest)  \(file)\n".utf8))
    }

    /// Only files of this host have contents.
    func download(_ download: Download) async throws {
        guard download.url.hasPrefix("file://") else {
            throw FetchError(
                .permanent,
                code: "client-unsupported",
                "GET \(download.url): this client cannot transfer files"
            )
        }
        try await CurlClient().download(download)
    }

    func send(_ request: HTTPRequest) throws -> HTTPResponse {
        requests.add(request.url)
        if let response = try intercept(request) { return response }
        if let text = elsewhere[request.url] { return HTTPResponse(status: 200, body: Array(text.utf8)) }
        // It has no files in the layout of kops' mirrors.
        if request.url.hasPrefix("\(Self.url)/release/")
            || request.url.hasPrefix(Self.url) && request.url.contains("/releases/download/")
        {
            return HTTPResponse(status: 404)
        }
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
