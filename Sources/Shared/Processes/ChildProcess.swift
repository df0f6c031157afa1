// SPDX-License-Identifier: Apache-2.0
public import Core
import Glibc
import Synchronization
public import SystemPackage

/// A child process that never outlives this one, however this one ends.
///
/// A dedicated thread starts it and waits for it, because the kernel kills a child when the thread that made it ends
/// (`PR_SET_PDEATHSIG`, prctl(2), requested through setpriv(1)). Its pid is not reused until that thread has reaped it,
/// so no signal can reach another process. Standard input is empty.
public final class ChildProcess: Sendable {
    private struct State {
        var pid: pid_t?
        var code: Int32?
        var waiting: [CheckedContinuation<Int32, Never>] = []
    }

    private let state = Mutex(State())
    private let ended: @Sendable () -> Void

    private init(ended: @escaping @Sendable () -> Void) { self.ended = ended }

    /// Starts a program.
    ///
    /// - Parameters:
    ///   - program: An absolute path.
    ///   - arguments: Without the program's name.
    ///   - environment: The complete environment, except for PATH.
    ///   - log: The file to which output is appended; `nil` for this process's standard error.
    ///   - ended: Called once the program has ended.
    /// - Returns: The running program.
    /// - Throws: ``Failure`` `child-not-started` (transient).
    public static func start(
        _ program: FilePath,
        _ arguments: [String],
        environment: [String: String],
        log: FilePath? = nil,
        ended: @escaping @Sendable () -> Void = {}
    ) async throws(Failure) -> ChildProcess {
        let child = ChildProcess(ended: ended)
        let words = ["setpriv", "--pdeathsig", "KILL", "--", program.string] + arguments
        let variables = environment.merging(["PATH": SubprocessRunner.path]) { given, _ in given }
            .map { "\($0.key)=\($0.value)" }.sorted()
        let start = ContinuousClock.now
        let error = await withCheckedContinuation { (started: CheckedContinuation<Int32, Never>) in
            BlockingThread.start {
                let error = child.spawn(words, variables, log)
                started.resume(returning: error)
                if error == 0 { child.awaitEnd() }
            } orElse: { number in
                started.resume(returning: number)
            }
        }
        let title = "run \(Secrets.hidden(inArguments: [program.string] + arguments))"
        Trace.current?.record(Trace.Entry(title, error == 0 ? "started" : "not started", since: start))
        guard error == 0 else {
            throw Failure(
                .transient,
                code: "child-not-started",
                "cannot start \(program) with setpriv",
                hint: "check that setpriv is installed (package util-linux) and that memory is left (free -m)",
                cause: Errno(rawValue: error)
            )
        }
        return child
    }

    /// Whether it is running.
    public var isRunning: Bool { state.withLock { $0.pid != nil } }

    /// Its process ID; `nil` once it has ended.
    public var pid: Int32? { state.withLock { $0.pid } }

    /// Sends a signal; does nothing once the program has ended.
    public func signal(_ number: Int32) { state.withLock { if let pid = $0.pid { _ = kill(pid, number) } } }

    /// Waits for the end and returns the exit code, or 128 plus the signal that ended it.
    public func end() async -> Int32 {
        await withCheckedContinuation { continuation in
            let code = state.withLock { state in
                if state.code == nil { state.waiting.append(continuation) }
                return state.code
            }
            if let code { continuation.resume(returning: code) }
        }
    }

    /// Sends SIGTERM, and SIGKILL if the program has not ended within the limit.
    public func end(within limit: Duration, on clock: any Clock<Duration> = ContinuousClock()) async {
        signal(SIGTERM)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { _ = await self.end() }
            group.addTask {
                try? await clock.sleep(for: limit)
                if !Task.isCancelled { self.signal(SIGKILL) }
            }
            await group.next()
            group.cancelAll()
        }
    }

    // MARK: On its thread

    private func spawn(_ words: [String], _ variables: [String], _ log: FilePath?) -> Int32 {
        var files = posix_spawn_file_actions_t()
        var attributes = posix_spawnattr_t()
        posix_spawn_file_actions_init(&files)
        posix_spawnattr_init(&attributes)
        defer {
            posix_spawn_file_actions_destroy(&files)
            posix_spawnattr_destroy(&attributes)
        }
        posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
        if let log {
            posix_spawn_file_actions_addopen(&files, STDERR_FILENO, log.string, O_WRONLY | O_CREAT | O_APPEND, 0o600)
        }
        posix_spawn_file_actions_adddup2(&files, STDERR_FILENO, STDOUT_FILENO)
        // The child gets default signal handling and its own process group, so that a terminal's signals do not reach
        // it.
        var signals = sigset_t()
        sigfillset(&signals)
        posix_spawnattr_setsigdefault(&attributes, &signals)
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        posix_spawnattr_setpgroup(&attributes, 0)
        let flags = POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP
        posix_spawnattr_setflags(&attributes, Int16(flags))
        var pid: pid_t = 0
        let error = Self.withStrings(words) { words in
            Self.withStrings(variables) { posix_spawnp(&pid, "setpriv", &files, &attributes, words, $0) }
        }
        if error == 0 { state.withLock { $0.pid = pid } }
        return error
    }

    private func awaitEnd() {
        guard let pid = pid else { return }
        var information = siginfo_t()
        while waitid(P_PID, id_t(pid), &information, WEXITED | WNOWAIT) != 0, errno == EINTR {}
        // No signal is sent from here on; until waitpid(2) the pid stays the child's.
        state.withLock { $0.pid = nil }
        var status: Int32 = 0
        while waitpid(pid, &status, 0) < 0, errno == EINTR {}
        let code = status & 0x7F == 0 ? (status >> 8) & 0xFF : 128 + (status & 0x7F)
        let waiting = state.withLock { state in
            state.code = code
            defer { state.waiting = [] }
            return state.waiting
        }
        for continuation in waiting { continuation.resume(returning: code) }
        ended()
    }

    private static func withStrings<Value>(
        _ strings: [String],
        _ body: (UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>) -> Value
    ) -> Value {
        var pointers = strings.map { strdup($0) } + [nil]
        defer { for pointer in pointers { free(pointer) } }
        return pointers.withUnsafeMutableBufferPointer { buffer in
            guard let base = buffer.baseAddress else { preconditionFailure("an array with an element has a base") }
            return body(base)
        }
    }
}
