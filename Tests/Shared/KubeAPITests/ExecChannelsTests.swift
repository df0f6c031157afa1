// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import KubeAPI

@Suite struct ExecChannelsTests {
    private static let long = [UInt8](repeating: 7, count: 300)
    /// An empty first message, output in two fragments with a ping between them, errors, the status, and the close.
    private static let frames: [[UInt8]] = [
        [0x82, 1, 1], [0x02, 2, 1, 5], [0x89, 1, 9], [0x80, 126, 1, 44] + long, [0x82, 2, 2, 8],
        [0x82, 127, 0, 0, 0, 0, 0, 0, 0, 2, 3, 6], [0x88, 2, 3, 232],
    ]

    @Test func messagesAreSortedByTheirChannels() {
        let channels = ExecChannels(frames: Array(Self.frames.joined()))
        #expect(channels.output == [5] + Self.long && channels.status == [6])
    }

    @Test func aStreamThatIsCutAnywhereGivesOnlyWhatHasArrived() {
        let bytes = Array(Self.frames.joined())
        for count in 0..<bytes.count - 4 {
            let channels = ExecChannels(frames: Array(bytes.prefix(count)))
            #expect(([5] + Self.long).starts(with: channels.output) && channels.status.isEmpty)
        }
        #expect(ExecChannels(frames: [0x82, 127] + [UInt8](repeating: 255, count: 9)).output.isEmpty)
    }
}
