// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials
public import HTTP
import StateStore

/// The dependencies of a store that is accessed over the network.
public struct StoreContext: Sendable {
    /// The HTTP client.
    public var http: any HTTPClient
    /// The environment variables for endpoints, regions and credentials.
    public var environment: [String: String]
    /// The current time, for signatures.
    public var now: @Sendable () -> Date
    /// The clock for delays between attempts.
    public var clock: any Clock<Duration>
    /// Whether a bucket on another machine may be reached without TLS; machines use the URL that an operator chose.
    public var allowsPlainHTTP = true
    /// What `$KOPSLITE_CREDENTIALS` has given if it is a pipe, which can be read only once.
    package var pipedCredentials: [UInt8]?

    /// Creates a context from its parts.
    public init(
        http: any HTTPClient,
        environment: [String: String],
        now: @escaping @Sendable () -> Date = { Date() },
        clock: any Clock<Duration> = ContinuousClock()
    ) {
        self.http = http
        self.environment = environment
        self.now = now
        self.clock = clock
    }

    /// The context of this process; all stores share its connections.
    public static let live = StoreContext(http: CurlClient(), environment: ProcessInfo.processInfo.environment)

    /// Refuses an endpoint without TLS, unless it is on this machine or allowed.
    func requireTLS(of endpoint: String?, in url: String) throws(StoreError) {
        guard !allowsPlainHTTP, let endpoint, !endpoint.hasPrefix("https://") else { return }
        var host = endpoint.dropFirst("http://".count)
        if let colon = host.lastIndex(of: ":"), UInt16(host[colon...].dropFirst()) != nil { host = host[..<colon] }
        if ["localhost", "[::1]"].contains(host) || host.hasPrefix("127.") && IPv4Address(String(host)) != nil {
            return
        }
        throw .badURL(
            url,
            reason: "uses \(endpoint), where anybody on the network can read and change the state; use https, or"
                + " export KOPSLITE_ALLOW_HTTP=1"
        )
    }

    /// The variables that choose an identity or an endpoint, and have no secret.
    package static let choosingVariables = [
        "AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "S3_ENDPOINT",
    ]
    /// The variables that name a file with credentials.
    package static let fileVariables = [
        "AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE", "GOOGLE_APPLICATION_CREDENTIALS", "KOPSLITE_CREDENTIALS",
    ]

    /// The first of the variables that is set and not empty.
    package func variable(_ names: String...) -> String? {
        names.lazy.compactMap { environment[$0] }.first { !$0.isEmpty }
    }

    /// This context with the credentials in a machine's file instead of the operator's own.
    package func using(credentialsFile: String) -> Self {
        var context = self
        context.environment = environment.filter { !$0.key.hasPrefix("AWS_") || $0.key.hasPrefix("AWS_ENDPOINT_URL") }
        context.environment["KOPSLITE_CREDENTIALS"] = credentialsFile
        context.pipedCredentials = nil
        return context
    }
}
