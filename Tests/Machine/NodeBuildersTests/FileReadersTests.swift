// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import PKI
import SystemPackage
import TestSupport
import Testing

@testable import NodeBuilders
@testable import NodeTasks

/// Checks for every file of every node that programs which read it only once are restarted when it changes.
@Suite struct FileReadersTests {
    /// The tasks of a node for each role and runtime, in the first and last release, in a cluster with three control
    /// planes.
    private static func nodes() throws -> [[any NodeTask]] {
        var nodes: [[any NodeTask]] = []
        for version in ["1.20.2", "1.36.4"] {
            for role in InstanceRole.allCases {
                for runtime in ContainerRuntime.allCases where try KubernetesRelease(version).supports(runtime) {
                    var inputs = Samples.ofThree(Samples.inputs(version, role, runtime))
                    inputs.secrets = ["dockerconfig": [1], "other": [2]]
                    inputs.config.containerd = ContainerdSpec()
                    inputs.config.containerd?.registryMirrors = ["docker.io": ["https://mirror.example.com"]]
                    nodes += try [inputs, Samples.withKubeadm(inputs)].map(NodeGraph.tasks)
                }
            }
        }
        return nodes
    }

    @Test(.tier(.integration)) func everyFileHasReadersOrNone() throws {
        for tasks in try Self.nodes() {
            for task in tasks where !(task is DirectoryTask || task is ServiceTask) {
                for path in task.ownedPaths + task.claims.carries {
                    #expect(FileReaders.of(path) != nil, "the table of readers lacks \(path)")
                }
            }
        }
    }

    @Test(.tier(.integration)) func whoReadsOnceIsStartedAnew() throws {
        for tasks in try Self.nodes() {
            let followed = try Self.followed(tasks)
            for task in tasks {
                for program in Set(task.ownedPaths.flatMap { FileReaders.of($0)?.once ?? [] }) {
                    // protokube restarts etcd's members itself.
                    guard program != .etcd else { continue }
                    #expect(
                        followed[program]?.contains(Self.mark(task)) == true,
                        "\(program) does not restart after \(task.id)"
                    )
                }
            }
        }
    }

    /// For each program, the tasks whose changes restart it.
    private static func followed(_ tasks: [any NodeTask]) throws -> [FileReaders.Program: Set<String>] {
        let services: [String: FileReaders.Program] = [
            "kubelet.service": .kubelet, "docker.service": .runtime, "containerd.service": .runtime,
            "protokube.service": .protokube,
        ]
        let pods: [String: FileReaders.Program] = [
            "kube-apiserver": .apiServer, "kube-controller-manager": .controllerManager, "kube-scheduler": .scheduler,
        ]
        var followed: [FileReaders.Program: Set<String>] = [:]
        for case let task as ServiceTask in tasks {
            guard let program = services[task.name] else { continue }
            let names = Set(task.restartOn)
            followed[program] = Set(tasks.filter { names.contains($0.id) }.map(mark))
        }
        for case let task as FileTask in tasks {
            guard task.path.extension == "json",
                let program = pods[task.path.stem?.replacing(".patch", with: "") ?? ""],
                case .bytes(let bytes) = task.content
            else { continue }
            let annotations = try JSONValue(parsing: bytes)["metadata"]?["annotations"]
            let text = annotations?["kopslite.io/started-with"]?.string ?? ""
            followed[program] = Set(text.split(separator: "; ").map(String.init))
        }
        return followed
    }

    /// Identifies a file in the same way as the annotation of a static pod.
    private static func mark(_ task: any NodeTask) -> String {
        guard let file = task as? FileTask else { return task.id.name }
        return "\(file.path.lastComponent?.string ?? "") \(file.sha256.prefix(12))"
    }
}
