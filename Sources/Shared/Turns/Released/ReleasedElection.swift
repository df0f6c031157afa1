// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import KubeAPI

extension TrialAdmission {
    /// A worker's way ahead in a generation of 0.3.0, whose control planes give no grants.
    ///
    /// It goes by the Nodes alone, and looks again once it has said that it begins.
    func elect(for request: Trial, as own: TrialNode) async throws -> Obstacle? {
        func objection() async throws -> Obstacle? {
            let nodes: [TrialNode]
            do {
                nodes = try await turn.api.nodes(at: "/api/v1/nodes").map(TrialNode.init)
            } catch let error as KubeError where error.code == 403 {
                return nil
            }
            return Waves(nodes: nodes, state: TurnState(), now: turn.now(), rules: turn.rules)
                .objection(to: request, of: own)
        }
        if let obstacle = try await objection() { return obstacle }
        try await force(request)
        guard let obstacle = try await objection() else { return nil }
        try await finish(request.entering(.withdrawn, at: turn.now()))
        return obstacle
    }
}
