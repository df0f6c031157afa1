// SPDX-License-Identifier: Apache-2.0

/// A Kubernetes Lease on something that only one machine may have at a time.
struct MachineLease: Sendable, Equatable {
    /// The machine; empty after the last one has given it back.
    var holder: String
    /// How often the holder has changed.
    var transitions = 0
    /// When the holder acquired it, as the Lease says; `nil` to set it to the current time.
    var acquired: String?
    /// The resource version; `nil` for a Lease that does not exist yet.
    var version: String?
    /// What else has to change together with the holder.
    var note: String?
}

/// Access to a Lease through this machine's own API server: a machine that cannot reach it has no use for the lease.
protocol MachineLeases: Sendable {
    /// Returns when the API server is ready.
    ///
    /// - Throws: ``NotServing`` if it is down or shutting down, ``NotReady`` if one of its checks fails; any other error
    ///   leaves that open.
    func ready() async throws
    /// The Lease; `nil` if there is none.
    func read() async throws -> MachineLease?
    /// Writes the Lease, unless it has changed since `lease` was read.
    ///
    /// - Returns: The Lease as written, with its new version.
    func write(_ lease: MachineLease) async throws -> MachineLease
    /// Gives the Lease back through any API server that answers, because this machine's own may be the reason for it.
    ///
    /// `known` is tried first; it is outdated if the answer to a renewal was lost.
    ///
    /// - Returns: Whether `holder` is known not to have the Lease any more.
    func resign(_ known: MachineLease?, of holder: String) async -> Bool
}

/// Thrown when no machine can write the Lease, because etcd has no space left.
struct WritesRefused: Error {}

/// Thrown when this machine's API server does not serve.
struct NotServing: Error, CustomStringConvertible {
    let description: String
}

/// Thrown when this machine's API server runs but fails a check, as it does whenever etcd takes more than two seconds.
struct NotReady: Error, CustomStringConvertible {
    let description: String
}
