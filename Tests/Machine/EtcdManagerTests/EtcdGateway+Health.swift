// SPDX-License-Identifier: Apache-2.0
import HTTP

@testable import EtcdManager

extension EtcdGateway {
    private struct Health: Decodable { var health: String }

    /// Whether a member has a quorum and no alarm is raised, according to `GET /health`.
    func isHealthy(_ endpoint: String) async throws -> Bool {
        // The body has the same form for 503 as for 200.
        let response = try await send("GET", "/health", at: endpoint)
        let answer: Health = try Self.decode(response.body, at: endpoint)
        return answer.health == "true"
    }
}
