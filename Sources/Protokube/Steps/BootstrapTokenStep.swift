// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders

/// Keeps the Secret of the bootstrap token, with which workers join, in the API server.
///
/// - Source: Kubernetes' documentation, "Authenticating with Bootstrap Tokens". The token's user belongs to the group
///   `system:bootstrappers`, whose permissions come from the add-on `bootstrap`.
struct BootstrapTokenStep: Step {
    let nodeState: NodeState
    let api: any ControlPlaneAPI

    let name = "bootstrap-token"
    let activity = "publishing the bootstrap token"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(180)

    func converge(_ observer: any StepObserver) async throws {
        let inputs = try await nodeState.inputs()
        let secret = try Self.secret(for: inputs.bootstrapToken, of: inputs.config.clusterName)
        do {
            _ = try await api.apply(secret)
        } catch let error as AddonError {
            throw Failure(
                error.isTransient ? .transient : .permanent,
                code: "bootstrap-token-refused",
                "the Secret with the bootstrap token could not be applied",
                cause: error
            )
        }
    }

    /// The Secret for a token.
    ///
    /// - Throws: ``Failure`` `bootstrap-token-invalid` (permanent), which does not quote the token.
    static func secret(for token: String, of cluster: String) throws -> JSONValue {
        let parts = token.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[0].utf8.count == 6, parts[1].utf8.count == 16,
            parts.joined().utf8.allSatisfy({ (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) })
        else {
            throw Failure(
                .permanent,
                code: "bootstrap-token-invalid",
                "the sealed bootstrap token does not match [a-z0-9]{6}.[a-z0-9]{16}",
                hint: "publish a new one with `kopslite update cluster \(cluster) --yes`, then run `nodeup apply`"
            )
        }
        let values = [
            "token-id": String(parts[0]), "token-secret": String(parts[1]), "usage-bootstrap-authentication": "true",
            "usage-bootstrap-signing": "true", "description": "Machines of this cluster join with it.",
        ]
        return [
            "apiVersion": "v1", "kind": "Secret", "type": "bootstrap.kubernetes.io/token",
            "metadata": ["name": .string("bootstrap-token-\(parts[0])"), "namespace": "kube-system"],
            "data": .object(values.mapValues { .string(Data($0.utf8).base64EncodedString()) }),
        ]
    }
}
