// SPDX-License-Identifier: Apache-2.0
import Addons
import Core

/// This machine's API server, as protokube's steps use it.
protocol ControlPlaneAPI: AddonCluster {
    /// Returns when the API server is ready.
    ///
    /// - Throws: ``Failure`` `api-server-not-ready` (waiting).
    func ready() async throws
    /// The number of API servers behind the Service `kubernetes`.
    ///
    /// - Throws: `AddonError`.
    func servers() async throws -> Int
    /// All registered nodes.
    ///
    /// - Throws: `AddonError`.
    func nodes() async throws -> [JSONValue]
    /// A pod in `kube-system`; `nil` if there is none.
    ///
    /// - Throws: `AddonError`.
    func systemPod(_ name: String) async throws -> JSONValue?
    /// Changes a registered node (JSON merge patch, RFC 7386).
    ///
    /// - Throws: `AddonError`.
    func change(node name: String, by patch: JSONValue) async throws
}
