// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Runs a program for a few seconds where it has no network, no runtime and no data, and can change nothing.
///
/// Its root is a folder in memory with copies of the files that it names. Mounts and processes end with its namespaces.
struct ProgramSandbox: Sendable {
    /// Takes the root, the image or else the program, the snapshotter and the seconds, and then the command.
    ///
    /// Root without capabilities could still write to `/proc/sys`, so that is mounted read-only. kubelet validates its
    /// configuration against the version of the cgroups. With KILL as its first signal, `timeout` would end as it does
    /// when the kernel kills the program for want of memory.
    private static let script = """
        set -eu
        exec 2>&1
        root=$1 source=$2 snapshotter=$3 seconds=$4 from=
        shift 4
        echo 1000 > /proc/self/oom_score_adj
        mkdir -p "$root/proc" "$root/dev" "$root/tmp" "$root/program"
        mount -t tmpfs program "$root/program"
        case $source in
            /*) install -m 755 "$source" "$root/program/kubelet" ;;
            *) from=$root.image; mkdir "$from"; ctr --namespace k8s.io images mount --snapshotter "$snapshotter" "$source" "$from" ;;
        esac
        for name in bin sbin lib lib64 usr; do
            if [ -L "$from/$name" ]; then
                cp -P "$from/$name" "$root/"
            elif [ -d "$from/$name" ]; then
                mkdir -p "$root/$name"
                mount --bind -o ro "$from/$name" "$root/$name"
            fi
        done
        for name in null urandom; do
            touch "$root/dev/$name"
            mount --bind "/dev/$name" "$root/dev/$name"
        done
        mkdir -p "$root/sys/fs/cgroup"
        mount --bind -o ro /sys/fs/cgroup "$root/sys/fs/cgroup"
        mount -t proc -o ro proc "$root/proc"
        PATH=/program:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
        echo \(ready)
        timeout --signal HUP --kill-after 2 "$seconds" setpriv --no-new-privs --inh-caps=-all \\
            --bounding-set=-all,+sys_chroot,+net_bind_service chroot "$root" "$@" || exit
        """
    private static let ready = "the sandbox is ready"
    /// From containerd 2.2 on the daemon mounts the image, so the machine's mounts have to come in; none goes out.
    private static let namespaces = [
        "--mount", "--propagation", "slave", "--net", "--pid", "--ipc", "--uts", "--fork", "--kill-child",
    ]
    /// The exit code of `timeout` for a program that has run for all of its time.
    private static let stillRunning: Int32 = 124
    /// Larger files are logs or data, not settings.
    private static let fileLimit = 1 << 20

    let node: any NodeWriter
    var runner: any CommandRunner = SubprocessRunner()
    var folder: FilePath = "/run/kopslite/settings-check"
    var snapshotter = "overlayfs"
    /// A refusal takes half a second on one core; a program that has said nothing by then gets four times as long.
    var seconds = 5

    /// The words with which a program refuses its settings; `nil` if it has run and has not refused them.
    ///
    /// - Throws: ``Failure`` if it has not run, which says nothing of its settings.
    func refusal(of start: ProgramStart) async throws -> String? {
        var (output, code) = try await run(start, for: seconds)
        if code == Self.stillRunning, output.isEmpty { (output, code) = try await run(start, for: 4 * seconds) }
        // Other codes are those of `chroot`, the loader, a signal, or a crash of Go's runtime.
        guard [0, 1, 255, Self.stillRunning].contains(code), let last = output.split(separator: "\n").last,
            !last.hasPrefix("setpriv: "), !last.contains("not found (required by ")
        else {
            let words = output.split(separator: "\n").last?.prefix(300) ?? "it has said nothing"
            throw Failure(
                .transient,
                code: "sandbox-failed",
                "it has not run in its sandbox (status \(code)): \(words)"
            )
        }
        return Refusal.words(in: output, code: code)
    }

    /// What has been printed since the sandbox was ready, and the exit code.
    private func run(_ start: ProgramStart, for seconds: Int) async throws -> (String, Int32) {
        let root = folder.appending(String(start.digest.prefix(16)))
        // A run that was killed may have left it.
        try await clear(root)
        let result: CommandResult
        do {
            try await fill(root, for: start)
            result = try await runner.result(of: command(for: start, in: root, seconds: seconds))
        } catch {
            try await clear(root)
            throw error
        }
        try await clear(root)
        let text = result.text
        guard let ready = text.firstRange(of: Self.ready + "\n") else {
            let reason = (text + result.lastErrors).split(separator: "\n").last?.prefix(300) ?? ""
            throw Failure(.transient, code: "sandbox-failed", "its sandbox cannot be set up: \(reason)")
        }
        return (String(text[ready.upperBound...]), result.code)
    }

    private func command(for start: ProgramStart, in root: FilePath, seconds: Int) -> Command {
        let source =
            switch start.source {
            case .file(let path): path.string
            case .image(let name): ImageName(name).text
            }
        let setup = ["sh", "-c", Self.script, "settings-check", root.string, source, snapshotter, "\(seconds)"]
        let program = [start.component.rawValue] + start.arguments
        var command = Command(
            "unshare",
            Self.namespaces + setup + program,
            timeout: .seconds(60),
            outputLimit: 16 << 20
        )
        for variable in start.variables {
            let name = variable.prefix { $0 != "=" }
            command.environment[String(name)] = String(variable.dropFirst(name.count + 1))
        }
        command.isConfidential = true
        return command
    }

    private func fill(_ root: FilePath, for start: ProgramStart) async throws {
        var files = start.files
        for path in start.otherPaths where !["/proc", "/sys", "/dev"].contains(where: path.starts(with:)) {
            // Most words are no files at all.
            guard let real = try await node.resolveIfPossible(path), let status = try await node.status(of: real),
                status.kind == .regular, status.size <= Self.fileLimit
            else { continue }
            files[path] = try await node.read(real)
        }
        try await node.makeDirectory(root, attributes: FileAttributes(mode: 0o700))
        for (path, bytes) in files {
            let copy = root.appending(path.components)
            try await node.makeDirectory(copy.removingLastComponent(), attributes: FileAttributes(mode: 0o700))
            try await node.write(bytes, to: copy, attributes: FileAttributes(mode: 0o600))
        }
    }

    private func clear(_ root: FilePath) async throws {
        let image = FilePath("\(root).image")
        if try await node.status(of: image) != nil {
            // This lease holds containerd's snapshot, and from 2.2 on its mount. It expires within a day if this fails.
            // Without `--sync`, the mount could still be there for the next start, which would fail over it.
            let release = ["--namespace", "k8s.io", "leases", "delete", "--sync", image.string]
            _ = try? await runner.result(of: Command("ctr", release, timeout: .seconds(30)))
            try await node.remove(image)
        }
        if try await node.status(of: root) != nil { try await node.remove(root) }
    }
}
