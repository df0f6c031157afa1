// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Foundation
import ClusterAPI
import StateStore

/// Everything outside the program that commands use, so that tests can replace it.
struct Session: Sendable {
    var console: Console
    var environment: [String: String]
    /// The clock for waiting.
    var clock: any Clock<Duration>
    /// The current time.
    var now: @Sendable () -> Date
    /// The contents of a file, or of standard input for `-`.
    var readFile: @Sendable (String) throws -> [UInt8]
    /// Opens the store at a URL.
    var openStore: @Sendable (String) throws -> any StateStore
    /// The cloud with the given name.
    var cloud: @Sendable (String) throws -> any Cloud
    /// A cluster's API server, accessed as an administrator.
    var kubeAPI: @Sendable (ClusterRepository, ResolvedCluster) async throws -> any KubeReading
    /// A new administrator's certificate, valid for the given time.
    var adminCredentials: @Sendable (ClusterRepository, ResolvedCluster, Duration) async throws -> AdminCredentials
    /// Every file a cluster's machines download, as its file repository has them now.
    var assets: @Sendable (ResolvedCluster) async throws -> AssetLock
    /// Copies the files in a lock file to a store, reporting each.
    var mirror: @Sendable (AssetLock, any StateStore, @escaping @Sendable (String) -> Void) async throws -> Void
    /// The checks of a cluster's reads, writes and downloads.
    var preflight: @Sendable (ClusterRepository, ResolvedCluster) -> Preflight
    /// Plans an update of a cluster, and applies it if it is confirmed.
    var update: @Sendable (UpdateRequest, Session) async throws -> Void
}

/// An update of a cluster.
struct UpdateRequest: Sendable {
    /// Where the specs are.
    var repository: ClusterRepository
    /// The completed and validated specs.
    var cluster: ResolvedCluster
    /// Whether to apply the update; otherwise it is only shown.
    var isConfirmed: Bool
    /// Whether to publish the changes without managing machines.
    var leavesMachines = false
    /// The generation to revert to; `nil` for none.
    var past: PastGeneration?
    /// New specs that replace those in the store; `nil` for none.
    var edit: DeclarationEdit?
    /// Whether machines that cannot apply the change in place will be replaced.
    var isByReplacement = false
}

/// The API server's operations that commands need.
protocol KubeReading: Sendable {
    /// The object or list at a path, such as `/api/v1/nodes`.
    func get(_ path: String) async throws -> JSONValue
    /// Deletes an object; a missing one is not an error.
    func delete(_ path: String) async throws
}

/// The credentials in a kubeconfig.
struct AdminCredentials: Sendable, CustomStringConvertible {
    /// The API server's URL, such as `https://api.demo.example.com`.
    var server: String
    /// The name to verify if the URL contains an IP address.
    var serverName: String?
    /// The trusted CA certificates, PEM.
    var authorities: String
    /// The client certificate, PEM.
    var certificate: String
    /// Its private key, PEM.
    var privateKey: String

    /// Excludes the private key.
    var description: String { "<credentials for \(server)>" }
}
