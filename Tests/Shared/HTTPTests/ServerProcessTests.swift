// SPDX-License-Identifier: Apache-2.0
import TestSupport
import Testing

struct ServerProcessTests {
    @Test(.tier(.integration)) func aServerThatDoesNotStartIsQuoted() async {
        let error = await #expect(throws: ServerProcess.NotStarted.self) {
            try await ServerProcess.run(["sh", "-c", "echo the port is taken >&2"]) { _ in }
        }
        #expect(error?.description.hasSuffix("the port is taken") == true)
    }
}
