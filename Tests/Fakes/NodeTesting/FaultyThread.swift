// SPDX-License-Identifier: Apache-2.0
import Glibc
import Synchronization

/// A thread on which the kernel refuses certain operations, while all other threads work normally.
///
/// The kernel itself refuses them, through a system call filter (seccomp(2)) or the access rights of another user
/// (setfsuid(2)). Both apply to a single thread and end with it.
public enum FaultyThread {
    /// What is refused.
    public enum Fault: Sendable {
        /// These system calls fail with an errno(3).
        case refusing([SystemCall], with: Int32)
        /// Files are accessed with the rights of this user.
        case actingAs(UInt32)
    }

    /// The system calls that can be refused.
    public enum SystemCall: Sendable {
        case fchown
        case flock
        case fstatat
        case fsync
        case mount
        case openat
        case renameat
        case symlinkat
        case unlinkat
        case write
    }

    /// Runs a body, with everything it awaits, on such a thread.
    ///
    /// The body must not start threads or processes, since these would inherit the fault.
    public static func run<Value: Sendable>(
        _ fault: Fault,
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let shared = Shared<Value>()
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            // Two threads: if the faulty one resumed the caller, it might start a pool thread that inherits the fault.
            _ = thread {
                let executor = SingleThreadExecutor()
                let faulty = thread {
                    switch inject(fault) {
                    case 0: executor.runUntilStopped()
                    case let number: shared.set(.failure(NotInjected(number: number)))
                    }
                }
                Task(executorPreference: executor) {
                    let outcome: Result<Value, any Error>
                    do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
                    shared.set(outcome)
                    executor.stop()
                }
                pthread_join(faulty, nil)
                continuation.resume()
            }
        }
        return try shared.get()
    }

    /// Why a fault could not be injected.
    struct NotInjected: Error {
        let number: Int32
    }
}

extension FaultyThread {
    /// Starts a thread; a test cannot continue without it.
    private static func thread(_ body: @escaping @Sendable () -> Void) -> pthread_t {
        var thread = pthread_t()
        let number = pthread_create(
            &thread,
            nil,
            { argument in
                if let argument { Unmanaged<Body>.fromOpaque(argument).takeRetainedValue().run() }
                return nil
            },
            Unmanaged.passRetained(Body(run: body)).toOpaque()
        )
        precondition(number == 0, "cannot start a thread: errno \(number)")
        return thread
    }

    private final class Body: Sendable {
        let run: @Sendable () -> Void
        init(run: @escaping @Sendable () -> Void) { self.run = run }
    }
}

/// Passes a result from one thread to another.
private final class Shared<Value: Sendable>: Sendable {
    private let result = Mutex<Result<Value, any Error>?>(nil)

    func set(_ outcome: Result<Value, any Error>) { result.withLock { $0 = outcome } }

    func get() throws -> Value {
        guard let outcome = result.withLock({ $0 }) else { throw CancellationError() }
        return try outcome.get()
    }
}

/// Runs tasks on a single thread.
private final class SingleThreadExecutor: TaskExecutor {
    private let state = Mutex<(jobs: [UnownedJob], isStopped: Bool)>(([], false))
    /// Counts the jobs; the pointer never changes.
    private nonisolated(unsafe) let semaphore = UnsafeMutablePointer<sem_t>.allocate(capacity: 1)

    init() { sem_init(semaphore, 0, 0) }

    deinit {
        sem_destroy(semaphore)
        semaphore.deallocate()
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        state.withLock { $0.jobs.append(job) }
        sem_post(semaphore)
    }

    func stop() { state.withLock { $0.isStopped = true } }

    func runUntilStopped() {
        while !state.withLock({ $0.isStopped }) {
            sem_wait(semaphore)
            let job = state.withLock { $0.jobs.isEmpty ? nil : $0.jobs.removeFirst() }
            job?.runSynchronously(on: asUnownedTaskExecutor())
        }
    }
}
