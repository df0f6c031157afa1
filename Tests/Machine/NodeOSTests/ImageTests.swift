// SPDX-License-Identifier: Apache-2.0
import SystemPackage
import Testing

@testable import NodeOS
@testable import NodeProtocols
@testable import Processes

@Suite struct ImageTests {
    /// Imports an archive with these members, which the real tar reads, into a runtime that prints nothing useful.
    private func imported(
        _ members: [String: String],
        into runtime: String,
        listing: String,
        packing: [String] = []
    ) async throws -> (identifiers: [String], lines: [String]) {
        let scripted = ScriptedRunner { command, _ in
            if command.arguments.contains("inspect") { return CommandResult(output: "sha256:cc\n".bytes) }
            let text = command.arguments.contains("ls") ? listing : "kube scheduler amd64:v1.\tsaved\n"
            return CommandResult(output: text.bytes)
        }
        var identifiers: [String] = []
        try await withTemporaryDirectory { directory in
            for (name, text) in members {
                let path = directory.appending(name).lexicallyNormalized()
                try await LiveNode().write(text.bytes, to: path, attributes: FileAttributes())
            }
            let archive = directory.appending("image")
            let words = ["--create", "--file=\(archive)", "--directory=\(directory)"]
            try await SubprocessRunner().run(Command("tar", words + packing + members.keys.sorted()))
            identifiers = try await LiveNode(runner: RealTar(others: scripted)).importImage(archive, into: runtime)
        }
        return (identifiers, scripted.lines)
    }

    private struct RealTar: CommandRunner {
        let others: ScriptedRunner

        func result(of command: Command) async throws -> CommandResult {
            if command.program == "tar" { return try await SubprocessRunner().result(of: command) }
            return try await others.result(of: command)
        }
    }

    @Test(arguments: [
        ("pause", "docker.io/library/pause:latest"), ("a/b:1", "docker.io/a/b:1"),
        ("index.docker.io/b:1", "docker.io/library/b:1"), ("localhost/b", "localhost/b:latest"),
        ("host:5000/b", "host:5000/b:latest"), ("a.io/b:1@sha256:00", "a.io/b@sha256:00"),
    ])
    func namesAreCompleted(name: String, full: String) {
        #expect(ImageName(name).text == full)
        #expect(ImageName(full).text == full)
    }

    @Test(arguments: ["manifest.json", "./manifest.json"], [false, true])
    func containerdsNamesComeFromTheArchive(member: String, isCompressed: Bool) async throws {
        let result = try await imported(
            [member: #"[{"Config": "aa.json", "RepoTags": ["a.io/kube-scheduler:v1.2", "b:1"]}]"#],
            into: "containerd",
            listing: "a.io/kube-scheduler:v1.2\na.io/other:1\ndocker.io/library/b:1\nsha256:aa\n",
            packing: isCompressed ? ["--gzip"] : []
        )
        #expect(result.identifiers == ["a.io/kube-scheduler:v1.2", "docker.io/library/b:1"])
        #expect(result.lines[0].contains("gzip -dc") == isCompressed)
    }

    @Test func containerdPrefersTheLayout() async throws {
        let index = """
            {"manifests": [
                {"annotations": {"io.containerd.image.name": "a.io/a:1", "org.opencontainers.image.ref.name": "1"}},
                {"annotations": {"org.opencontainers.image.ref.name": "a.io/b:1"}},
                {"annotations": {"org.opencontainers.image.ref.name": "v2"}}, {}
            ]}
            """
        let result = try await imported(
            ["oci-layout": "{}", "index.json": index, "manifest.json": #"[{"RepoTags": ["a.io/c:1"]}]"#],
            into: "containerd",
            listing: "a.io/a:1\na.io/b:1\na.io/c:1\na.io/d:v2\nimport-2026-01-02:v2\n"
        )
        #expect(result.identifiers == ["a.io/a:1", "a.io/b:1", "import-2026-01-02:v2"])
    }

    @Test(arguments: ["aa.json", "blobs/sha256/aa", "sha256:aa"])
    func dockerGivesIdentifiersWithAndWithoutAName(configuration: String) async throws {
        let manifest = #"[{"Config": "\#(configuration)", "RepoTags": null}, {"RepoTags": ["a:1"]}]"#
        let result = try await imported(["manifest.json": manifest], into: "docker", listing: "sha256:aa\nsha256:bb\n")
        #expect(result.identifiers == ["sha256:aa", "sha256:cc"])
        #expect(result.lines.last == "docker image inspect --format {{.Id}} -- a:1")
    }

    @Test(arguments: ["docker", "containerd"], ["[]", "not JSON"])
    func anArchiveWithoutAnImageIsRefused(runtime: String, manifest: String) async {
        let found = await code { _ = try await imported(["manifest.json": manifest], into: runtime, listing: "a:1\n") }
        #expect(found == "archive-without-image")
    }

    @Test func ctrOfVersionOnePointSixIsAskedAgainWithoutTheFlag() async throws {
        let runner = ScriptedRunner { command, _ in
            let words =
                command.arguments.contains("--local") ? "flag provided but not defined: -local" : "unexpected EOF"
            return CommandResult(code: 1, errors: "ctr: \(words)\n".bytes)
        }
        let found = await code { _ = try await LiveNode(runner: runner).importImage("/dev/null", into: "containerd") }
        #expect(found == "archive-invalid")
        #expect(
            runner.lines == ["--local /dev/null", "/dev/null"].map { "ctr --namespace k8s.io images import \($0)" }
        )
    }

    @Test func onlyContainerdPins() async throws {
        let runner = ScriptedRunner()
        for runtime in ["docker", "containerd"] { try await LiveNode(runner: runner).pinImage("a:1", in: runtime) }
        #expect(runner.lines == ["ctr --namespace k8s.io images label a:1 io.cri-containerd.pinned=pinned"])
    }

    @Test(arguments: [("a.io/a:1", "sha256:aa a.io/a:1"), ("a.io/b:1", "a.io/b:1"), ("a.io/c:1", "a.io/c:1")])
    func containerdsImageIDIsRemovedWithTheLastName(name: String, removed: String) async throws {
        let digests = ["a.io/a:1": 1, "sha256:aa": 1, "a.io/b:1": 2, "a.io/b:2": 2, "sha256:bb": 2, "a.io/c:1": 3]
        let runner = ScriptedRunner { command, _ in
            let table = digests.map { "\($0)   application/json   sha256:0\($1)   1.0 KiB   linux/amd64   -" }
            let lines = command.arguments.contains("--quiet") ? Array(digests.keys) : ["REF TYPE DIGEST SIZE"] + table
            return CommandResult(output: lines.joined(separator: "\n").bytes)
        }
        try await LiveNode(runner: runner).removeImage(name, from: "containerd")
        #expect(runner.lines.last == "ctr --namespace k8s.io images rm \(removed)")
    }

    @Test func removingWhatIsNotThereIsNoError() async throws {
        let runner = ScriptedRunner { _, _ in CommandResult(output: "sha256:aa\n".bytes) }
        let node = LiveNode(runner: runner)
        try await node.removeImage("sha256:bb", from: "docker")
        try await node.removeImage("sha256:aa", from: "docker")
        #expect(runner.lines.filter { $0.contains(" rm ") } == ["docker image rm --force -- sha256:aa"])
        #expect(await code { _ = try await node.images(in: "rkt") } == "runtime-unknown")
    }
}
