// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import NodeTasks

/// What `spec.containerd` does to a node.
@Suite struct ContainerdTests {
    private func inputs(_ change: (inout ContainerdSpec) -> Void) -> NodeInputs {
        var inputs = Samples.inputs("1.30.6", .node)
        var spec = ContainerdSpec()
        change(&spec)
        inputs.config.containerd = spec
        return inputs
    }

    private func text(of path: FilePath, in tasks: [any NodeTask]) -> String {
        guard let file = tasks.first(where: { $0.id == .file(path) }) as? FileTask,
            case .bytes(let bytes) = file.content
        else { return "" }
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test func declaredValuesJoinTheDefaultsAndCannotLeaveTheirPlace() throws {
        let declared = inputs { spec in
            spec.logLevel = "warn"
            spec.sandboxImage = "example.com/pause:1"
            spec.configAdditions = [
                "oom_score": -999, "metrics.address": "a\"\n[b]\\", "metrics.grpc_histogram": "true",
                #"plugins."io.containerd.grpc.v1.cri".containerd.default_runtime_name"#: "other",
            ]
        }
        let tasks = try NodeGraph.tasks(for: declared)
        let expected = #"""
            oom_score = -999
            version = 2

            [debug]
              level = "warn"

            [metrics]
              address = "a\u0022\u000a[b]\u005c"
              grpc_histogram = true

            [plugins."io.containerd.grpc.v1.cri"]
              sandbox_image = "example.com/pause:1"

            """#
        let found = text(of: "/etc/containerd/config.toml", in: tasks)
        #expect(found.hasPrefix(expected) && found.contains("default_runtime_name = \"other\"\n"), "\(found)")
        #expect(PlanText.render(try NodeTaskGraph(tasks)).contains("pod-infra-container-image=example.com/pause:1"))
    }

    @Test func mirrorsKeepTheirOrderAndRestartNothing() throws {
        let declared = inputs { spec in
            spec.registryMirrors = [
                "docker.io": ["https://z.example.com/", "http://a:5000/v2/hub"], "*": ["http://b"],
            ]
        }
        let tasks = try NodeGraph.tasks(for: declared)
        let expected = """
            [host."https://z.example.com/"]
              capabilities = ["pull", "resolve"]

            [host."http://a:5000/v2/hub"]
              capabilities = ["pull", "resolve"]
              override_path = true

            """
        #expect(text(of: "/etc/containerd/certs.d/docker.io/hosts.toml", in: tasks) == expected)
        #expect(text(of: "/etc/containerd/certs.d/_default/hosts.toml", in: tasks).hasPrefix("[host.\"http://b\"]"))
        #expect(
            text(of: "/etc/containerd/config.toml", in: tasks).contains("config_path = \"/etc/containerd/certs.d\"")
        )
        let service = try #require(tasks.first { $0.id == .service("containerd.service") } as? ServiceTask)
        let limits = RuntimeBuilder.limits(of: "containerd.service")
        #expect(service.restartOn == [TaskID.file("/etc/containerd/config.toml"), TaskID.file(limits)])
        #expect(service.after.contains(TaskID.file("/etc/containerd/certs.d/docker.io/hosts.toml")))
    }

    @Test(arguments: ContainerRuntime.allCases)
    func theLimitOnFilesPrecedesThePackage(runtime: ContainerRuntime) throws {
        let tasks = try NodeGraph.tasks(for: Samples.inputs("1.23.0", .controlPlane, runtime))
        let graph = try NodeTaskGraph(tasks)
        let before = graph.dependencies(of: .package(runtime == .docker ? "docker.io" : "containerd"))
        for unit in ["containerd.service", "\(runtime.rawValue).service"] {
            let path = RuntimeBuilder.limits(of: unit)
            #expect(text(of: path, in: tasks) == "[Service]\nLimitNOFILE=1048576\n")
            #expect(before.contains(TaskID.file(path)))
        }
        // Packages that become ready together share a transaction.
        #expect(graph.dependencies(of: .package("e2fsprogs")) == before)
    }

    @Test func anOverrideIsTheWholeFile() throws {
        let tasks = try NodeGraph.tasks(for: inputs { $0.configOverride = "version = 3\n" })
        #expect(text(of: "/etc/containerd/config.toml", in: tasks) == "version = 3\n")
    }

    @Test func settingsAreTriedByOneNodeAndASnapshotterNeedsANewMachine() {
        let key = #"plugins."io.containerd.grpc.v1.cri".containerd.snapshotter"#
        let old = Samples.config("1.30.6", .node)
        let same = inputs { $0.configAdditions = [key: "overlayfs"] }.config
        let other = inputs { $0.configAdditions = [key: "native"] }.config
        #expect(same.containerdSettings != old.containerdSettings)
        #expect(DisruptiveChange(from: old, to: same) == nil)
        #expect(DisruptiveChange(from: old, to: other) == .replacement("containerd's snapshotter changes"))
    }
}
