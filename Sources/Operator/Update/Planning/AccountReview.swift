// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
package import ClusterState
import Core
import Keys

/// Tells an operator in one message all that the account lacks, instead of one thing for each attempt.
package struct AccountReview {
    private let request: UpdateRequest
    private let world: any World

    package init(of request: UpdateRequest, in world: any World) {
        self.request = request
        self.world = world
    }

    /// Runs a step of planning.
    ///
    /// If that is denied, or fails for a new cluster, the error also has the rest.
    package func explaining<Value>(_ step: () async throws -> Value) async throws -> Value {
        do {
            return try await step()
        } catch let failure as Failure where failure.kind == .permanent && !request.options.leavesMachines {
            let isUnpublished = try await CurrentConfiguration(of: request.cluster.name, in: request.repository) == nil
            let isNew = isUnpublished && !request.options.isOfTakeover
            guard isNew || failure.isCloudDenial else { throw failure }
            let survey = await survey(at: isNew ? .unplanned : .existing)
            var rest = lines(of: survey) + survey.notes.map { "note: \($0)" }
            if failure.isCloudDenial, let grant = survey.grantOfAll {
                rest += ["To grant all that the cluster needs, have an administrator run:", "  \(grant)"]
            }
            guard !rest.isEmpty else { throw failure }
            // The hint of a denial grants only that one call.
            let named = survey.lacks.flatMap { $0.text.split { " ,".contains($0) } }.filter(Self.isPermission)
            let isSuperseded = failure.isCloudDenial && named.contains { failure.hint?.contains($0) == true }
            throw CommandFailure(
                reasons: isSuperseded ? [failure.chain] : CommandFailure.lines(of: failure),
                details: rest
            )
        }
    }

    /// The lines to print before a plan creates a cluster's first objects; throws if its machines could not be launched.
    package func warnings(before plan: UpdatePlan) async throws -> [String] {
        guard !plan.isEmpty, let found = plan.found?.inventory,
            found.machines.isEmpty, found.groups.isEmpty, found.volumes.isEmpty
        else { return [] }
        let survey = await survey(at: .planned)
        let notes = survey.notes.map { "note: \($0)" }
        let lines = lines(of: survey)
        guard let heading = lines.first else { return notes }
        guard
            request.options.isPreview || request.options.cloudTarget != nil
                || !survey.lacks.contains(where: \.stopsMachines)
        else {
            throw CommandFailure(
                reasons: ["the machines of \(request.cluster.name) could not all be launched, so nothing was created"],
                details: lines + notes
            )
        }
        return ["warning: \(heading)"] + lines.dropFirst() + notes
    }

    /// Whether a word has the form of `ec2:CreateVpc` or `compute.disks.create`.
    private static func isPermission(_ word: Substring) -> Bool {
        word.wholeMatch(of: /[a-z0-9]+(:[A-Z][A-Za-z]+|\.[A-Za-z]+\.[A-Za-z]+)/) != nil
    }

    private func survey(at stage: AccountSurvey.Stage) async -> AccountSurvey {
        guard let cloud = try? world.cloud(for: request) as? any AccountSurveying else { return AccountSurvey() }
        let isShared = await request.repository.keyringPlace(of: request.cluster.name).belongsInSecretManager()
        let isNew = stage != .existing && !request.options.isOfTakeover
        let cluster = isNew ? request.cluster.keeping(.ofNewCluster(in: request.cluster.facts)) : request.cluster
        return await cloud.survey(for: cluster, at: stage, sharesKeyring: isShared)
    }

    private func lines(of survey: AccountSurvey) -> [String] {
        guard !survey.lacks.isEmpty else { return [] }
        let commands = survey.lacks.flatMap(\.commands)
        return ["for the whole life of \(request.cluster.name), the account lacks this:"]
            + survey.lacks.map { " * \($0.text)" }
            + (commands.isEmpty ? [] : ["To mend it, have an administrator run:"] + commands.map { "  \($0)" })
    }
}
