// SPDX-License-Identifier: Apache-2.0

/// An error response of the API server.
///
/// - Shape: follows `Status` of `k8s.io/apimachinery/pkg/apis/meta/v1`.
public struct KubeError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The HTTP status; 0 if the request was never sent, or a 404 has not come from an API server.
    public var code: Int
    /// The machine-readable reason, such as `NotFound`, `Conflict` or `Forbidden`; the client adds `InvalidObject`,
    /// `NotServed` and `BadAnswer`.
    public var reason: String
    /// What was attempted, and the server's answer.
    public var message: String
    /// How long the server asks clients to wait.
    public var retryAfter: Duration?

    /// Makes an error from its parts.
    public init(code: Int, reason: String, message: String, retryAfter: Duration? = nil) {
        self.code = code
        self.reason = reason
        self.message = message
        self.retryAfter = retryAfter
    }

    /// Whether the same request may succeed later: the server is overloaded or starting, an update conflicted, or a
    /// kind is not served yet because its CustomResourceDefinition is not established.
    public var isTransient: Bool {
        if ["Conflict", "NotServed", "BadAnswer"].contains(reason) { return true }
        return code >= 500 || [408, 410, 425, 429].contains(code)
    }

    /// Whether the server takes no writes, because etcd has no space left.
    package var isEtcdFull: Bool { message.contains("database space exceeded") }

    /// The message and the reason.
    public var description: String { "\(message) (\(code == 0 ? "" : "\(code) ")\(reason))" }
}
