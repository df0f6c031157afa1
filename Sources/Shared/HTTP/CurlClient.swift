// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization
public import SystemPackage

/// An HTTP client based on libcurl, which runs all transfers on a single thread.
///
/// Connections are reused, and HTTP/2 is used if available. `GET` and `HEAD` follow up to ten redirects, but never from
/// https to http, nor with a client certificate. Cancelling the task cancels the transfer.
///
/// The proxy is that of the machine's cluster, or else the environment's (`https_proxy`, `no_proxy`, curl(1)). None is
/// used for this machine, for a metadata service, or for a request that ``HTTPRequest/isDirect``.
public final class CurlClient: HTTPClient {
    private let driver = CurlDriver()

    /// Creates a client; its thread is started by the first request.
    public init() {}

    deinit { driver.stop() }

    /// Sends a request and returns the complete response, whatever its status.
    ///
    /// - Throws: ``FetchError`` if there is no response or it is too large, `CancellationError`.
    public func send(_ request: HTTPRequest) async throws -> HTTPResponse {
        try await perform(request, sink: .memory)
    }

    /// See ``HTTPClient/stream(_:keepAlive:to:)``.
    ///
    /// It has a thread and a connection of its own, so a slow receiver holds up only its own server, and a connection
    /// that has died is never used again. ``Timeouts/stall`` is the longest silence.
    public func stream(
        _ request: HTTPRequest,
        keepAlive: Duration,
        to receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws -> HTTPResponse {
        try await CurlClient().perform(request, sink: .stream(keepAlive: keepAlive, receive))
    }

    /// Downloads a URL (`http`, `https`, `file`), resuming after the bytes that the file already has.
    ///
    /// An interrupted download can be resumed by the next call. The content is not verified.
    ///
    /// - Throws: ``FetchError``, `CancellationError`.
    public func download(_ download: Download) async throws {
        if let source = try LocalFile.source(of: download.url) {
            return try await LocalFile.copy(source, for: download)
        }
        var length = LocalFile.length(of: download.file)
        if let size = download.size, length > size {
            try LocalFile.truncate(download.file)
            length = 0
        }
        let response = try await get(download, from: length)
        guard response.status == 416, length > 0 else { return try check(response, of: download) }
        // There is nothing after our last byte: either the file is complete, or our part is from a different file.
        let total = ContentRange(response.headers)?.total
        if total == length { return }
        if let size = download.size, let total, total != size { throw FetchError.size(of: download, is: total) }
        try LocalFile.truncate(download.file)
        try check(try await get(download, from: 0), of: download)
    }

    /// Uploads a file with `PUT` and returns the complete response, whatever its status; redirects are not followed.
    ///
    /// - Throws: ``FetchError`` if the file cannot be read or there is no response, `CancellationError`.
    public func upload(
        _ file: FilePath,
        to url: String,
        headers: [(name: String, value: String)] = [],
        timeouts: Timeouts = Timeouts()
    ) async throws -> HTTPResponse {
        let request = HTTPRequest(method: "PUT", url: url, headers: headers, timeouts: timeouts)
        return try await perform(request, source: file, sink: .memory)
    }

    private func get(_ download: Download, from offset: Int64) async throws -> HTTPResponse {
        let request = HTTPRequest(
            url: download.url,
            followsRedirects: download.followsRedirects,
            timeouts: download.timeouts
        )
        return try await perform(request, sink: .file(download, from: offset))
    }

    private func check(_ response: HTTPResponse, of download: Download) throws(FetchError) {
        switch response.status {
        case 200..<300: return
        case 300..<400 where !download.followsRedirects:
            throw FetchError(
                .permanent,
                code: "redirect-refused",
                "GET \(FetchError.shown(download.url)): the server redirects to another address (\(response.status))",
                hint: "use the address it redirects to as the source"
            )
        default:
            let (url, headers) = (download.url, response.headers)
            throw FetchError.status(response.status, method: "GET", url: url, headers: headers)
        }
    }

    private func perform(_ request: HTTPRequest, source: FilePath? = nil, sink: Sink) async throws -> HTTPResponse {
        guard let trace = Trace.current else { return try await transfer(request, source: source, sink: sink) }
        let traced = TracedRequest(request: request)
        do {
            let response = try await transfer(request, source: source, sink: sink)
            traced.record(response, in: trace)
            return response
        } catch {
            traced.record(error, in: trace)
            throw error
        }
    }

    private func transfer(_ request: HTTPRequest, source: FilePath?, sink: Sink) async throws -> HTTPResponse {
        let ticket = CancellationFlag()
        return try await withTaskCancellationHandler {
            try Task.checkCancellation()
            return try await withCheckedThrowingContinuation { continuation in
                let job = Job(request: request, source: source, sink: sink, ticket: ticket, continuation: continuation)
                driver.submit(job)
            }
        } onCancel: {
            ticket.cancel()
            driver.wake()
        }
    }
}

enum Sink: Sendable {
    case memory
    case file(Download, from: Int64)
    case stream(keepAlive: Duration, @Sendable ([UInt8]) -> Void)
}

/// A request for the thread.
struct Job: Sendable {
    let request: HTTPRequest
    /// The file with the body, if there is one.
    let source: FilePath?
    let sink: Sink
    let ticket: CancellationFlag
    let continuation: CheckedContinuation<HTTPResponse, any Error>
}

/// Tells the thread that a request was cancelled.
final class CancellationFlag: Sendable {
    private let cancelled = Atomic(false)

    var isCancelled: Bool { cancelled.load(ordering: .acquiring) }

    func cancel() { cancelled.store(true, ordering: .releasing) }
}
