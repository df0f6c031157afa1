// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import SystemPackage
import Testing

@testable import NodeOS
@testable import NodeProtocols

/// The system's byte strings, which are text only for people.
@Suite struct TextTests {
    private static let composed: ByteString = "caf\u{E9}"
    private static let decomposed: ByteString = "cafe\u{301}"
    private static let latin = ByteString(bytes: [0x63, 0x61, 0x66, 0xE9])

    @Test func onlyTheSameBytesAreTheSame() {
        let all = [Self.composed, Self.decomposed, Self.latin, "cafe", "caf"]
        for (index, one) in all.enumerated() {
            for (other, another) in all.enumerated() { #expect((one == another) == (index == other)) }
        }
        #expect(Set(all).count == 5)
        #expect(all.sorted() == ["caf", "cafe", Self.decomposed, Self.composed, Self.latin])
        #expect("caf\u{E9}" == "cafe\u{301}" && !"caf\u{E9}".isSpelled(like: "cafe\u{301}"))
        #expect("".isSpelled(like: "") && !"".isSpelled(like: "a"))
    }

    @Test func peopleSeeWhatTheyCanRead() {
        #expect("\(Self.composed)" == "caf\u{E9}" && Self.composed.escaped == #"caf\303\251"#)
        #expect("\(Self.latin)" == #"caf\351"# && Self.latin.text == nil)
        #expect(ByteString("a\nb\u{1B}[1m").description == #"a\012b\033[1m"#)
    }

    @Test func aPathKeepsItsBytes() {
        let path = FilePath("/srv").appending(Self.latin)
        #expect(ByteString(path).bytes == Array("/srv/".utf8) + Self.latin.bytes)
        #expect(FilePath(ByteString(path)) == path)
    }

    /// Splitting and joining must reproduce any file.
    @Test(arguments: Seeded.seeds(200))
    func aFileThatIsNotChangedIsTheSame(seed: UInt64) {
        var random = Seeded(seed)
        let pieces: [[UInt8]] = [[10], [13, 10], [13], [0], [0xE9], [35, 32], Array("a:b".utf8), [9], [0xC3, 0xA9]]
        let bytes = (0..<Int.random(in: 0...12, using: &random)).flatMap { _ in
            pieces.randomElement(using: &random) ?? []
        }
        var file = LineFile(bytes)
        #expect(file.bytes == bytes)
        let count = file.lines.count
        let place = Int.random(in: 0...count, using: &random)
        file.insert(["new"], at: place)
        #expect(LineFile(file.bytes).lines == file.lines && file.lines.count == count + 1)
        file.remove(place..<(place + 1))
        // Adding a line at the end gives the preceding one a newline.
        #expect(file.bytes == bytes || place == count && file.bytes == bytes + [10])
    }
}
