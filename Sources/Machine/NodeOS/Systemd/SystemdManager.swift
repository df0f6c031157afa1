// SPDX-License-Identifier: Apache-2.0
import CSystemd
import Core

/// The service manager, called over D-Bus (org.freedesktop.systemd1(5)).
///
/// Every call has its own connection and thread: connecting to the private socket takes less than a millisecond,
/// nothing is shared, and a unit that takes minutes to start does not delay any other.
struct SystemdManager: Sendable {
    let address: String
    /// How long a job may take; longer than systemd's default start timeout of 90 s.
    let jobLimit: Duration

    init(address: String = BusConnection.systemdAddress, jobLimit: Duration = .seconds(300)) {
        self.address = address
        self.jobLimit = jobLimit
    }

    func reload() async throws(Failure) {
        try await BlockingThread.run { _ throws(Failure) in try reload(BusConnection(address: address)) }
    }

    /// Starts, stops or restarts a unit and waits for the job to finish.
    ///
    /// - Throws: `unit-failed` with the service's result and its last log lines.
    func change(_ name: String, _ change: UnitChange) async throws(Failure) {
        guard change != .stop, name.hasSuffix(".socket") || name.hasSuffix(".automount") else {
            return try await run(name, change)
        }
        // systemd refuses to start these while the unit that they start is running.
        let units = try await unitsInTheWay(of: name, change)
        for unit in units { try await run(unit, .stop) }
        var failure: Failure?
        do throws(Failure) { try await run(name, change) } catch { failure = error }
        for unit in units { try await run(unit, .start) }
        if let failure { throw failure }
    }

    private func run(_ name: String, _ change: UnitChange) async throws(Failure) {
        try await LongOperation.within(jobLimit) { () async throws(Failure) in try await finish(name, change) }
    }

    private func finish(_ name: String, _ change: UnitChange) async throws(Failure) {
        try await BlockingThread.run { (cancellation) throws(Failure) in
            let attempt = "cannot \(change.rawValue) \(name)"
            let bus = try BusConnection(address: address)
            let ended = try JobResults(bus)
            // The caller limits retries, so systemd's own start limit must not interfere.
            if change != .stop { resetFailed(name, bus) }
            guard let job = try enqueue(name, change, attempt, bus) else { return }
            let result = try ended.wait(for: job, on: bus, within: jobLimit, cancellation, attempt: attempt)
            if result != "done", result != "skipped" { throw failure(name, attempt, result, bus) }
            // A unit stopped on purpose has not failed, whatever its exit status.
            if change == .stop { resetFailed(name, bus) } else { try requireCondition(of: name, bus, attempt) }
        }
    }

    /// A unit whose conditions are not met is not started, and systemd calls that success.
    private func requireCondition(
        of name: String,
        _ bus: borrowing BusConnection,
        _ attempt: String
    ) throws(Failure) {
        let unit = try BusTarget.unit(name)
        // systemd may forget a unit that has ended at any moment, and both are then 0. Only a time that is read after
        // the result shows that the result is real.
        let isMet: Int32 = try bus.number("ConditionResult", "b", of: unit, attempt: attempt)
        let checked: UInt64 = try bus.number("ConditionTimestampMonotonic", "t", of: unit, attempt: attempt)
        guard checked != 0, isMet == 0 else { return }
        throw Failure(
            .permanent,
            code: "unit-condition",
            "\(attempt): a condition in its unit file is not met",
            hint: "see `systemctl status \(name)` for the condition; create what it asks for, or leave the unit out"
        )
    }

    static func method(for change: UnitChange) -> String {
        switch change {
        case .start: "StartUnit"
        case .stop: "StopUnit"
        case .restart: "RestartUnit"
        }
    }

    /// Starts the job and returns its path; `nil` if the unit to stop is not even loaded.
    private func enqueue(
        _ name: String,
        _ change: UnitChange,
        _ attempt: String,
        _ bus: borrowing BusConnection
    ) throws(Failure) -> String? {
        do {
            return try bus.call(
                Self.method(for: change),
                on: .manager,
                attempt: attempt,
                append: { message in
                    let first = csystemd_append_string(message, name)
                    return first < 0 ? first : csystemd_append_string(message, "replace")
                },
                read: { (reply) throws(Failure) in readString(reply, type: "o") }
            )
        } catch {
            if change == .stop, error.code == "unit-not-found" { return nil }
            throw error
        }
    }

    func reload(_ bus: borrowing BusConnection) throws(Failure) {
        try bus.call(
            "Reload",
            on: .manager,
            attempt: "cannot reload systemd's units",
            timeout: .seconds(180)
        ) {
            _ throws(Failure) in
        }
    }

    private func resetFailed(_ name: String, _ bus: borrowing BusConnection) {
        // Fails for a unit that is not loaded yet, which has nothing to reset.
        try? bus.call(
            "ResetFailedUnit",
            on: .manager,
            attempt: "",
            append: { csystemd_append_string($0, name) },
            read: { _ throws(Failure) in }
        )
    }

    /// Why a job failed: the service's result and the end of its log, as far as they can be read.
    private func failure(
        _ name: String,
        _ attempt: String,
        _ result: String,
        _ bus: borrowing BusConnection
    ) -> Failure {
        if let missing = missingUnit(for: name, bus) {
            return Failure(
                .permanent,
                code: "unit-not-found",
                "\(attempt): there is no usable unit file for \(missing), which it starts",
                hint: "declare \(missing), or create its unit file"
            )
        }
        var reasons = ["job result \"\(result)\""]
        if let service = try? BusTarget.unit(name, interface: "Service"), name.hasSuffix(".service") {
            if let word = try? bus.string("Result", of: service, attempt: ""), word != "success" {
                reasons.append(word)
            }
            let status: Int32? = try? bus.number("ExecMainStatus", "i", of: service, attempt: "")
            if let status, status != 0 { reasons.append("status \(status)") }
        }
        let lines = UnitJournal.tail(of: name, lines: 3)
        if !lines.isEmpty { reasons.append("last log lines: " + lines.joined(separator: " | ")) }
        let isForGood = ["assert", "unsupported", "once", "invalid"].contains(result)
        return Failure(
            isForGood ? .permanent : .transient,
            code: "unit-failed",
            "\(attempt): " + reasons.joined(separator: ", "),
            hint: "see `journalctl -u \(name)`"
        )
    }

    /// The unit that a socket, timer or the like starts, if systemd has not loaded it.
    private func missingUnit(for name: String, _ bus: borrowing BusConnection) -> String? {
        guard let trigger = try? BusTarget.unit(name),
            let others = try? bus.strings("Triggers", of: trigger, attempt: "")
        else { return nil }
        for other in others {
            guard let unit = try? BusTarget.unit(other),
                let state = try? bus.string("LoadState", of: unit, attempt: "")
            else { continue }
            if state != "loaded" { return other }
        }
        return nil
    }
}
