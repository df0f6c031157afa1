// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeOS
import NodeTasks
import Testing

@Suite struct ArchiveWordingTests {
    @Test func aPlanSaysWhatTheHiddenNamesAre() {
        let steps: [ArchiveTask.Step] = [.extract(".a"), .point(from: nil, to: ".a"), .prune(".b")]
        let lines = steps.map { $0.change.description }
        #expect(lines == ["+ unpacked archive  .a", "+ link to archive  .a", "- unused archive  .b"])
        #expect(steps[0].change.note != nil)
    }
}
