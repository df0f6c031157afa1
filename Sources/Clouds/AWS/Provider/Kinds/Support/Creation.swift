// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Core
import FoundationEssentials

/// A call that creates a resource of EC2, which a run may want to make again because no listing shows the result.
struct Creation: Sendable {
    /// The calls that take a client token.
    static let idempotent: Set<String> = [
        "CreateEgressOnlyInternetGateway", "CreateLaunchTemplate", "CreateLaunchTemplateVersion", "CreateNatGateway",
        "CreateRouteTable", "CreateVolume",
    ]

    let action: String
    /// These include the tag with the object's name.
    let parameters: JSONValue
    /// Random, since EC2 answers a token with its first resource even after that has been deleted.
    let token = UUID().uuidString
    /// `nil` while the outcome is unknown.
    var answer: AWSAnswer?
}

extension AWSAccount {
    /// Makes a call unless it has been answered in this run; one that has not is repeated with the same token.
    func createOnce(_ action: String, _ parameters: JSONValue) async throws -> AWSAnswer {
        let place = creations.firstIndex { $0.action == action && $0.parameters == parameters } ?? creations.count
        if place == creations.count { creations.append(Creation(action: action, parameters: parameters)) }
        if let answer = creations[place].answer { return answer }
        var request = parameters
        if Creation.idempotent.contains(action) { request["ClientToken"] = .string(creations[place].token) }
        let answer = try await ec2(action, request)
        creations[place].answer = answer
        return answer
    }
}
