// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeOS
import SystemPackage

extension FakeNode {
    /// See ``NodeReader/unit(named:)``.
    public func unit(named name: String) throws -> UnitStatus {
        try read("unit", of: name)
        let asked = name
        let name = machine.unit(behind: asked)
        let definition = machine.definition(of: name)
        let isMasked = machine.isMasked(name)
        let unit = machine.units[name] ?? FakeMachine.Unit()
        if definition == nil, unit.loaded == nil, !unit.isActive, !unit.hasFailed, !isMasked { return .absent }
        var described = unit
        described.loaded = unit.loaded ?? definition
        return UnitStatus(
            load: isMasked ? "masked" : described.loaded == nil ? "not-found" : "loaded",
            active: unit.isActive ? "active" : unit.hasFailed ? "failed" : "inactive",
            file: machine.fileState(of: name),
            needsReload: !isMasked && unit.loaded.map { $0 != definition } ?? false,
            activeSince: unit.isActive ? 1 : 0,
            fragment: machine.unitFile(name),
            isOneshot: described.isOneshot,
            // systemd forgets a unit that has ended if no other unit refers to it.
            hasRun: described.isOneshot && unit.starts > 0 && unit.isEnabled,
            isAlias: name != asked
        )
    }

    /// See ``NodeReader/outdatedUnits()``.
    public func outdatedUnits() throws -> [String] {
        try machine.units.keys.sorted().filter { name in
            let unit = try unit(named: name)
            return unit.active == "active" && unit.needsReload
        }
    }

    /// See ``NodeWriter/reloadUnits()``.
    public func reloadUnits() throws {
        try write("reloadUnits", "") {
            machine.generateUnits()
            for name in machine.units.keys { machine.load(name) }
            machine.units = machine.units.filter { name, unit in
                unit.isActive || unit.hasFailed || unit.isEnabled || machine.definition(of: name) != nil
                    || !unit.reads.isEmpty
            }
        }
    }

    /// See ``NodeWriter/setUnit(_:enabled:)``.
    public func setUnit(_ name: String, enabled: Bool) throws {
        let name = machine.unit(behind: name)
        try write("setUnit", "\(name) \(enabled ? "enabled" : "disabled")") {
            if machine.units[name]?.origin == "generated" || isScriptOnly(name) {
                return try setInitScript(name, enabled)
            }
            if enabled { try refuseEnabling(name) }
            let others = machine.units("Also", in: name)
            for name in others.isEmpty || !machine.units("WantedBy", in: name).isEmpty ? [name] : others {
                machine.units[name, default: FakeMachine.Unit()].isEnabled = enabled
                machine.units[name]?.isEnabledUntilBoot = false
                machine.setLinks(name, enabled)
            }
        }
    }

    private func refuseEnabling(_ name: String) throws {
        if machine.isMasked(name) { throw Self.masked(name) }
        guard let definition = machine.definition(of: name) else { throw Self.noUnit(name) }
        guard FakeMachine.isInstallable(definition) || definition.contains("Also=") else {
            throw Failure(.permanent, code: "unit-not-installable", "cannot enable \(name): no [Install] section")
        }
    }

    /// Whether there is an init script for which systemd has yet to generate a unit.
    private func isScriptOnly(_ name: String) -> Bool {
        let script = FilePath("/etc/init.d").appending(String(name.prefix { $0 != "." }))
        return machine.definition(of: name) == nil && machine.files[script] != nil
    }

    /// A link in the directory of its runlevel determines whether an init script starts at boot.
    private func setInitScript(_ name: String, _ enabled: Bool) throws {
        let script = String(name.dropLast(".service".count))
        guard machine.files[FilePath("/etc/init.d").appending(script)] != nil else {
            throw Failure(.permanent, code: "unit-not-installable", "cannot enable \(name): it is generated")
        }
        let link = FilePath("/etc/rc5.d").appending("S01\(script)")
        machine.files[link] = nil
        guard enabled else { return }
        machine.putDirectory("/etc/rc5.d")
        machine.files[link] = FakeMachine.Entry(.symlink, target: "../init.d/\(script)", mode: 0o777)
    }

    /// See ``NodeWriter/changeUnit(_:_:)``.
    public func changeUnit(_ name: String, _ change: UnitChange) throws {
        let name = machine.unit(behind: name)
        try write("changeUnit", "\(name) \(change.rawValue)") {
            if change == .stop { return stop(name) }
            if machine.isMasked(name) { throw Self.masked(name) }
            guard machine.definition(of: name) != nil else { throw Self.noUnit(name) }
            let other = machine.unit(startedBy: name)
            // systemd does not start a socket or timer without the unit that it starts.
            if let other, machine.definition(of: other) == nil { throw Self.noUnit(other) }
            machine.units[name, default: FakeMachine.Unit()].isActive = true
            machine.start(name)
            // A running service is stopped for its socket, and started again.
            if let other, name.hasSuffix(".socket"), machine.units[other]?.isActive == true { machine.start(other) }
        }
    }

    private func stop(_ name: String) {
        machine.units[name]?.isActive = false
        machine.units[name]?.hasFailed = false
        // A transient unit is gone with its file.
        if machine.units[name]?.origin == "transient" { machine.units[name] = nil }
    }

    private static func noUnit(_ name: String) -> Failure {
        Failure(.permanent, code: "unit-not-found", "cannot change \(name): no such unit")
    }

    private static func masked(_ name: String) -> Failure {
        Failure(.permanent, code: "unit-masked", "cannot change \(name): it is masked")
    }
}
