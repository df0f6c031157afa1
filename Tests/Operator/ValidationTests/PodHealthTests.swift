// SPDX-License-Identifier: Apache-2.0
import Core
import Operations
import Testing

@testable import ClusterOperations
@testable import ClusterState
@testable import CommandTesting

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
