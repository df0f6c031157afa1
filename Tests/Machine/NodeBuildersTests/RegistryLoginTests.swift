// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import SystemPackage
import Testing

@testable import NodeBuilders
@testable import NodeTasks

/// What the secret `dockerconfig` does to a node.
@Suite struct RegistryLoginTests {
    private static func login(for key: String) -> [UInt8] {
        Array(#"{"auths": {"\#(key)": {"auth": "c2VzYW1l"}}}"#.utf8)
    }

    @Test(arguments: InstanceRole.allCases, ContainerRuntime.allCases)
    func kubeletFindsItFirst(role: InstanceRole, runtime: ContainerRuntime) throws {
        var plain = Samples.inputs("1.23.0", role, runtime)
        plain.secrets = ["dockerconfig": Self.login(for: "a.io")]
        for inputs in [plain, Samples.withKubeadm(plain)] {
            let tasks = try NodeGraph.tasks(for: inputs)
            let id: TaskID = "file:/var/lib/kubelet/config.json"
            let file = try #require(tasks.first { $0.id == id } as? FileTask)
            #expect(file.isSecret && file.content == .bytes(Self.login(for: "a.io")))
            let kubelet = try #require(tasks.first { $0.id == .service("kubelet.service") } as? ServiceTask)
            #expect(kubelet.restartOn.contains(id))
            let text = PlanText.render(try NodeTaskGraph(tasks))
            #expect(!text.contains("c2VzYW1l") && !text.contains("--config=/var/lib/kubelet/config.json"))
        }
    }

    @Test(arguments: [
        ("a.io", "a.io/pause:1", "a.io"), ("https://a.io:5000/v2/", "a.io:5000/pause:1", "a.io:5000"),
        ("a.io/team", "a.io/team/pause:1", "a.io"), ("a.io/team", "a.io/pause:1", ""),
        ("https://index.docker.io/v1/", "team/pause", "registry-1.docker.io"), ("a.io", "a.io.example.com/pause", ""),
        ("", "a.io/pause:1", ""),
    ])
    func containerdGetsOnlyThoseOfTheSandboxImage(key: String, image: String, host: String) throws {
        var inputs = Samples.inputs("1.30.6", .node)
        inputs.secrets = ["dockerconfig": Self.login(for: key)]
        inputs.config.containerd = ContainerdSpec()
        inputs.config.containerd?.sandboxImage = image
        let tasks = try NodeGraph.tasks(for: inputs)
        let file = try #require(tasks.first { $0.id == "file:/etc/containerd/config.toml" } as? FileTask)
        let text = file.text ?? ""
        let isGiven = !host.isEmpty
        #expect(file.isSecret == isGiven)
        #expect(text.contains("auth = \"c2VzYW1l\"") == isGiven)
        #expect(text.contains(".registry.configs.\"\(host)\".auth]") == isGiven)
    }
}
