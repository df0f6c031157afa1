// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS

extension NodeInputs {
    /// The API server, accessed with kubelet's certificate.
    func apiClient(
        on node: any NodeReader,
        http: any HTTPClient,
        timeouts: Timeouts = KubeClient.timeouts
    ) async throws -> KubeClient {
        KubeClient(
            endpoint: "https://\(config.network.apiHost):\(config.network.apiPort)",
            identity: try await nodeIdentity(on: node),
            http: http,
            timeouts: timeouts
        )
    }

    /// Reads kubelet's certificate, which has to be done each time, since it is renewed.
    func nodeIdentity(on node: any NodeReader) async throws -> TLSIdentity {
        var pem = ""
        for path in NodePaths.nodeIdentity(of: config.role) {
            guard let text = try await node.text(at: path) else {
                throw Failure(.waiting, code: "kubelet-certificate-awaited", "kubelet has no certificate yet")
            }
            pem += text + "\n"
        }
        return TLSIdentity(
            authorities: config.certificateAuthorities[KeysetName.kubernetes] ?? "",
            certificate: pem,
            privateKey: pem
        )
    }
}
