// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import StateStore

/// Takes the advice to revert out of a report if that revert would be refused; machines give it without knowing.
package struct RevertAdvice {
    private let clusterName: String
    private let repository: ClusterRepository
    private let world: any World

    package init(for clusterName: String, in repository: ClusterRepository, _ world: any World) {
        (self.clusterName, self.repository, self.world) = (clusterName, repository, world)
    }

    package func checked(_ report: ValidationReport) async -> ValidationReport {
        var report = report
        for number in Set((report.problems + report.warnings).compactMap(\.revertTo)).sorted() {
            guard let reason = await refusal(ofRevertTo: number) else { continue }
            let revert = MachineAdvice(for: clusterName, nil).reverting(to: number)
            let advice =
                "\(UpdateCommands(clusterName: clusterName).update) once you have corrected the spec (there is no way back to generation \(number): \(reason))"
            func corrected(_ problem: ValidationReport.Problem) -> ValidationReport.Problem {
                guard problem.revertTo == number else { return problem }
                var problem = problem
                // An agent of another release may have other words for it.
                if !problem.message.contains(revert) { problem.message += "; run \(revert)" }
                problem.message.replace(revert, with: advice)
                return problem
            }
            report.problems = report.problems.map(corrected)
            report.warnings = report.warnings.map(corrected)
        }
        return report
    }

    /// `nil` also if the store cannot be read just now, which the revert would say itself.
    private func refusal(ofRevertTo number: Int) async -> String? {
        do {
            let request = try await UpdateRequest(reverting: clusterName, to: number, in: repository)
            try await SourceCheck(context: UpdateContext(request, in: world)).checkReleases()
            return nil
        } catch is StoreError {
            return nil
        } catch {
            return CommandFailure.lines(of: error).first
        }
    }
}
