// SPDX-License-Identifier: Apache-2.0
import NodeOS
import SystemPackage
import Testing

@Suite struct FilePathTests {
    @Test func bytesAgreeWithComponents() {
        let paths: [FilePath] = [
            "", "/", "/a", "/a/", "//a", "/ab", "/a/b", "/a//b/c", "/a/./b", "/a/..", "a", "a/b", ".",
        ]
        for path in paths {
            #expect(path.parent == path.removingLastComponent(), "\(path)")
            for other in paths { #expect(path.isWithin(other) == path.starts(with: other), "\(path) in \(other)") }
        }
    }
}
