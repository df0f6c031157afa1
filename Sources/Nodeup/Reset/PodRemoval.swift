// SPDX-License-Identifier: Apache-2.0
import NodeOS

/// Removes the containers that kubelet has started, which outlive both kubelet and their runtime.
struct PodRemoval {
    let node: any NodeWriter
    let runner: any CommandRunner

    private static let ofKubelet = ["--filter", "label=io.kubernetes.pod.uid"]

    /// Whether somebody else keeps containers or volumes in a runtime; one that cannot be asked may have some.
    func hasOtherUsers() async throws -> Bool {
        if try await isInstalled("docker.service") {
            guard let all = try? await list("docker", ["ps", "--all"]),
                let pods = try? await list("docker", ["ps", "--all"] + Self.ofKubelet),
                let volumes = try? await list("docker", ["volume", "ls", "--filter", "dangling=true"]),
                Set(all).isSubset(of: pods), volumes.isEmpty
            else { return true }
        }
        guard try await isInstalled("containerd.service") else { return false }
        return (try? await list("ctr", ["namespaces", "list"]))?.contains { !["k8s.io", "moby"].contains($0) } ?? true
    }

    /// Lets the runtimes be asked, which an earlier attempt may have stopped.
    func startRuntimes() async throws {
        for unit in ["containerd.service", "docker.service"] { _ = try await start(unit) }
    }

    func run() async throws {
        if try await start("docker.service") {
            try await remove(
                "docker",
                ["rm", "--force", "--volumes"],
                list("docker", ["ps", "--all"] + Self.ofKubelet)
            )
        }
        if try await start("containerd.service") {
            let (tasks, containers) = (["--namespace=k8s.io", "tasks"], ["--namespace=k8s.io", "containers"])
            // containerd's CRI plugin deletes a task by itself once it is killed; one that is left fails the next command.
            try? await remove("ctr", tasks + ["delete", "--force"], list("ctr", tasks + ["list"]))
            try await remove("ctr", containers + ["delete"], list("ctr", containers + ["list"]))
        }
        // If the runtime is broken, its containers are still there.
        if try await node.unit(named: "kubepods.slice").active == "active" {
            try await node.changeUnit("kubepods.slice", .stop)
        }
    }

    private func isInstalled(_ unit: String) async throws -> Bool { try await node.unit(named: unit).load == "loaded" }

    /// A runtime that does not start may be the very reason for the reset.
    private func start(_ unit: String) async throws -> Bool {
        guard try await isInstalled(unit) else { return false }
        return (try? await node.changeUnit(unit, .start)) != nil
    }

    private func list(_ program: String, _ arguments: [String]) async throws -> [String] {
        try await runner.run(command(program, arguments + ["--quiet"])).table.map { $0[0] }
    }

    private func remove(_ program: String, _ arguments: [String], _ names: [String]) async throws {
        if !names.isEmpty { try await runner.run(command(program, arguments + names)) }
    }

    /// The administrator's environment may point to another machine's docker.
    private func command(_ program: String, _ arguments: [String]) -> Command {
        Command(program, (program == "docker" ? ["--host=unix:///run/docker.sock"] : []) + arguments)
    }
}
