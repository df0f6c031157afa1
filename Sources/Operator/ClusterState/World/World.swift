// SPDX-License-Identifier: Apache-2.0
import Assets
package import Clouds
package import ClusterAPI
package import Core
package import Foundation
package import HTTP
package import StateStore
package import SystemPackage

/// Everything outside the process that operations use; ``LiveWorld`` is the real one.
package protocol World: Sendable {
    var clock: any Clock<Duration> { get }
    /// The current time.
    var now: Date { get }
    var environment: [String: String] { get }
    /// Who is recorded as the author of generations, as `user@host`.
    var author: String { get }
    /// Where this operator's keyrings are kept by default; `nil` keeps them in the state store.
    var keyringDirectory: String? { get }
    /// The client for file repositories.
    var http: any HTTPClient { get }
    /// Runs programs on bare-metal machines.
    var shell: any RemoteShell { get }

    /// Opens the store at a URL with a machine's credentials file, or with the operator's credentials for `nil`.
    func store(at url: String, credentialsFile: String?) throws -> any StateStore
    /// nodeup or protokube as it was installed along with this program; `nil` if it was not.
    ///
    /// The plain names are those for amd64, and `arm64/nodeup` is the other nodeup.
    func agent(named name: String) throws -> [UInt8]?
    /// The embedded cloud, given its name; throws for any other.
    func cloud(named name: String) throws -> any Cloud
    /// A cluster's API server, accessed as an administrator.
    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) async throws -> any KubernetesAPI
    /// Whether this host's resolver says that a DNS name does not exist; `false` if it does not answer.
    func isUnknownToResolver(_ name: String) async -> Bool
    /// A new administrator's certificate for a cluster's API server.
    func adminCredentials(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        lifetime: Duration
    ) async throws -> AdminCredentials
}

extension World {
    /// The client for digests, channels, manifests and charts, which repeats what has failed.
    package var downloads: any HTTPClient { PatientClient(http, on: clock) }

    /// Starts a stopwatch; the result returns the elapsed time.
    package func stopwatch() -> () -> Duration { clock.stopwatch() }

    /// Opens the store at a URL with the operator's credentials.
    package func store(at url: String) throws -> any StateStore { try store(at: url, credentialsFile: nil) }

    /// Returns `false`, for worlds without a resolver.
    package func isUnknownToResolver(_ name: String) async -> Bool { false }

    /// The directory for downloads and the local cloud's base images.
    package var cacheDirectory: FilePath { FilePath(environment["KOPSLITE_CACHE"] ?? "/var/cache/kopslite") }

    /// The directory for downloads that need no root.
    package var userCache: FilePath {
        func path(_ variable: String) -> String? { environment[variable].flatMap { $0.hasPrefix("/") ? $0 : nil } }
        let standard = (path("XDG_CACHE_HOME") ?? (path("HOME") ?? NSHomeDirectory()) + "/.cache") + "/kopslite"
        let named = environment["KOPSLITE_CACHE"].flatMap { $0.isEmpty ? nil : $0 }
        return FilePath(FileManager.default.currentDirectoryPath).pushing(FilePath(named ?? standard))
    }
}

/// The API server's operations that commands need.
package protocol KubernetesAPI: Sendable {
    /// The object or list at a path, such as `/api/v1/nodes`.
    func get(_ path: String) async throws -> JSONValue
    /// Deletes an object; a missing one is not an error.
    func delete(_ path: String) async throws
    /// Deletes an object only if it has not changed since it was read; a missing one is an error.
    func delete(_ path: String, ifStill object: JSONValue) async throws
    /// Changes fields of an existing object (JSON merge patch, RFC 7386).
    func merge(_ patch: JSONValue, into path: String) async throws
    /// Posts an object to a collection, or to a subresource such as a pod's `eviction`.
    func create(_ object: JSONValue, in path: String) async throws
    /// What the only container of the pod at a path has printed.
    func log(ofPod path: String) async throws -> String
    /// An answer that is no object, such as a file below a node's `proxy/logs`.
    func text(at path: String) async throws -> String
    /// Runs a command in the only container of the pod at a path, and returns its standard output.
    func exec(_ command: [String], inPod path: String) async throws -> String
    /// Whether a node's kubelet answers a new connection from the API server in time; throws what that server says instead.
    func reachesKubelet(of node: String, within limit: Duration) async throws -> Bool
}

/// The credentials in a kubeconfig.
package struct AdminCredentials: Sendable, CustomStringConvertible {
    /// The API server's URL, such as `https://api.demo.example.com`.
    package var server: String
    /// The name to verify if the URL contains an IP address.
    package var serverName: String?
    /// The trusted CA certificates, PEM.
    package var authorities: String
    /// The client certificate, PEM.
    package var certificate: String
    /// Its private key, PEM.
    package var privateKey: String

    /// Excludes the private key.
    package var description: String { "<credentials for \(server)>" }
}
