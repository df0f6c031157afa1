// SPDX-License-Identifier: Apache-2.0
public import FoundationEssentials
public import HTTP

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

    /// The first of the variables that is set and not empty.
    func variable(_ names: String...) -> String? {
        names.lazy.compactMap { environment[$0] }.first { !$0.isEmpty }
    }
}
