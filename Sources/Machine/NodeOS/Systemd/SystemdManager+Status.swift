// SPDX-License-Identifier: Apache-2.0
import CSystemd
import Core
import SystemPackage

extension SystemdManager {
    func status(of name: String) async throws(Failure) -> UnitStatus {
        try await BlockingThread.run { _ throws(Failure) in
            let attempt = "cannot read the state of unit \(name)"
            let bus = try BusConnection(address: address)
            if BusTarget.isTemplate(name) {
                let file = try fileState(of: name, bus, attempt)
                return UnitStatus(load: file.isEmpty ? "not-found" : "loaded", active: "inactive", file: file)
            }
            let unit = try BusTarget.unit(name)
            // For each question about a unit that does not run, systemd reads its files anew, so none is asked in vain.
            let load = try bus.string("LoadState", of: unit, attempt: attempt)
            let active = try bus.string("ActiveState", of: unit, attempt: attempt)
            let needsReload: Int32 = try bus.number("NeedDaemonReload", "b", of: unit, attempt: attempt)
            if load == "not-found", active == "inactive", needsReload == 0,
                try fileState(of: name, bus, attempt).isEmpty
            {
                return UnitStatus(load: load, active: active, file: "")
            }
            let id = try bus.string("Id", of: unit, attempt: attempt)
            let fragment = try bus.string("FragmentPath", of: unit, attempt: attempt)
            var status = UnitStatus(
                load: load,
                active: active,
                file: try fileState(of: id, bus, attempt),
                needsReload: needsReload != 0,
                activeSince: try bus.number("ActiveEnterTimestampMonotonic", "t", of: unit, attempt: attempt),
                fragment: fragment.isEmpty ? nil : FilePath(fragment),
                isAlias: id != name
            )
            if name.hasSuffix(".service"), active == "inactive", try isOneshot(name, bus, attempt) {
                status.isOneshot = true
                let start: UInt64 = try bus.number("InactiveExitTimestampMonotonic", "t", of: unit, attempt: attempt)
                status.hasRun = start != 0
            }
            return status
        }
    }

    /// What `systemctl is-enabled` says, from the files as they are now; the unit's own property dates from its first
    /// use.
    private func fileState(
        of id: String,
        _ bus: borrowing BusConnection,
        _ attempt: String
    ) throws(Failure) -> String {
        do {
            return try bus.call(
                "GetUnitFileState",
                on: .manager,
                attempt: attempt,
                append: { csystemd_append_string($0, id) },
                read: { (reply) throws(Failure) in readString(reply) }
            )
        } catch {
            if error.kind != .permanent { throw error }
            // For example a scope, or a mount made by hand.
            return error.code == "unit-not-found" ? "" : "bad"
        }
    }

    private func isOneshot(_ name: String, _ bus: borrowing BusConnection, _ attempt: String) throws(Failure) -> Bool {
        let service = try BusTarget.unit(name, interface: "Service")
        guard try bus.string("Type", of: service, attempt: attempt) == "oneshot" else { return false }
        let remains: Int32 = try bus.number("RemainAfterExit", "b", of: service, attempt: attempt)
        return remains == 0
    }

    /// The running units that have to stop before a socket or automount point can start, because it starts them.
    func unitsInTheWay(of name: String, _ change: UnitChange) async throws(Failure) -> [String] {
        try await BlockingThread.run { _ throws(Failure) in
            let attempt = "cannot determine what \(name) starts"
            let bus = try BusConnection(address: address)
            let trigger = try BusTarget.unit(name)
            let state = try bus.string("ActiveState", of: trigger, attempt: attempt)
            if change == .start, state == "active" { return [] }
            // systemd itself stops those that exclude it.
            let rivals =
                try bus.strings("Conflicts", of: trigger, attempt: attempt)
                + bus.strings("ConflictedBy", of: trigger, attempt: attempt)
            var running: [String] = []
            for unit in try bus.strings("Triggers", of: trigger, attempt: attempt) where !rivals.contains(unit) {
                let state = try bus.string("ActiveState", of: BusTarget.unit(unit), attempt: attempt)
                if state != "inactive", state != "failed" { running.append(unit) }
            }
            return running
        }
    }

    /// How often systemd has restarted a service on its own since it was last started by hand (`NRestarts`).
    func restarts(of service: String) async throws(Failure) -> Int {
        try await BlockingThread.run { _ throws(Failure) in
            let bus = try BusConnection(address: address)
            let unit = try BusTarget.unit(service, interface: "Service")
            let count: UInt32 = try bus.number(
                "NRestarts",
                "u",
                of: unit,
                attempt: "cannot read the restart count of \(service)"
            )
            return Int(count)
        }
    }

    /// The running units whose files changed after systemd read them, sorted.
    func outdated() async throws(Failure) -> [String] {
        try await BlockingThread.run { _ throws(Failure) in
            let attempt = "cannot list units"
            let bus = try BusConnection(address: address)
            var names: [String] = []
            for name in try active(bus, attempt) {
                let unit = try BusTarget.unit(name)
                // systemd searches dozens of directories to answer, and most units are mounts without a file.
                if try bus.string("FragmentPath", of: unit, attempt: attempt).isEmpty { continue }
                let isOutdated: Int32 = try bus.number("NeedDaemonReload", "b", of: unit, attempt: attempt)
                if isOutdated != 0 { names.append(name) }
            }
            return names.sorted()
        }
    }

    /// The names of the active units (ListUnits).
    private func active(_ bus: borrowing BusConnection, _ attempt: String) throws(Failure) -> [String] {
        try bus.call("ListUnits", on: .manager, attempt: attempt) { (reply) throws(Failure) in
            var names: [String] = []
            sd_bus_message_enter_container(reply, CChar(UInt8(ascii: "a")), "(ssssssouso)")
            while sd_bus_message_enter_container(reply, CChar(UInt8(ascii: "r")), "ssssssouso") > 0 {
                let words = (0..<4).map { _ in readString(reply) }
                if words[3] == "active" { names.append(words[0]) }
                sd_bus_message_skip(reply, "ssouso")
                sd_bus_message_exit_container(reply)
            }
            return names
        }
    }
}
