// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import Testing

@testable import Machines
@testable import NodeAPI

struct UbuntuLoginTests {
    @Test func theUserIsAddedBeforeAnythingIsDownloaded() throws {
        let source = "https://a.org/nodeup"
        let script = try UserData.script(
            store: "s3://a",
            clusterName: "a.example.com",
            instanceGroup: "nodes",
            trust: [],
            nodeup: .init(name: "nodeup", sha256: "0", size: nil, path: "", sources: [source], roles: []),
            platform: "aws"
        )
        let lines = UbuntuLogin.adding(to: script).split(separator: "\n")
        let added = try #require(lines.firstIndex { $0.contains("useradd") })
        let downloaded = try #require(lines.firstIndex { $0.contains(source) })
        #expect(added < downloaded)
        #expect(!script.contains("useradd"))
    }

    @Test func aBastionGetsItToo() {
        #expect(UbuntuLogin.adding(to: "#!/bin/sh\n").hasPrefix("#!/bin/sh\nif "))
    }
}
