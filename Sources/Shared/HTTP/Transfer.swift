// SPDX-License-Identifier: Apache-2.0
import CCurl
import Core
import Glibc

/// A running request; only used on the client's thread.
final class Transfer {
    let job: Job
    let easy: UnsafeMutableRawPointer
    private var lists: [UnsafeMutablePointer<curl_slist>] = []
    private let errorText = UnsafeMutableBufferPointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
    var status = 0
    var headers: [(name: String, value: String)] = []
    var body: [UInt8] = []
    /// Why this side aborted the transfer, if it did.
    var refusal: FetchError?
    /// Whether a request that may change something has gone out.
    fileprivate var wasSent = false
    private(set) var sink: FileSink?
    private(set) var source: FileSource?

    init(_ job: Job) throws(FetchError) {
        guard let easy = curl_easy_init() else {
            throw FetchError(
                .transient,
                code: "client-not-started",
                "not enough memory for a request",
                hint: "free memory (free -m)"
            )
        }
        self.job = job
        self.easy = easy
        errorText.initialize(repeating: 0)
        if case .file(let download, let offset) = job.sink { sink = try FileSink(download, from: offset) }
        if let file = job.source { source = try FileSource(file) }
        try configure()
    }

    deinit {
        curl_easy_cleanup(easy)
        for list in lists { curl_slist_free_all(list) }
        errorText.deallocate()
    }

    /// Resumes the caller with libcurl's result.
    func finish(_ code: CURLcode) {
        if let refusal { return fail(refusal) }
        // These end libcurl's second attempt, and must not hide that its first one went out.
        let unsent = [CURLE_ABORTED_BY_CALLBACK, CURLE_COULDNT_CONNECT, CURLE_COULDNT_RESOLVE_HOST]
        if wasSent, unsent.contains(code) {
            let detail = "the connection ended before the answer"
            return fail(.curl(CURLE_GOT_NOTHING, detail: detail, request: job.request, status: 0, verification: 0))
        }
        guard code == CURLE_OK else {
            var verification = 0
            ccurl_info_long(easy, CURLINFO_SSL_VERIFYRESULT, &verification)
            let detail = String(decoding: errorText.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
            return fail(
                .curl(code, detail: detail, request: job.request, status: status, verification: verification)
            )
        }
        do throws(FetchError) {
            try sink?.close(status: status, headers: headers)
            job.continuation.resume(returning: HTTPResponse(status: status, headers: headers, body: body))
        } catch {
            fail(error)
        }
    }

    func fail(_ error: any Error) { job.continuation.resume(throwing: error) }

    func fail(_ error: FetchError) { job.continuation.resume(throwing: error) }

    // MARK: Options

    private func configure() throws(FetchError) {
        let request = job.request
        try check(ccurl_set_string(easy, CURLOPT_URL, request.url), "URL")
        try check(ccurl_set_protocols(easy, request.url.lowercased().hasPrefix("https:") ? 0 : 1), "protocols")
        try check(ccurl_set_pointer(easy, CURLOPT_ERRORBUFFER, errorText.baseAddress), "error buffer")
        try check(ccurl_set_long(easy, CURLOPT_NOSIGNAL, 1), "signals")
        try configureVersion(request)
        try check(ccurl_set_long(easy, CURLOPT_TCP_KEEPALIVE, 1), "keep-alive")
        try check(ccurl_set_long(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1), "proxy headers")
        try configureMethod(request)
        try configureHeaders(request)
        try configureTimeouts(request.timeouts)
        try configureTLS(request.identity)
        try configureAddress(request.address)
        try configureProxy(request)
        try configureAnswer()
        if case .stream(let keepAlive, _) = job.sink { try configureStream(keepAlive: keepAlive) }
    }

    /// Frames of HTTP/2 would only add work to a connection that has one request.
    private func configureStream(keepAlive: Duration) throws(FetchError) {
        try check(ccurl_set_long(easy, CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1)), "HTTP version")
        try check(ccurl_set_long(easy, CURLOPT_LOW_SPEED_LIMIT, 1), "timeouts")
        try check(ccurl_set_keepalive(easy, max(1, keepAlive.milliseconds / 1000)), "keep-alive")
    }

    /// Only HTTP/1.1 can switch protocols; what the server sends after that is the body, until it closes the connection.
    private func configureVersion(_ request: HTTPRequest) throws(FetchError) {
        let upgrades = request.headers.contains { $0.name.lowercased() == "upgrade" }
        var version = upgrades ? CURL_HTTP_VERSION_1_1 : CURL_HTTP_VERSION_2TLS
        if let socket = request.socket {
            version = CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE
            try check(ccurl_set_string(easy, CURLOPT_UNIX_SOCKET_PATH, socket), "socket")
        }
        try check(ccurl_set_long(easy, CURLOPT_HTTP_VERSION, Int(version)), "HTTP version")
        guard upgrades || request.socket != nil else { return }
        try check(ccurl_set_long(easy, CURLOPT_FRESH_CONNECT, 1), "connection")
        try check(ccurl_set_long(easy, CURLOPT_FORBID_REUSE, 1), "connection")
    }

    private func configureMethod(_ request: HTTPRequest) throws(FetchError) {
        switch request.method {
        case "GET" where request.body.isEmpty: try check(ccurl_set_long(easy, CURLOPT_HTTPGET, 1), "method")
        case "HEAD": try check(ccurl_set_long(easy, CURLOPT_NOBODY, 1), "method")
        case "PUT" where source != nil: if let source { try configureUpload(source) }
        default:
            if !request.body.isEmpty || ["POST", "PUT", "PATCH"].contains(request.method) {
                try check(ccurl_set_off(easy, CURLOPT_POSTFIELDSIZE_LARGE, Int(request.body.count)), "body")
                let code = request.body.withUnsafeBytes { bytes in
                    // libcurl copies the body. An empty array has no address, so any other is passed.
                    ccurl_set_pointer(
                        easy,
                        CURLOPT_COPYPOSTFIELDS,
                        UnsafeMutableRawPointer(mutating: bytes.baseAddress ?? UnsafeRawPointer(errorText.baseAddress))
                    )
                }
                try check(code, "body")
            }
            try check(ccurl_set_string(easy, CURLOPT_CUSTOMREQUEST, request.method), "method")
        }
        let mayFollow =
            request.followsRedirects && ["GET", "HEAD"].contains(request.method) && request.identity?.certificate == nil
        try check(ccurl_set_long(easy, CURLOPT_FOLLOWLOCATION, mayFollow ? 1 : 0), "redirects")
        try check(ccurl_set_long(easy, CURLOPT_MAXREDIRS, 10), "redirects")
    }

    private func configureHeaders(_ request: HTTPRequest) throws(FetchError) {
        // A name without a value removes headers that libcurl would add but no server here needs.
        var lines = ["User-Agent: kopslite", "Expect:"]
        if !request.headers.contains(where: { $0.name.lowercased() == "content-type" }) {
            lines.append("Content-Type:")
        }
        for (name, value) in request.headers {
            guard !(name + value).unicodeScalars.contains(where: { $0.value < 0x20 || $0.value == 0x7F }) else {
                throw FetchError(
                    .permanent,
                    code: "header-invalid",
                    "\(request.method) \(FetchError.shown(request.url)): header \(name) contains a control character",
                    hint: "remove line breaks from the header's value"
                )
            }
            lines.append(value.isEmpty ? "\(name);" : "\(name): \(value)")
        }
        if case .file(_, let offset) = job.sink, offset > 0 { lines.append("Range: bytes=\(offset)-") }
        try check(ccurl_set_pointer(easy, CURLOPT_HTTPHEADER, try list(lines)), "headers")
        // Requests an uncompressed response, but decompresses it if necessary.
        if request.decompresses { try check(ccurl_set_string(easy, CURLOPT_ACCEPT_ENCODING, "identity"), "encoding") }
    }

    private func configureTimeouts(_ timeouts: Timeouts) throws(FetchError) {
        try check(ccurl_set_long(easy, CURLOPT_CONNECTTIMEOUT_MS, timeouts.connect.milliseconds), "timeouts")
        try check(ccurl_set_long(easy, CURLOPT_TIMEOUT_MS, timeouts.total.milliseconds), "timeouts")
        try check(ccurl_set_long(easy, CURLOPT_LOW_SPEED_LIMIT, 1000), "timeouts")
        try check(ccurl_set_long(easy, CURLOPT_LOW_SPEED_TIME, max(1, timeouts.stall.milliseconds / 1000)), "timeouts")
    }

    private func configureTLS(_ identity: TLSIdentity?) throws(FetchError) {
        let own = identity?.usesSystemAuthorities == false ? identity?.authorities : nil
        if identity?.skipsVerification == true {
            try check(ccurl_set_long(easy, CURLOPT_SSL_VERIFYPEER, 0), "authorities")
            try check(ccurl_set_long(easy, CURLOPT_SSL_VERIFYHOST, 0), "authorities")
        } else if let authorities = own ?? TLSIdentity.processAuthorities {
            // The blob replaces the system's bundle but not its directory, which must be disabled too.
            try check(ccurl_set_string(easy, CURLOPT_CAPATH, nil), "authorities")
            try set(CURLOPT_CAINFO_BLOB, authorities, "authorities")
        } else if let file = getenv("SSL_CERT_FILE").map({ String(cString: $0) }), !file.isEmpty {
            try check(ccurl_set_string(easy, CURLOPT_CAINFO, file), "authorities")
        }
        guard let certificate = identity?.certificate, let privateKey = identity?.privateKey else { return }
        try check(ccurl_set_string(easy, CURLOPT_SSLCERTTYPE, "PEM"), "client certificate")
        try check(ccurl_set_string(easy, CURLOPT_SSLKEYTYPE, "PEM"), "client key")
        try set(CURLOPT_SSLCERT_BLOB, certificate, "client certificate")
        try set(CURLOPT_SSLKEY_BLOB, privateKey, "client key")
    }

    /// The URL's host name is still sent and verified.
    private func configureAddress(_ address: String?) throws(FetchError) {
        guard let address else { return }
        let isBareIPv6 = address.filter { $0 == ":" }.count > 1 && !address.hasPrefix("[")
        let target = isBareIPv6 ? "[\(address)]" : address
        let hasPort = target.hasPrefix("[") ? target.contains("]:") : target.contains(":")
        try check(
            ccurl_set_pointer(easy, CURLOPT_CONNECT_TO, try list(["::" + target + (hasPort ? "" : ":")])),
            "address"
        )
    }

    private func configureProxy(_ request: HTTPRequest) throws(FetchError) {
        let inherited = ProxyRoute.inheritedExcludes
        let route = ProxyRoute(of: request, through: EgressProxy.current, inheritedExcludes: inherited)
        if let proxy = route.proxy { try check(ccurl_set_string(easy, CURLOPT_PROXY, proxy), "proxy") }
        if let excludes = route.excludes { try check(ccurl_set_string(easy, CURLOPT_NOPROXY, excludes), "proxy") }
    }

    private func set(_ option: CURLoption, _ text: String, _ what: String) throws(FetchError) {
        let bytes = Array(text.utf8)
        try check(ccurl_set_blob(easy, option, bytes, bytes.count), what)
    }

    private func list(_ lines: [String]) throws(FetchError) -> UnsafeMutablePointer<curl_slist> {
        var head: UnsafeMutablePointer<curl_slist>?
        for line in lines { head = curl_slist_append(head, line) ?? head }
        guard let head else {
            throw FetchError(.transient, code: "out-of-memory", "not enough memory for libcurl's options")
        }
        lists.append(head)
        return head
    }

    func check(_ code: CURLcode, _ what: String) throws(FetchError) {
        guard code != CURLE_OK else { return }
        throw FetchError(
            .permanent,
            code: "client-unsupported",
            "\(job.request.method) \(FetchError.shown(job.request.url)): libcurl rejected the \(what): "
                + String(cString: curl_easy_strerror(code)),
            hint: "use libcurl 7.80 or later"
        )
    }
}

extension Duration {
    /// Whole milliseconds, at least one, since 0 means no limit to libcurl.
    fileprivate var milliseconds: Int {
        let (seconds, attoseconds) = components
        // Limited to about a thousand years to avoid an overflow.
        return max(1, Int(min(max(0, seconds), 1 << 35)) * 1000 + Int(attoseconds / 1_000_000_000_000_000))
    }
}

extension Transfer {
    func configureAnswer() throws(FetchError) {
        let context = Unmanaged.passUnretained(self).toOpaque()
        try check(ccurl_set_write(easy, receiveBody, context), "body")
        try check(ccurl_set_header(easy, receiveHeader, context), "headers")
        if !["GET", "HEAD"].contains(job.request.method) {
            let function = unsafeBitCast(sendOnce, to: UnsafeMutableRawPointer.self)
            try check(ccurl_set_pointer(easy, CURLOPT_PREREQFUNCTION, function), "limit on repetitions")
            try check(ccurl_set_pointer(easy, CURLOPT_PREREQDATA, context), "limit on repetitions")
        }
        guard sink != nil else { return }
        try check(ccurl_set_progress(easy, reportTransferProgress, context), "progress")
    }

    /// Parses a header line; a status line discards earlier headers, which belong to a redirect.
    fileprivate func take(header line: UnsafeRawBufferPointer) {
        let text = String(decoding: line, as: UTF8.self)
        if text.hasPrefix("HTTP/") {
            status = text.split(separator: " ").dropFirst().first.flatMap { Int($0.prefix(3)) } ?? 0
            headers = []
        } else if let colon = text.firstIndex(of: ":") {
            let value = text[text.index(after: colon)...].drop { $0 == " " || $0 == "\t" }
            headers.append((text[..<colon].lowercased(), String(value.prefix { !$0.isNewline })))
        } else if text.allSatisfy(\.isNewline) {
            receiver?([])
        }
    }

    /// Who takes the body of this response as it arrives.
    private var receiver: (@Sendable ([UInt8]) -> Void)? {
        guard case .stream(_, let receive) = job.sink, (200..<300).contains(status) else { return nil }
        return receive
    }

    /// Handles a part of the body; `false` aborts the transfer because of `refusal`.
    fileprivate func take(body bytes: UnsafeRawBufferPointer) -> Bool {
        do throws(FetchError) {
            if let sink {
                try sink.take(bytes, status: status, headers: headers)
            } else if let receiver {
                receiver(Array(bytes))
            } else {
                try remember(bytes)
            }
            return true
        } catch {
            refusal = error
            return false
        }
    }

    private func remember(_ bytes: UnsafeRawBufferPointer) throws(FetchError) {
        let limit = job.request.bodyLimit
        guard body.count + bytes.count <= limit else {
            throw FetchError(
                .permanent,
                code: "answer-too-large",
                "\(job.request.method) \(FetchError.shown(job.request.url)): the response is larger than \(limit)"
                    + " bytes",
                hint: "check that the address belongs to the intended service"
            )
        }
        body.append(contentsOf: bytes)
    }
}

private func receiveBody(
    bytes: UnsafeMutablePointer<CChar>?,
    size: Int,
    count: Int,
    context: UnsafeMutableRawPointer?
) -> Int {
    guard let context else { return 0 }
    let transfer = Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
    return transfer.take(body: UnsafeRawBufferPointer(start: bytes, count: size * count)) ? size * count : 0
}

private func receiveHeader(
    bytes: UnsafeMutablePointer<CChar>?,
    size: Int,
    count: Int,
    context: UnsafeMutableRawPointer?
) -> Int {
    guard let context else { return 0 }
    let transfer = Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
    transfer.take(header: UnsafeRawBufferPointer(start: bytes, count: size * count))
    return size * count
}

/// Stops libcurl from sending a request again after its reused connection has died (CURLOPT_PREREQFUNCTION(3)).
private let sendOnce: curl_prereq_callback = { context, _, _, _, _ in
    guard let context else { return CURL_PREREQFUNC_ABORT }
    let transfer = Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
    return exchange(&transfer.wasSent, with: true) ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK
}

/// Called about once a second, even if no data arrives (CURLOPT_XFERINFOFUNCTION(3)).
private func reportTransferProgress(
    context: UnsafeMutableRawPointer?,
    toLoad: curl_off_t,
    loaded: curl_off_t,
    toSend: curl_off_t,
    sent: curl_off_t
) -> Int32 {
    guard let context else { return 0 }
    Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue().sink?.pulse()
    return 0
}

extension Transfer {
    /// Sets the callbacks and the length for sending a file.
    func configureUpload(_ source: FileSource) throws(FetchError) {
        let context = Unmanaged.passUnretained(self).toOpaque()
        try check(ccurl_set_long(easy, CURLOPT_UPLOAD, 1), "upload")
        try check(ccurl_set_off(easy, CURLOPT_INFILESIZE_LARGE, Int(source.length)), "upload")
        try check(ccurl_set_read(easy, sendBody, context), "upload")
        try check(ccurl_set_seek(easy, rewindBody, context), "upload")
    }

    /// Provides the next part of the body; `nil` aborts the transfer because of `refusal`.
    fileprivate func give(into buffer: UnsafeMutableRawBufferPointer) -> Int? {
        guard let source else { return 0 }
        do throws(FetchError) {
            return try source.read(into: buffer)
        } catch {
            refusal = error
            return nil
        }
    }
}

private func sendBody(
    bytes: UnsafeMutablePointer<CChar>?,
    size: Int,
    count: Int,
    context: UnsafeMutableRawPointer?
) -> Int {
    guard let context else { return Int(CURL_READFUNC_ABORT) }
    let transfer = Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
    let buffer = UnsafeMutableRawBufferPointer(start: bytes, count: size * count)
    return transfer.give(into: buffer) ?? Int(CURL_READFUNC_ABORT)
}

private func rewindBody(context: UnsafeMutableRawPointer?, offset: curl_off_t, origin: Int32) -> Int32 {
    guard let context, origin == SEEK_SET else { return CURL_SEEKFUNC_CANTSEEK }
    let transfer = Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
    return transfer.source?.seek(to: Int64(offset)) == true ? CURL_SEEKFUNC_OK : CURL_SEEKFUNC_FAIL
}
