// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import NodeProtocols
import NodeTasks
import NodeTesting
import SystemPackage
import Testing

@testable import NodeBuilders

@Suite struct PrivateDirectoryTests {
    @Test(arguments: [true, false]) func onlyRootEnters(isInUse: Bool) async throws {
        let (node, folder) = (FakeNode(), FilePath("/opt/claims"))
        var inputs = Samples.inputs("1.30.0", .node)
        inputs.config.privateDirectories = [folder.string]
        if isInUse { try await DirectoryTask(folder.appending("orders"), mode: 0o777).converge(on: node) }
        let task = try #require(NodeGraph.tasks(for: inputs).compactMap { $0 as? PrivateDirectoryTask }.first)
        try await task.converge(on: node)
        let status = try await node.status(of: folder)
        #expect(status?.mode == 0o700 && status?.uid == 0)
        #expect(try await node.status(of: folder.appending("orders"))?.mode == (isInUse ? 0o777 : nil))
    }
}
