// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import StateStore

/// Takes the advice to revert out of a report if that revert would be refused; machines give it without knowing.
struct RevertAdvice {
    let clusterName: String
    let repository: ClusterRepository
    let world: any World

    func checked(_ report: ValidationReport) async -> ValidationReport {
        var report = report
        let messages = (report.problems + report.warnings).map(\.message)
        let numbers = Set(messages.flatMap { $0.matches(of: /revert (\d+) --name/) }.compactMap { Int($0.1) })
        let commands = UpdateCommands(clusterName: clusterName)
        for number in numbers.sorted() {
            guard let reason = await refusal(ofRevertTo: number) else { continue }
            let advice =
                "\(commands.update) once you have corrected the spec (there is no way back to generation \(number): \(reason))"
            func corrected(_ problem: ValidationReport.Problem) -> ValidationReport.Problem {
                var problem = problem
                problem.message.replace(commands.revert(to: number), with: advice)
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
            try await ClusterUpdate(request, in: world).checkReleases()
            return nil
        } catch is StoreError {
            return nil
        } catch {
            return CommandFailure.lines(of: error).first
        }
    }
}
