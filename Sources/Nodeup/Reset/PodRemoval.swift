// SPDX-License-Identifier: Apache-2.0
import NodeOS

/// Removes the containers that kubelet has started, which outlive both kubelet and their runtime.
struct PodRemoval {
    let node: any NodeWriter
    let runner: any CommandRunner

    private static let ofKubelet = ["--filter", "label=io.kubernetes.pod.uid"]

    /// Whether somebody else keeps containers or volumes in a runtime; one that does not run may have some.
    func hasOtherUsers() async throws -> Bool {
        for (unit, isShared) in [("docker.service", isDockerShared), ("containerd.service", isContainerdShared)]
        where try await isInstalled(unit) {
            do { if try await isShared() { return true } } catch {
                guard try await node.unit(named: unit).active != "active" else { throw error }
                return true
            }
        }
        return false
    }

    private func isDockerShared() async throws -> Bool {
        let others = try await Set(list("docker", ["ps", "--all"])).subtracting(
            list("docker", ["ps", "--all"] + Self.ofKubelet)
        )
        return try await !(others + list("docker", ["volume", "ls", "--filter", "dangling=true"])).isEmpty
    }

    private func isContainerdShared() async throws -> Bool {
        try await list("ctr", ["namespaces", "list"]).contains { !["k8s.io", "moby"].contains($0) }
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
        do { try await node.changeUnit(unit, .start) } catch {
            Console.warn(error)
            return false
        }
        return true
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
