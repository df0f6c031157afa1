// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeBuilders
import NodeOS
import Testing

/// Changes that a machine does not make by itself.
@Suite struct AttendedChangeTests {
    private let old = Samples.config("1.24.3", .node)

    private func change(_ body: (inout NodeConfig) -> Void) -> DisruptiveChange? {
        var new = old
        body(&new)
        return DisruptiveChange(from: old, to: new)
    }

    @Test func nearlyEverythingNeedsNobody() {
        #expect(
            change {
                $0.kubernetesVersion = "1.24.17"
                $0.nodeLabels = [:]
                $0.taints = ["a=b:NoSchedule"]
                $0.sysctls = ["vm.max_map_count": "1"]
                $0.flags = ["kubelet": ["max-pods": "10"]]
                $0.certificateAuthorities["kubernetes-ca"] = "both\n"
                $0.network.apiAddress = "10.0.0.254"
                $0.packages = ["jq"]
            } == nil
        )
    }

    @Test func anotherMinorNeedsADrain() throws {
        let change = try #require(change { $0.kubernetesVersion = "1.25.0" })
        let failure = change.failure(of: "node-1", in: "demo.example.com", generation: 7, cloud: nil)
        #expect(failure.code == "waits-for-operator")
        #expect(
            failure.message == "node-1 cannot follow generation 7 by itself: the node has to be drained first, because"
                + " Kubernetes changes from 1.24.3 to 1.25.0"
        )
        let hint = try #require(failure.hint)
        #expect(hint.contains("kopslite toolbox exec node-1 --name demo.example.com -- nodeup apply"))
    }

    @Test func anotherRuntimeOrRoleNeedsAnotherMachine() throws {
        for change in [change { $0.containerRuntime = .docker }, change { $0.role = .controlPlane }] {
            let hint = try #require(
                change?.failure(of: "node-1", in: "demo.example.com", generation: 7, cloud: nil).hint
            )
            #expect(hint.contains("kopslite delete instance node-1 --name demo.example.com;"))
        }
    }
}
