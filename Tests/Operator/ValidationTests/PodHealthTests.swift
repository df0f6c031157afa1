// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines

@Suite struct PodHealthTests {
    @Test(arguments: ["containerStatuses", "initContainerStatuses"], ["ErrImagePull", "ImagePullBackOff"])
    func aRefusedPullNamesTheImageTheAnswerAndTheRemedy(list: String, reason: String) throws {
        let text = """
            {"metadata": {"namespace": "kube-system", "name": "dns"}, "status": {"phase": "Pending", "\(list)": [
            {"image": "example.com/dns:1", "state": {"waiting": {"reason": "\(reason)", "message": "403\\nForbidden"}}}]}}
            """
        let message = try #require(PodHealth.problem(of: try JSONValue(parsing: Array(text.utf8)))).message
        #expect(message.contains("cannot pull example.com/dns:1 (403 Forbidden)") && message.contains("dockerconfig"))
    }
}
