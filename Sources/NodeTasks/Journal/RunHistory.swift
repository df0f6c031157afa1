// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
public import FoundationEssentials
public import NodeProtocols

/// The last run on a machine, according to its journal.
public struct RunHistory: Sendable {
    /// How the run ended.
    public enum Outcome: String, Sendable {
        case converged
        case failed
        /// It was killed, or the machine lost power.
        case interrupted
        case running
    }

    let entries: [JournalEntry]
    private let isLive: Bool

    /// Reads the journal; `nil` if there has been no run on this machine.
    ///
    /// - Parameters:
    ///   - node: The machine.
    ///   - isLive: Whether a process with this ID is running on this machine.
    /// - Throws: ``Failure`` if the journal cannot be read.
    public init?(on node: any NodeReader, isLive: (Int32) throws -> Bool) async throws {
        guard let bytes = try await node.readIfPresent(RunJournal.path, onlyRegular: true) else { return nil }
        try StoredFormat.check(Array(bytes.prefix { $0 != UInt8(ascii: "\n") }), of: RunJournal.path)
        entries = JournalEntry.parse(bytes)
        guard case .began(_, _, let pid, _)? = entries.first else { return nil }
        self.isLive = try isLive(pid)
    }

    /// How it ended.
    public var outcome: Outcome {
        if case .finished(_, let outcome, _)? = entries.last { return Outcome(rawValue: outcome) ?? .failed }
        return isLive ? .running : .interrupted
    }

    /// When the last entry was written.
    public var updated: Date {
        switch entries.last {
        case .began(let at, _, _, _), .intended(let at, _, _, _), .waited(let at, _, _), .done(let at, _),
            .failed(let at, _, _), .finished(let at, _, _):
            at
        case nil: .distantPast
        }
    }

    /// A task that had not finished.
    struct Open {
        let task: String
        var changes: [String] = []
        /// Why its last attempt failed, if it was to be repeated.
        var wait: FailureJSON?
    }

    /// The tasks that were making changes or waiting when the run stopped.
    var open: [Open] {
        var open: [String: Open] = [:]
        for entry in entries {
            switch entry {
            case .intended(_, let task, let changes, _):
                open[task] = Open(task: task, changes: changes, wait: open[task]?.wait)
            case .waited(_, let task, let failure): open[task, default: Open(task: task)].wait = failure
            case .done(_, let task), .failed(_, let task, _): open[task] = nil
            case .began, .finished: continue
            }
        }
        return open.values.sorted { $0.task < $1.task }
    }

    /// The ownership keys of what the run was about to create, with their list; `nil` if the run finished, because it
    /// then recorded them itself.
    var unrecorded: (list: String, keys: [String])? {
        if case .finished? = entries.last { return nil }
        guard case .began(_, let list, _, _)? = entries.first else { return nil }
        let keys = entries.compactMap { entry in
            if case .intended(_, _, _, let key) = entry { key } else { nil }
        }
        return (list, keys)
    }

    /// A description of the run for people.
    public var text: String {
        guard case .began(let at, let list, let pid, let total)? = entries.first else { return "" }
        var lines = ["last run: \(list), \(Count.of(total, "task")), started \(at.formatted(.iso8601)), pid \(pid)"]
        switch outcome {
        case .running: lines.append("still running")
        case .interrupted: lines.append("interrupted after \(Self.duration(from: at, to: updated))")
        case .converged, .failed:
            if case .finished(_, _, let summary)? = entries.last {
                lines.append("\(outcome.rawValue) after \(Self.duration(from: at, to: updated)): \(summary)")
            }
        }
        for case .failed(_, let task, let failure) in entries { lines += ["! \(task)"] + Self.lines(failure) }
        for open in open where outcome == .interrupted || outcome == .running {
            lines.append(outcome == .running ? "* \(open.task), in progress" : "? \(open.task), was about to change")
            lines += open.changes.map { "    \($0)" }
            if let wait = open.wait { lines += ["    waiting because of"] + Self.lines(wait) }
        }
        if outcome == .interrupted { lines.append("hint: run nodeup apply again; it continues from here") }
        return lines.joined(separator: "\n")
    }

    private static func lines(_ failure: FailureJSON) -> [String] {
        ["    \(failure.code): \(failure.message)"] + (failure.hint.map { ["    hint: \($0)"] } ?? [])
    }

    private static func duration(from start: Date, to end: Date) -> String {
        "\(Int(end.timeIntervalSince(start).rounded())) s"
    }
}
