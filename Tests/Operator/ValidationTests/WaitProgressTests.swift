// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import ClusterState
@testable import Validation

@Suite struct WaitProgressTests {
    private func problems(_ numbers: Range<Int>) -> [ValidationReport.Problem] {
        numbers.map { .init(kind: "Node", name: "control-plane-us-east-1a-\($0)", message: "restart kubelet") }
    }

    @Test(arguments: [1, 3, 500]) func aStartIsOneShortLineWithoutAdvice(count: Int) {
        var progress = WaitProgress()
        let lines = (0..<30).flatMap { progress.lines(about: problems(0..<count), at: .seconds(5 * $0)) }
        #expect(lines.count == 1 && lines.allSatisfy { $0.count <= 80 && !$0.contains("restart") })
    }

    @Test func eachProblemIsLateByItsOwnAgeAndSaidOnce() {
        var progress = WaitProgress()
        _ = progress.lines(about: problems(0..<1), at: .zero)
        _ = progress.lines(about: problems(1..<2), at: .seconds(100))
        #expect(progress.lines(about: problems(1..<2), at: .seconds(200)).isEmpty)
        #expect(
            progress.lines(about: problems(1..<2), at: .seconds(280)).map { $0.hasSuffix("restart kubelet") } == [true]
        )
        #expect(progress.lines(about: problems(1..<2), at: .seconds(290)).isEmpty)
        let cause = ValidationReport.Problem(kind: "Node", name: "control-plane-us-east-1a-1", message: "[disk-full] a")
        #expect(progress.lines(about: [cause], at: .seconds(300)).count == 1)
    }
}
