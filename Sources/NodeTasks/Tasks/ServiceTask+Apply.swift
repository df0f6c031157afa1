// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
public import NodeProtocols

extension ServiceTask {
    /// Keeps a task from clearing its marker while another, which has seen the unit outdated, has yet to set it.
    private static let markers = SerialGate()

    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .define(let text, let path, _), .dropIn(let text, let path, _):
            if running { try await marker.set(because: id, on: node) }
            try await node.writeOwn(text, to: path)
        case .reload:
            if running { try await marker.set(because: id, on: node) }
            try await recordPendingRestarts(on: node)
            try await node.reloadUnits()
        case .load: try await load(on: node)
        case .reloadRemoved:
            try await UnitMarker.run(of: name).clear(on: node)
            try await recordPendingRestarts(on: node)
            try await node.reloadUnits()
        case .enable(let enabled, _):
            if enabled, try await enableByLinks(on: node) { return }
            try await recordPendingRestarts(on: node)
            try await setEnabled(enabled, on: node)
        case .release(let links, let reloads):
            for link in links { try await node.remove(link) }
            guard reloads else { return }
            try await recordPendingRestarts(on: node)
            try await node.reloadUnits()
        case .startTrigger(let trigger):
            try await node.changeUnit(trigger, .start)
            try await UnitMarker.restart(of: trigger).clear(on: node)
        case .start: try await change(.start, on: node)
        case .restart: try await change(.restart, on: node)
        case .stop: try await change(.stop, on: node)
        case .forget: try await marker.clear(on: node)
        case .undefine(let path, _), .unlink(let path), .vacate(let path): try await node.remove(path)
        }
    }

    /// Enables or disables the unit; without a declared `enabled`, only as far as systemd understands its file, since
    /// `UpheldBy=` is unknown before version 254.
    private func setEnabled(_ isEnabled: Bool, on node: any NodeWriter) async throws {
        do {
            try await node.setUnit(name, enabled: isEnabled)
        } catch let failure as Failure {
            guard enabled == nil, failure.code == "unit-not-installable" else { throw failure }
        }
    }

    /// Records a pending restart for every unit that runs with an outdated file, which systemd forgets when it reloads
    /// its units.
    func recordPendingRestarts(on node: any NodeWriter) async throws {
        try await Self.markers.pass {
            for unit in try await node.outdatedUnits() where unit != name {
                try await UnitMarker.restart(of: unit).set(because: id, on: node)
            }
        }
    }

    private func change(_ change: UnitChange, on node: any NodeWriter) async throws {
        try await node.changeUnit(name, change)
        if change != .stop, try await node.unit(named: name).isOneshot {
            try await UnitMarker.run(of: name).set(because: id, on: node)
        }
        try await Self.markers.pass { try await marker.clear(on: node) }
    }
}
