// SPDX-License-Identifier: Apache-2.0

/// Why a request failed.
public struct FetchError: Error, Sendable, Equatable, CustomStringConvertible {
    /// Whether a retry may help.
    public enum Class: String, Sendable {
        /// A retry does not help.
        case permanent
        /// A retry may help.
        case transient
    }

    /// Whether a retry may help.
    public var kind: Class
    /// A stable identifier in kebab case, such as `connection-refused` or `http-404`.
    public var code: String
    /// What was attempted and what went wrong; URLs are without credentials and query.
    public var message: String
    /// The remedy, if it is known.
    public var hint: String?
    /// How long the server asks clients to wait (`Retry-After` in seconds, RFC 9110).
    public var retryAfter: Duration?

    /// Creates an error from its parts.
    public init(_ kind: Class, code: String, _ message: String, hint: String? = nil) {
        self.kind = kind
        self.code = code
        self.message = message
        self.hint = hint
    }

    /// Whether a retry may help.
    public var isTransient: Bool { kind == .transient }
    /// Whether the server may have got the request, and so may have carried it out.
    package var mayHaveArrived: Bool { !["connection-refused", "name-not-resolved"].contains(code) }

    /// The message.
    public var description: String { message }

    /// The error for a status other than 2xx; 408, 425, 429 and 5xx are transient.
    public static func status(
        _ status: Int,
        method: String,
        url: String,
        headers: [(name: String, value: String)] = []
    ) -> FetchError {
        let passes = status >= 500 || [408, 425, 429].contains(status)
        var error = FetchError(
            passes ? .transient : .permanent,
            code: "http-\(status)",
            "\(method) \(shown(url)): the server returned status \(status)",
            hint: hint(for: status)
        )
        let asked = headers.last { $0.name == "retry-after" }.flatMap { UInt32($0.value) }
        error.retryAfter = asked.map { .seconds(Int64($0)) }
        return error
    }

    private static func hint(for status: Int) -> String {
        switch status {
        case 401, 403, 407: "check the credentials and their permissions"
        case 404, 410: "check the version and the file repository; there is no such file"
        case 416: "remove the partial download and try again"
        case 408, 425, 429: "wait before the next attempt; the server limits the rate of requests"
        case 500...: "check the server's log, or use another source"
        default: "check the address, and whether a proxy responds instead of the server"
        }
    }

    /// A URL for messages and logs, without credentials and query, which may contain a signature.
    public static func shown(_ url: String) -> String {
        var text = url[...]
        if let end = text.firstIndex(where: { "?#".contains($0) }) { text = text[..<end] }
        guard let scheme = text.firstRange(of: "://") else { return String(text) }
        let rest = text[scheme.upperBound...]
        let authority = rest.prefix { $0 != "/" }
        guard let at = authority.lastIndex(of: "@") else { return String(text) }
        return String(text[..<scheme.upperBound] + rest[rest.index(after: at)...])
    }
}
