// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import HTTP
import ObjectStores
import Synchronization
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Toolbox

/// The consoles in a dump of a cluster on AWS.
struct AWSConsolesTests {
    /// Refuses every call for the latest output.
    private final class EC2: HTTPClient {
        private let code: String
        private let count = Mutex(0)

        init(refusingWith code: String) { self.code = code }

        var calls: Int { count.withLock { $0 } }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            count.withLock { $0 += 1 }
            if String(decoding: request.body, as: UTF8.self).contains("Latest=") { return AWSWire.refusal(400, code) }
            return HTTPResponse(status: 200, body: Array("<Response><output>Ym9vdA==</output></Response>".utf8))
        }
    }

    private func consoles(of ec2: EC2) async -> DumpFiles {
        let environment = ["AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing"]
        let context = StoreContext(http: ec2, environment: environment, clock: TestClock())
        let cloud = AWSCloud { _ in AWSClient(region: "us-east-1", context: context) }
        return await MachineConsoles(cloud: cloud, cluster: "demo").files(
            of: (1...20).map { "i-\($0)" }
        )
    }

    @Test("machines without the latest output give that of their last boot") func older() async {
        let files = await consoles(of: EC2(refusingWith: "UnsupportedOperation"))
        #expect(files.contents.count == 20)
        #expect(files.contents["machines/i-20/console.log"] == Array("boot".utf8))
    }

    @Test("a missing permission costs one call, and is named once") func denied() async {
        let ec2 = EC2(refusingWith: "UnauthorizedOperation")
        let files = await consoles(of: ec2)
        #expect(ec2.calls == 1)
        #expect(files.omissions.filter { $0.contains("GetConsoleOutput") }.count == 1)
    }
}
