// SPDX-License-Identifier: Apache-2.0
import Core
import SystemPackage

/// The images of a container runtime, managed with its own client: `docker`, or `ctr` for containerd.
///
/// Docker's identifiers are the `sha256:…` of an image's configuration; containerd's are references in the namespace
/// `k8s.io`, where the kubelet looks.
struct ImageStore: Sendable {
    enum Runtime: String, Sendable, CaseIterable {
        case docker
        case containerd
    }

    let runtime: Runtime
    let runner: any CommandRunner

    init(_ name: String, runner: any CommandRunner) throws(Failure) {
        guard let runtime = Runtime(rawValue: name) else {
            throw Failure(
                .permanent,
                code: "runtime-unknown",
                "unknown container runtime \(name)",
                hint: "choose docker or containerd"
            )
        }
        self.runtime = runtime
        self.runner = runner
    }

    func identifiers() async throws -> Set<String> {
        let list = runtime == .docker ? ["image", "ls", "--no-trunc", "--quiet"] : ["images", "ls", "--quiet"]
        return Set(try await run(list).split { $0.isWhitespace }.map(String.init))
    }

    /// Imports an archive and returns the identifiers of its images, sorted.
    ///
    /// The names come from the archive, because what the clients print differs between their versions.
    func load(_ archive: FilePath) async throws -> [String] {
        // From version 2 on, ctr otherwise streams the archive to the daemon, which takes nearly twice as long.
        let command = importing(archive, options: ["--local"])
        let result = try await runner.result(of: command)
        if result.code != 0 {
            // Version 1.6 has no other way, and lacks the flag.
            guard result.lastErrors.contains("flag provided but not defined") else {
                throw failure(of: command, result)
            }
            _ = try await run(importing(archive, options: []))
        }
        let contents = try await ImageArchive(archive, runner: runner)
        let present = try await identifiers()
        var found = runtime == .docker ? present.intersection(contents.digests) : contents.references(among: present)
        if runtime == .docker, !contents.names.isEmpty {
            let inspected = try await run(["image", "inspect", "--format", "{{.Id}}", "--"] + contents.names)
            found.formUnion(inspected.split { $0.isWhitespace }.map { String($0) })
        }
        guard !found.isEmpty else { throw nothing(in: archive) }
        return found.sorted()
    }

    func tag(_ identifier: String, as name: String) async throws {
        _ = try await run((runtime == .docker ? ["tag"] : ["images", "tag", "--force"]) + [identifier, name])
    }

    /// Keeps kubelet from removing an image as unused; containerd knows the label from 1.6.22 and 1.7.3 on.
    ///
    /// docker has no such mark, and a kubelet that uses it spares the sandbox image by name.
    func pin(_ identifier: String) async throws {
        guard runtime == .containerd else { return }
        _ = try await run(["images", "label", identifier, "io.cri-containerd.pinned=pinned"])
    }

    /// Removes an image; does nothing if it does not exist.
    func remove(_ identifier: String) async throws {
        guard try await identifiers().contains(identifier) else { return }
        // The name goes last, so that a run that is killed in between finds the rest again.
        let words =
            runtime == .docker
            ? ["image", "rm", "--force", "--"] : try await ["images", "rm"] + imageIDs(keptOnlyFor: identifier)
        _ = try await run(words + [identifier])
    }

    /// containerd also lists each image under its ID, for kubelet, and keeps its contents for as long as it does.
    private func imageIDs(keptOnlyFor name: String) async throws -> [String] {
        let rows = try await run(["images", "ls"]).split(separator: "\n").map { $0.split(separator: " ") }
        let images = rows.filter { $0.count > 2 }.map { (reference: String($0[0]), digest: $0[2]) }
        let digest = images.first { $0.reference == name }?.digest
        let others = images.filter { $0.digest == digest && $0.reference != name }.map(\.reference)
        return others.allSatisfy { $0.hasPrefix("sha256:") } ? others : []
    }

    private func importing(_ archive: FilePath, options: [String]) -> Command {
        guard runtime == .containerd else { return client(["load", "--input", archive.string], minutes: 15) }
        guard let program = ImageArchive.decompressor(of: archive) else {
            return client(["images", "import"] + options + [archive.string], minutes: 15)
        }
        // Before version 2, ctr reads only plain archives.
        let script =
            "\(program) -dc < \"$1\" | ctr --namespace k8s.io images import " + (options + ["-"]).joined(separator: " ")
        return Command("sh", ["-c", script, "sh", archive.string], timeout: .seconds(900), outputLimit: 64 << 20)
    }

    /// ctr 2 redraws its progress all the time, hence the limit.
    private func client(_ words: [String], minutes: Int = 2) -> Command {
        let (program, options): (String, [String]) =
            runtime == .docker ? ("docker", []) : ("ctr", ["--namespace", "k8s.io"])
        return Command(program, options + words, timeout: .seconds(60 * minutes), outputLimit: 64 << 20)
    }

    private func run(_ words: [String]) async throws -> String { try await run(client(words)) }

    private func run(_ command: Command) async throws -> String {
        let result = try await runner.result(of: command)
        guard result.code != 0 else { return result.text }
        throw failure(of: command, result)
    }

    /// Interprets the client's messages; one that is not known here is tried again.
    private func failure(of command: Command, _ result: CommandResult) -> Failure {
        let words = String(decoding: result.errors, as: UTF8.self).lowercased()
        let unit = "\(runtime.rawValue).service"
        func says(_ phrases: String...) -> Bool { phrases.contains { words.contains($0) } }
        if says("no space left on device") {
            let hint = "free space where \(runtime.rawValue) keeps its images (df -h /var/lib/\(runtime.rawValue))"
            return command.failure(result, code: "disk-full", .permanent, hint: hint)
        }
        if says("cannot connect to the docker daemon", "cannot access socket", "connection refused", "failed to dial")
            || says("error while dialing", "failed to connect to the docker api")
        {
            let hint = "start \(unit); see `journalctl -u \(unit)` for why it is not running"
            return command.failure(result, code: "runtime-down", .waiting, hint: hint)
        }
        if says("unexpected eof", "invalid tar header", "unrecognized image format", "invalid diffid", "repositories:")
        {
            let hint = "fetch the archive again, or recreate it with `docker save`"
            return command.failure(result, code: "archive-invalid", .permanent, hint: hint)
        }
        return command.failure(result, code: "image-store-failed", .transient, hint: "see `journalctl -u \(unit)`")
    }

    private func nothing(in archive: FilePath) -> Failure {
        Failure(
            .permanent,
            code: "archive-without-image",
            "\(archive) contains no image for \(runtime.rawValue)",
            hint: "use an archive written by `docker save`"
        )
    }
}
