// SPDX-License-Identifier: Apache-2.0
import Core
import SystemPackage
import Testing

@testable import Clouds
@testable import LocalProvider

@Suite struct LocalToolsTests {
    @Test("a missing program shows before any machine is given up")
    func missingTool() async {
        var cloud = LocalCloud()
        cloud.tools = ["no-such-program"]
        let desired = DesiredCloud(
            clusterName: "tools.example.com",
            networkCIDR: "10.3.0.0/24",
            store: "",
            fileRepository: "",
            machines: [],
            volumes: []
        )
        let failure = await #expect(throws: Failure.self) { try await cloud.prepare(desired) }
        #expect(failure?.code == "tool-missing")
    }
}
