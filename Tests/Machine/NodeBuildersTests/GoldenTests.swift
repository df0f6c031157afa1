// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import NodeBuilders
import NodeOS
import NodeTasks
import SystemPackage
import Testing

/// Compares the tasks of a node and the add-ons of a cluster with reviewed text.
///
/// `UPDATE_GOLDEN=1` rewrites the files and still fails, so that every change is reviewed.
@Suite struct GoldenTests {
    struct Case: Sendable, CustomTestStringConvertible {
        let version: String
        let runtime: ContainerRuntime
        let cgroupVersion: Int
        let isContainer: Bool
        var testDescription: String { "\(version) \(runtime)" }

        func inputs(_ role: InstanceRole) -> NodeInputs {
            Samples.inputs(version, role, runtime, cgroupVersion: cgroupVersion, isContainer: isContainer)
        }
    }

    static let cases = [
        Case(version: "1.20.2", runtime: .docker, cgroupVersion: 1, isContainer: true),
        Case(version: "1.24.17", runtime: .containerd, cgroupVersion: 2, isContainer: false),
        Case(version: "1.30.6", runtime: .containerd, cgroupVersion: 2, isContainer: false),
        Case(version: "1.36.4", runtime: .containerd, cgroupVersion: 1, isContainer: false),
    ]

    @Test(arguments: cases, InstanceRole.allCases)
    func tasksAreAsReviewed(item: Case, role: InstanceRole) throws {
        let inputs = item.inputs(role)
        let graph = try NodeTaskGraph(try NodeGraph.tasks(for: inputs))
        try compare(PlanText.render(graph), with: "\(item.version)-\(role.rawValue).txt")
    }

    /// The differences between a cluster with three control-plane machines and one with a single one.
    @Test(arguments: cases, InstanceRole.allCases)
    func threeControlPlanesDifferAsReviewed(item: Case, role: InstanceRole) throws {
        let inputs = Samples.inputs(item.version, role, item.runtime, cgroupVersion: item.cgroupVersion)
        let text = PlanText.difference(
            from: try NodeTaskGraph(try NodeGraph.tasks(for: inputs)),
            to: try NodeTaskGraph(try NodeGraph.tasks(for: Samples.ofThree(inputs)))
        )
        try compare(text, with: "three-\(role.rawValue).txt")
    }

    /// The tasks that differ with kubeadm, for each API version of its configuration.
    @Test(arguments: [cases[0], cases[2], cases[3]], InstanceRole.allCases)
    func kubeadmIsAsReviewed(item: Case, role: InstanceRole) throws {
        let inputs = item.inputs(role)
        let texts = try [inputs, Samples.withKubeadm(inputs)].map {
            PlanText.render(try NodeTaskGraph(try NodeGraph.tasks(for: $0))).split(separator: "\n\n")
        }
        let text = texts[1].filter { !texts[0].contains($0) }.joined(separator: "\n\n")
        try compare(text + "\n", with: "\(item.version)-kubeadm-\(role.rawValue).txt")
    }

    /// What `Tests/cis/check` judges: each setting of a control-plane machine, with the minors that have it.
    @Test func settingsOfEveryMinorAreAsReviewed() throws {
        var minors: [String: [Int]] = [:]
        for minor in KubernetesVersion.supportedMinors {
            for task in try NodeGraph.tasks(for: Samples.inputs("1.\(minor).0", .controlPlane)) {
                for setting in try Settings.of(task) { minors[setting, default: []].append(minor) }
            }
        }
        let lines = minors.sorted { $0.key < $1.key }.map { setting, minors in
            #expect(minors == Array(minors[0]..<minors[0] + minors.count), "\(setting) comes and goes")
            return "\(minors[0])-\(minors[0] + minors.count - 1) \(setting)\n"
        }
        try compare(lines.joined(), with: "settings.txt")
    }

    private func compare(_ text: String, with name: String) throws {
        let path = FilePath(#filePath).removingLastComponent().appending("Golden").appending(name)
        let expected = try? String(contentsOfFile: path.string, encoding: .utf8)
        guard expected != text else { return }
        guard ProcessInfo.processInfo.environment["UPDATE_GOLDEN"] == "1" else {
            let difference = firstDifference(expected ?? "", text)
            Issue.record("\(name) differs from the golden file at line \(difference); UPDATE_GOLDEN=1 rewrites it")
            return
        }
        try text.write(toFile: path.string, atomically: true, encoding: .utf8)
        Issue.record("rewrote \(name); review it and run again without UPDATE_GOLDEN")
    }

    private func firstDifference(_ old: String, _ new: String) -> String {
        let (old, new) = (
            old.split(separator: "\n", omittingEmptySubsequences: false),
            new.split(separator: "\n", omittingEmptySubsequences: false)
        )
        let line = zip(old, new).prefix { $0 == $1 }.count
        return "\(line + 1): '\(line < old.count ? old[line] : "")' became '\(line < new.count ? new[line] : "")'"
    }
}
