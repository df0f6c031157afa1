// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import NodeTasks

/// What `spec.egressProxy` does to a node.
@Suite struct ProxyTests {
    private static let url = "http://proxy.example.com:3128"

    private func text(of task: any NodeTask) -> String {
        if let service = task as? ServiceTask { return service.definition ?? "" }
        guard let file = task as? FileTask, case .bytes(let bytes) = file.content else { return "" }
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test(arguments: InstanceRole.allCases, ContainerRuntime.allCases)
    func onlyWhatCallsTheOutsideGetsIt(_ role: InstanceRole, _ runtime: ContainerRuntime) throws {
        var inputs = Samples.inputs("1.20.2", role, runtime)
        inputs.config.egressProxy = EgressProxy(url: Self.url, excludes: ["localhost", "10.0.0.0/24"])
        let ofPackages: Set<String> = [
            "file:/etc/apt/apt.conf.d/91kopslite-proxy",
            "file:/etc/systemd/system/\(runtime.rawValue).service.d/kopslite-proxy.conf",
        ]
        for variant in [inputs, Samples.withKubeadm(inputs)] {
            let tasks = try NodeGraph.tasks(for: variant)
            _ = try NodeTaskGraph(tasks)
            let given = Set(tasks.filter { text(of: $0).contains(Self.url) }.map { $0.id.name })
            let others = given.subtracting(ofPackages)
            let areExpected = others.allSatisfy { $0.contains("protokube.service.d") || $0.contains("kube-apiserver") }
            #expect(given.isSuperset(of: ofPackages) && areExpected)
            #expect(others.count == (role == .controlPlane ? 2 : 0))
            for case let task as PackageTask in tasks {
                let before: [String] = task.after.map { $0.name }
                #expect(ofPackages.isSubset(of: before))
            }
        }
    }

    @Test(arguments: InstanceRole.allCases)
    func kubeletAndKubeadmInheritNone(_ role: InstanceRole) throws {
        let tasks = try NodeGraph.tasks(for: Samples.withKubeadm(Samples.inputs("1.30.6", role)))
        let units: [String] = tasks.map { text(of: $0) }.filter { $0.contains("Description=kube") }
        #expect(units.count > 1)
        for unit in units { #expect(unit.contains(UnitText.withoutProxy)) }
    }
}
