// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import NodeTasks
import TestSupport
import Testing

/// What keeps a machine safe, beyond the settings of a control plane that `Tests/cis/check` judges.
@Suite struct MachineSafetyTests {
    @Test(.tier(.integration)) func aWorkersKubeletHasTheJudgedSettingsInEveryMinor() throws {
        for minor in KubernetesVersion.supportedMinors {
            let (judged, worker) = (try settings(minor, .controlPlane), try settings(minor, .node))
            let differing = judged.symmetricDifference(worker).filter { $0.hasPrefix("kubelet ") }
            let ofTheRole = ["kubelet staticPodPath=", "kubelet registerWithTaints="]
            let others = differing.filter { line in !ofTheRole.contains { line.hasPrefix($0) } }
            #expect(others.isEmpty, "1.\(minor)")
            for file in [
                "/etc/systemd/system/kubelet.service", "/var/lib/kubelet/config.json",
                "/var/lib/kubelet/bootstrap-kubeconfig",
            ] {
                #expect(worker.contains("\(file) 0600 root:root"), "1.\(minor)")
            }
        }
    }

    @Test(arguments: ["audit-policy-file", "audit-webhook-config-file"], [false, true])
    func aDeclaredAuditFileIsWrittenAndMounted(flag: String, usesKubeadm: Bool) throws {
        let path = "/srv/audit.yaml"
        var inputs = Samples.inputs("1.30.6", .controlPlane)
        inputs.config.flags["kube-apiserver"] = [flag: path]
        inputs.config.files = [NodeFile(path: path, mode: 0o644, contents: Data("{}".utf8))]
        let text = try plan(usesKubeadm ? Samples.withKubeadm(inputs) : inputs)
        let own =
            usesKubeadm
            ? [#""\#(flag)" : "\#(path)""#, #""hostPath" : "\#(path)""#]
            : ["--\(flag)=\(path)", #""path" : "\#(path)""#]
        let missing = (own + ["root:root \(path)\n", #""mountPath" : "\#(path)""#]).filter { !text.contains($0) }
        #expect(missing == [])
    }

    /// The delay is the same every time, so it shifts a machine's checks without lengthening their period.
    @Test(arguments: InstanceRole.allCases)
    func aRevokedKeyIsNoticedWithinAMinute(role: InstanceRole) throws {
        let tasks = try plan(Samples.inputs("1.30.6", role)).split(separator: "\n\n")
        let found = tasks.first { $0.hasPrefix("service:nodeup-follow.timer\n") }
        let timer = try #require(found)
        let lines = [
            "running, enabled", "| OnCalendar=minutely", "| RandomizedDelaySec=59", "| FixedRandomDelay=true",
            "| AccuracySec=1",
        ]
        for line in lines { #expect(timer.contains("\(line)\n")) }
    }

    private func plan(_ inputs: NodeInputs) throws -> String {
        PlanText.render(try NodeTaskGraph(try NodeGraph.tasks(for: inputs)))
    }

    private func settings(_ minor: Int, _ role: InstanceRole) throws -> Set<String> {
        Set(try NodeGraph.tasks(for: Samples.inputs("1.\(minor).0", role)).flatMap { try Settings.of($0) })
    }
}
