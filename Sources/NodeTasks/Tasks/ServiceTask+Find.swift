// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
public import NodeProtocols
import SystemPackage

extension ServiceTask {
    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> Found? {
        let unit = try await unit(on: node)
        let state = try await state(of: unit, on: node)
        let enabling = try await enabling(unit, on: node)
        let links = try await links(of: state, on: node)
        let present = try await content(of: path, wanted: definition, on: node)
        var dropIns: [String: ContentSummary] = [:]
        for (file, text) in self.dropIns {
            dropIns[file] = try await content(of: path(ofDropIn: file), wanted: text, on: node)
        }
        let hasOwnDirectory = try await hasOwnDirectory(on: node)
        let isOwed = try await UnitMarker.restart(of: name).isSet(on: node)
        let isThere =
            unit.load != "not-found" || unit.active != "inactive" || present != nil || !links.isEmpty
            || definition == nil && unit.needsReload
        let interrupted = try await interrupted(by: unit, on: node)
        let isTrace = hasOwnDirectory || !dropIns.isEmpty || isOwed || !enabling.obsolete.isEmpty || interrupted != nil
        guard isThere || isTrace else { return nil }
        return Found(
            unit: unit,
            isThere: isThere,
            file: state,
            isFileToCome: try await isFileToCome(on: node),
            enabling: enabling,
            realName: try await realName(of: unit, on: node),
            definition: present,
            links: links,
            dropIns: dropIns,
            hasOwnDirectory: hasOwnDirectory,
            hasOtherDropIns: try await hasDirectory(besides: hasOwnDirectory ? directory : nil, on: node),
            isRestartPending: isOwed,
            hasRun: try await hasRun(unit, on: node),
            idleTriggers: try await idleTriggers(on: node),
            interrupted: interrupted
        )
    }

    /// Whether there is a unit.
    public func exists(_ found: Found?) -> Bool { found?.isThere == true }

    /// The unit's state, corrected for what systemd has yet to read.
    private func unit(on node: any NodeReader) async throws -> UnitStatus {
        var unit = try await node.unit(named: name)
        if definition == nil {
            // systemd makes a unit for a new init script when it reads its units.
            if unit.load == "not-found", try await InitScript(of: name, on: node) != nil { unit.needsReload = true }
        } else if ensure == .present, unit.isAlias {
            // The definition makes the alias a unit of its own.
            unit = .absent
            unit.needsReload = true
        }
        return unit
    }

    /// Whether another task has yet to write the unit file.
    private func isFileToCome(on node: any NodeReader) async throws -> Bool {
        guard definition == nil, let file, let text = file.text else { return false }
        return try await node.text(behind: file.path) != text
    }

    /// The name of the unit behind an alias in `/etc`, which systemd removes when it disables the unit.
    private func realName(of unit: UnitStatus, on node: any NodeReader) async throws -> String? {
        guard unit.isAlias, try await node.target(of: path) != nil else { return nil }
        return unit.fragment?.lastComponent?.string
    }

    private func idleTriggers(on node: any NodeReader) async throws -> [String] {
        var idle: [String] = []
        for trigger in triggers {
            if try await node.unit(named: trigger).isStopped { idle.append(trigger) }
        }
        return idle
    }

    /// The running unit that has to stop before this one can start.
    private func interrupted(by unit: UnitStatus, on node: any NodeReader) async throws -> String? {
        guard ensure == .present, running, !isStartedByOther, unit.isStopped, UnitTrigger.comesFirst(name),
            let other = trigger?.unit
        else { return nil }
        return try await node.unit(named: other).isStopped ? nil : other
    }

    private func hasRun(_ unit: UnitStatus, on node: any NodeReader) async throws -> Bool {
        guard unit.isOneshot, unit.active == "inactive" else { return false }
        return if unit.hasRun { true } else { try await UnitMarker.run(of: name).isSet(on: node) }
    }

    private func hasOwnDirectory(on node: any NodeReader) async throws -> Bool {
        guard !dropIns.isEmpty, try await node.status(of: directory) != nil else { return false }
        let own = Set(dropIns.keys.map { ByteString($0) })
        return try await node.list(directory).allSatisfy { own.contains($0) }
    }

    func hasDirectory(besides own: FilePath?, on node: any NodeReader) async throws -> Bool {
        for path in directories where path != own {
            if try await node.status(of: path) != nil { return true }
        }
        return false
    }

    /// The links to remove for the unit and its drop-ins to be gone; a link to `/dev/null` masks them and is kept.
    private func links(of state: UnitFileState, on node: any NodeReader) async throws -> [FilePath] {
        guard ensure == .absent else { return [] }
        // Disabling the unit removes them, but systemd does not do that for a unit without a file.
        var links = try await state.isEnabled ? [] : UnitLinks.wants(of: name, on: node).map(\.path)
        let paths =
            [path, FilePath("/run/systemd/system").appending(name)] + dropIns.keys.sorted().map(path(ofDropIn:))
        for path in paths {
            if let target = try await node.target(of: path), target != "/dev/null" { links.append(path) }
        }
        return links
    }

    private func content(of path: FilePath, wanted: String?, on node: any NodeReader) async throws -> ContentSummary? {
        guard let status = try await node.status(of: path), status.kind == .regular else { return nil }
        let digest = wanted?.utf8.sha256 ?? ""
        return try await node.content(of: path, status, wanted: digest, mayShow: true)
    }

    /// The unit file's state according to systemd, replaced by a clearer one if it leaves open whether the unit starts
    /// at boot or could.
    private func state(of unit: UnitStatus, on node: any NodeReader) async throws -> UnitFileState {
        let state = UnitFileState(rawValue: unit.file) ?? .bad
        switch state {
        // Scopes and manual mounts never have a file.
        case .missing where unit.load == "loaded": return .transient
        case .generated, .missing:
            guard let script = try await InitScript(of: name, on: node) else { return state }
            return script.isEnabled ? .enabled : .disabled
        // Something else enables it at every boot, such as a generator.
        case .enabledRuntime: return try await install(unit, on: node).hasRules ? state : .enabled
        case .linked, .linkedRuntime: return try await install(unit, on: node).hasRules ? state : .static
        case .indirect:
            let install = try await install(unit, on: node)
            // The state of a unit that has another name by a link, and is not enabled by those that its file asks for.
            if install.hasRules { return .disabled }
            guard ensure == .present, enabled != false else { return state }
            for other in install.also {
                let other = UnitFileState(rawValue: try await node.unit(named: other).file) ?? .bad
                // Unless it is asked for, a unit that does not exist is no reason to try again at every run.
                let isPassedOver = other == .indirect || enabled == nil && [.missing, .bad].contains(other)
                if !isPassedOver, other.remedy(enabled: nil) == .enable { return state }
            }
            return .enabled
        default: return state
        }
    }

    /// The links that enable the unit, unless its unit file or the decision whether to enable it is somebody else's.
    private func enabling(_ unit: UnitStatus, on node: any NodeReader) async throws -> UnitLinks {
        let states: [UnitFileState] = [.enabled, .enabledRuntime, .missing]
        guard ensure == .present, enabled != false, let text, states.contains(where: { $0.rawValue == unit.file })
        else { return UnitLinks() }
        let others = try await allDropIns(on: node)
        let present = try await definition == nil ? text : node.text(behind: path) ?? ""
        return try await UnitLinks(
            of: name,
            for: InstallSection([text] + others),
            after: InstallSection([present] + others),
            sparing: declaredLinks,
            on: node
        )
    }

    /// The texts of its drop-ins in order, with those of the administrator, which may replace what the definition says.
    func allDropIns(on node: any NodeReader) async throws -> [String] {
        var texts = dropIns
        for file in try await node.list(directory) where file.hasSuffix(".conf") && texts[file.description] == nil {
            texts[file.description] = try await node.text(behind: directory.appending(file))
        }
        return texts.sorted { $0.key < $1.key }.map(\.value)
    }

    private func install(_ unit: UnitStatus, on node: any NodeReader) async throws -> InstallSection {
        guard let fragment = unit.fragment, let text = try await node.text(behind: node.resolve(fragment)) else {
            return InstallSection([])
        }
        return InstallSection([text] + dropIns.values)
    }
}

extension UnitStatus {
    /// Whether it is neither running nor starting or stopping.
    var isStopped: Bool { ["inactive", "failed"].contains(active) }
    /// Whether systemd has neither a file for it, nor a process, nor anything to read again.
    var isUnknown: Bool { load == "not-found" && isStopped && !needsReload }
}
