// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import FoundationEssentials
import KubeAPI
package import Turns

/// The control planes' turn, as the CLI takes it before it deletes or reboots one.
package struct OperatorTurn {
    private let turn: ControlPlaneTurn

    /// `nil` for fewer than three control planes, of which none can be spared anyway.
    package init?(of cluster: ResolvedCluster, through api: any KubernetesAPI, _ world: any World) {
        guard cluster.etcd.etcdMembers.count >= 3 else { return nil }
        var turn = ControlPlaneTurn(api: OperatorAPI(api: api)) { world.now }
        turn.survey = { try await Self.survey(through: api) }
        self.turn = turn
    }

    /// The turn is not renewed: once the machine is down, the live check keeps the others waiting.
    package func take(for purpose: Turn.Purpose, on machine: String, at address: String) async throws -> Obstacle? {
        try await turn.take(for: purpose, on: machine, at: address)
    }

    package func giveBack(_ purpose: Turn.Purpose, on machine: String) async throws {
        try await turn.giveBack(purpose, on: machine)
    }

    /// The live check of the first protokube that answers, since only they reach etcd.
    ///
    /// If none does, the members' reports in the store decide.
    private static func survey(through api: any KubernetesAPI) async throws -> ControlPlaneSurvey? {
        for node in try await OperatorAPI(api: api).controlPlanes() where node.isReady {
            let path = "/api/v1/nodes/http:\(node.name):\(ControlPlaneSurvey.port)/proxy\(ControlPlaneSurvey.path)"
            let answer: [UInt8]
            // The API server's proxy reports a silent protokube with any status but that of its own throttling.
            do { answer = try await api.get(path).encoded() } catch let error where (error as? KubeError)?.code != 429 {
                continue
            }
            if let survey = try? JSONDecoder().decode(ControlPlaneSurvey.self, from: Data(answer)) { return survey }
        }
        return nil
    }
}

/// The operator's API server, for turns and waves.
struct OperatorAPI: TurnAPI {
    let api: any KubernetesAPI

    func object(at path: String) async throws -> JSONValue? {
        let object = try await api.get(path)
        return object.object == nil ? .none : .some(object)
    }

    func nodes(at path: String) async throws -> [JSONValue] { try await api.items(at: path) }
    func patch(_ path: String, with patch: JSONValue) async throws { try await api.merge(patch, into: path) }
    func post(_ object: JSONValue, to collection: String) async throws { try await api.create(object, in: collection) }
}
