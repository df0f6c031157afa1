// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import HTTP
import KubeAPI
import NodeBuilders
import NodeOS

/// The cluster's Node objects, of which a machine can only change its own.
protocol NodeRegistry: Sendable {
    func nodes() async throws -> [JSONValue]
    /// This machine's Node; `nil` if it has not registered.
    func own() async throws -> JSONValue?
    /// Sets an annotation of this machine's Node.
    func annotate(_ name: String, _ value: String) async throws
}

/// The API server, accessed with kubelet's certificate.
struct LiveNodeRegistry: NodeRegistry {
    let inputs: NodeInputs
    let node: any NodeReader
    let http: any HTTPClient

    func nodes() async throws -> [JSONValue] { try await client().list("/api/v1/nodes") }

    func own() async throws -> JSONValue? { try await client().get(path) }

    func annotate(_ name: String, _ value: String) async throws {
        let patch: JSONValue = ["metadata": ["annotations": .object([name: .string(value)])]]
        try await client().merge(patch, into: path)
    }

    private var path: String { "/api/v1/nodes/\(inputs.boot.instance)" }

    /// Reads the certificate each time, since it is renewed.
    private func client() async throws -> KubeClient {
        var pem = ""
        for path in NodePaths.nodeIdentity(of: inputs.config.role) {
            guard try await node.status(of: path) != nil else {
                throw Failure(.waiting, code: "kubelet-certificate-awaited", "kubelet has no certificate yet")
            }
            pem += String(decoding: try await node.read(path), as: UTF8.self) + "\n"
        }
        let network = inputs.config.network
        let authorities = inputs.config.certificateAuthorities[KeysetName.kubernetes] ?? ""
        let identity = TLSIdentity(authorities: authorities, certificate: pem, privateKey: pem)
        return KubeClient(endpoint: "https://\(network.apiHost):\(network.apiPort)", identity: identity, http: http)
    }
}
