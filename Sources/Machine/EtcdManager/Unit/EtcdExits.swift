// SPDX-License-Identifier: Apache-2.0
import Core
package import Processes

/// Reads from the journal why an etcd unit has exited.
package struct EtcdExits: Sendable {
    /// So many exits in a row are no accident.
    package static let loop = 3
    /// systemd pauses for 2 s before each start.
    static let shortestLoop = Duration.seconds(4)

    /// Parts of the errors with which etcd refuses its own files.
    ///
    /// - Source: bbolt's `errors.go`, `db.go` and `freelist.go`; etcd's `wal` and `etcdserver`; raft's `log.go`.
    private static let damages = [
        "invalid database", "checksum error", "version mismatch", "file size too small", "freepages: failed",
        "invalid freelist page", "already freed", "invalid page type", "Page expected to be",
        "unexpected fault address",
        "failed to recover v3 backend from snapshot", "recovering backend from snapshot error", "crc mismatch",
        "wal: file not found", "wal: snapshot not found", "wal: snapshot mismatch",
        "wal: max entry size limit exceeded",
        "wal: slice bounds out of range", "Was the raft log corrupted, truncated, or lost?", nameless,
    ]
    private static let nameless = "the log is empty, or its beginning is damaged"

    private let unit: String
    private let runner: any CommandRunner

    package init(of etcdCluster: String, runner: any CommandRunner) {
        unit = "etcd-\(etcdCluster).service"
        self.runner = runner
    }

    /// The error of each run that has failed within a time, oldest first; `nil` if the journal cannot be read.
    package func errors(within time: Duration) async -> [String]? {
        let since = "--since=-\(time.components.seconds + 1)s"
        let command = Command(
            "journalctl",
            ["--boot", "--unit=\(unit)", since, "--reverse", "--lines=3000", "--all", "--output=cat"],
            timeout: .seconds(10),
            outputLimit: 32 << 20
        )
        let text: String
        do { text = try await runner.run(command) } catch { return nil }
        var errors: [String] = []
        var run: [Substring] = []
        for line in text.split(separator: "\n").reversed() {
            if line.hasPrefix("\(unit): Failed with result") {
                errors.append(String((Self.error(in: run) ?? String(line)).prefix(400)))
                run = []
            } else if line.hasPrefix("Started ") {
                run = []
            } else {
                run.append(line)
            }
        }
        return errors
    }

    /// The last error, if the last few all say that the data is damaged.
    package static func damage(in errors: [String]) -> String? {
        let isDamaged = errors.suffix(loop).allSatisfy { error in
            // An entry that etcd fails to apply has passed its checksum: the release cannot read it.
            let isUnparsed = error.contains("proto: ") && !error.hasPrefix("execute job failed")
            return isUnparsed || damages.contains { error.contains($0) }
        }
        return errors.count >= loop && isDamaged ? errors.last : nil
    }

    /// etcd 3.4 logs lines of text, later releases JSON, and Go's runtime has words of its own.
    private static func error(in lines: [Substring]) -> String? {
        func entry(_ line: Substring, levels: [String]) -> String? {
            guard levels.contains(where: { line.hasPrefix(#"{"level":"\#($0)""#) }),
                let fields = try? JSONValue(parsing: Array(line.utf8))
            else { return nil }
            return ["msg", "error", "panic"].compactMap { fields[$0]?.string }.joined(separator: ": ")
        }
        // Such a log names no member, over which each release panics in its own words.
        if lines.contains(where: { $0.contains(#""restarting local member","cluster-id":"0","local-member-id":"0""#) })
        {
            return nameless
        }
        let starts = ["panic: ", "fatal error: ", "unexpected fault address"]
        for line in lines {
            if let fatal = entry(line, levels: ["fatal", "panic"]) { return fatal }
            if let mark = line.firstRange(of: " C | ") { return String(line[mark.upperBound...]) }
            if starts.contains(where: { line.hasPrefix($0) }) { return String(line) }
        }
        // A setting that etcd refuses is only a warning or an error.
        for line in lines.reversed() {
            if let last = entry(line, levels: ["warn", "error"]) { return last }
            if let mark = line.firstRange(of: " E | ") { return String(line[mark.upperBound...]) }
        }
        return nil
    }
}
