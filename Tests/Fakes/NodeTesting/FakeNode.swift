// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeOS
import SystemPackage

/// Thrown by a ``FakeNode`` at the write at which it crashes, and by every call after that.
public struct FakeCrash: Error, Equatable, CustomStringConvertible {
    /// The number of writes before the crash.
    public let writes: Int
    /// A message with the number of writes.
    public var description: String { "the machine crashed after write \(writes)" }
}

/// A machine in memory that behaves like a real one but needs no root.
///
/// It records every effect, and crashes and fails on request. A tar archive is a text with one line `path<TAB>contents`
/// per file; any file serves as an image archive.
public actor FakeNode: NodeWriter {
    /// One effect, as `<operation> <object>`.
    public private(set) var effects: [String] = []
    /// The machine's present state.
    public internal(set) var machine: FakeMachine
    private var crashAfter: Int?
    private var isCrashed = false
    private var isDeaf = false
    private var writes = 0
    private var faults: [String: [any Error]] = [:]
    private var readHook: (@Sendable (String) throws -> Void)?

    /// Creates a machine.
    public init(_ machine: FakeMachine = FakeMachine()) { self.machine = machine }

    /// From now on reports every write as successful without making it.
    public func deafen() { isDeaf = true }

    /// Changes the machine from outside, without recording an effect.
    public func change(_ body: @Sendable (inout FakeMachine) -> Void) { body(&machine) }

    /// Crashes right after the n-th write from now; 0 crashes at the next write, before its effect.
    public func crash(afterWrite count: Int) {
        crashAfter = count
        writes = 0
    }

    /// Whether it crashed.
    public func hasCrashed() -> Bool { isCrashed }

    /// Restarts the machine in the state in which it crashed, as after a killed process.
    public func revive() {
        isCrashed = false
        crashAfter = nil
    }

    /// Reboots: `/run` is emptied, mounts are gone, enabled units are started, settings are read from files.
    public func reboot() {
        revive()
        machine.reboot()
    }

    /// Makes the next calls of an operation, such as `installPackages`, throw these errors, one per call.
    public func fail(_ operation: String, with errors: [any Error]) { faults[operation, default: []] += errors }

    /// Shows each read, as `<operation> <object>`, to a hook, which can make it fail.
    public func beforeRead(_ hook: @escaping @Sendable (String) throws -> Void) { readHook = hook }

    /// Forgets the effects recorded so far.
    public func forgetEffects() { effects = [] }

    /// Makes a write: counts and records it, and crashes before or after it on request.
    func write(_ operation: String, _ object: String, _ effect: () throws -> Void) throws {
        try alive()
        if crashAfter == 0 { throw crashNow() }
        try fault(operation)
        if !isDeaf { try effect() }
        writes += 1
        effects.append("\(operation) \(object)")
        if writes == crashAfter { throw crashNow() }
    }

    /// Leaves a write half done if the crash is due right after it.
    func tear(_ torn: () -> Void) throws {
        guard writes + 1 == crashAfter, !isCrashed else { return }
        torn()
        throw crashNow()
    }

    /// Throws after a crash, or if a fault is due.
    func read(_ operation: String, of object: some CustomStringConvertible) throws {
        try alive()
        try readHook?("\(operation) \(object)")
        try fault(operation)
    }

    private func crashNow() -> FakeCrash {
        isCrashed = true
        return FakeCrash(writes: writes)
    }

    private func alive() throws {
        if isCrashed { throw FakeCrash(writes: writes) }
    }

    private func fault(_ operation: String) throws {
        guard let error = faults[operation]?.first else { return }
        faults[operation]?.removeFirst()
        throw error
    }

    static func missing(_ path: FilePath) -> Failure {
        Failure(.permanent, code: "not-found", "cannot read \(path): no such file")
    }
}
