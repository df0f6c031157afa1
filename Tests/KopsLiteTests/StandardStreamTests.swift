// SPDX-License-Identifier: Apache-2.0

import SystemPackage
import Testing

@testable import KopsLite

struct StandardStreamTests {
    @Test(arguments: ["/dev/full", "/dev/null"]) func lostOutputIsRemembered(path: String) throws {
        let file = try FileDescriptor.open(FilePath(path), .writeOnly)
        defer { try? file.close() }
        let stream = StandardStream(file)
        stream.write("text")
        #expect((stream.failure != nil) == (path == "/dev/full"))
    }
}
