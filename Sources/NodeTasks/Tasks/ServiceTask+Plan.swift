// SPDX-License-Identifier: Apache-2.0
public import Core
import NodeProtocols

extension ServiceTask {
    /// Plans the steps from the current state to the declared one.
    public func plan(from found: Found?) throws -> [Step] {
        guard ensure == .present else { return removal(found) }
        if let found, definition != nil, found.unit.file == UnitFileState.transient.rawValue {
            return try replacement(ofTransient: found)
        }
        let files = files(found)
        let state = state(found, after: files)
        // A unit that does not exist and should not run needs no enabling.
        let isIdle = state == .missing && !running && enabled == nil
        let remedy = isIdle ? .nothing : state.remedy(enabled: enabled)
        try refuseConflicts(found, files, state, remedy)
        // systemd caches which directories exist, so at first it does not notice a drop-in in a new one.
        let isDoubtful = running && found?.isRestartPending == true && found?.hasOtherDropIns == true
        let isUnread = !files.isEmpty || found?.unit.needsReload == true || isDoubtful
        let changes = runningSteps(found, isOutdated: isUnread, state)
        let isNew = sparesReloads && !files.isEmpty && (found?.unit ?? .absent).isUnknown
        let reading: Step = isNew ? .load : .reload(isShown: files.isEmpty && changes.isEmpty)
        let reload: [Step] = isUnread ? [reading] : []
        let enabling = enabling(found, state, remedy)
        // Disabling a unit may remove the alias by which it is addressed, so it is stopped first.
        return release(found, reloads: !isUnread) + files + reload
            + (running ? enabling + changes : changes + enabling)
    }

    /// Replaces a transient unit, whose own file has precedence over a definition until the unit stops.
    private func replacement(ofTransient found: Found) throws -> [Step] {
        var rest = found
        rest.unit = .absent
        rest.unit.needsReload = true
        rest.file = .missing
        rest.isFileToCome = true
        return try [.stop(from: found.unit.active)] + plan(from: rest)
    }

    private func refuseConflicts(
        _ found: Found?,
        _ files: [Step],
        _ state: UnitFileState,
        _ remedy: UnitFileState.Remedy
    ) throws {
        if found?.file.isMasked == true || found?.unit.load == "masked" {
            guard files.isEmpty, !running, !isTriggered, enabled != true else {
                let option = found?.file == .maskedRuntime ? "--runtime " : ""
                throw conflict("unit-masked", "\(name) is masked", hint: "systemctl unmask \(option)\(name)")
            }
        } else if remedy == .refuse {
            throw notInstallable(state)
        } else if remedy == .disable, running, let realName = found?.realName {
            throw conflict(
                "unit-alias",
                "\(name) is another name of \(realName) and would no longer exist once that is disabled",
                hint: "declare \(realName) instead"
            )
        }
    }

    /// The step that removes what an earlier unit file left.
    private func release(_ found: Found?, reloads: Bool) -> [Step] {
        guard let links = found?.enabling.obsolete, !links.isEmpty else { return [] }
        return [.release(links, reloads: reloads)]
    }

    private func enabling(_ found: Found?, _ state: UnitFileState, _ remedy: UnitFileState.Remedy) -> [Step] {
        let now = found?.file ?? .missing
        switch remedy {
        case .enable where now == .enabled: return [.enable(true, from: "old definition")]
        case .enable: return [.enable(true, from: (isFileToCome(found) ? state : now).rawValue)]
        case .disable: return [.enable(false, from: now.rawValue)]
        case .nothing, .refuse: return []
        }
    }

    private func isFileToCome(_ found: Found?) -> Bool { found?.isFileToCome ?? (file?.text != nil) }

    private func notInstallable(_ state: UnitFileState) -> Failure {
        guard state == .static else {
            return conflict(
                "unit-not-installable",
                "\(name) cannot be enabled: systemd reports it as \(state.rawValue)",
                hint: "leave out \"enabled\": whatever created the unit decides when it starts"
            )
        }
        return conflict(
            "unit-not-installable",
            "\(name) cannot be enabled: its unit file has no usable [Install] section",
            hint: "add an [Install] section with WantedBy=multi-user.target, or leave out \"enabled\""
        )
    }

    /// The steps that write the definition and drop-ins where they differ.
    private func files(_ found: Found?) -> [Step] {
        var steps: [Step] = []
        if let definition, found?.definition?.sha256 != definition.utf8.sha256 {
            steps.append(.define(definition, path, from: found?.definition))
        }
        for (file, text) in dropIns.sorted(by: { $0.key < $1.key }) {
            let old = found?.dropIns[file]
            guard old?.sha256 != text.utf8.sha256 else { continue }
            steps.append(.dropIn(text, path(ofDropIn: file), from: old))
        }
        return steps
    }

    /// The state that systemd will report once the unit file is as declared; links that it asks for stay.
    private func state(_ found: Found?, after files: [Step]) -> UnitFileState {
        if let state = found?.enabling.state { return state }
        let now = found?.file ?? .missing
        guard !files.isEmpty || isFileToCome(found) else { return now }
        let written = InstallSection([text].compactMap(\.self) + dropIns.values)
        guard text != nil else { return now == .static && written.hasRules ? .disabled : now }
        // An init script's links do not enable the unit that replaces it.
        switch found.flatMap({ UnitFileState(rawValue: $0.unit.file) }) {
        case .enabled: return .enabled
        case .enabledRuntime: return written.hasRules ? .enabledRuntime : .enabled
        default: return written.state
        }
    }

    private func runningSteps(_ found: Found?, isOutdated: Bool, _ state: UnitFileState) -> [Step] {
        let unit = found?.unit ?? .absent
        let idle = found?.idleTriggers ?? triggers
        let starts = idle.map { Step.startTrigger($0) }
        if isTriggered { return starts }
        guard !unit.isStopped, idle.contains(where: UnitTrigger.comesFirst) else {
            return starts + ownSteps(found, isOutdated: isOutdated, state)
        }
        let again: [Step] = running ? [start(found, from: "inactive", state)] : []
        return [.stop(from: unit.active)] + starts + again
    }

    private func ownSteps(_ found: Found?, isOutdated: Bool, _ state: UnitFileState) -> [Step] {
        let unit = found?.unit ?? .absent
        let isOwed = found?.isRestartPending ?? false
        let isDone = ["active", "reloading"].contains(unit.active) || found?.hasRun == true
        if running, !isDone { return isStartedByOther ? [] : [start(found, from: unit.active, state)] }
        if running { return isOutdated || isOwed ? [.restart] : [] }
        if unit.isStopped { return isOwed ? [.forget] : [] }
        return isOnDemand && !isOutdated ? [] : [.stop(from: unit.active)]
    }

    private func start(_ found: Found?, from active: String, _ state: UnitFileState) -> Step {
        var notes: [String] = []
        if state == .static, enabled == nil {
            notes.append("does not start at boot: its unit file has no [Install] section")
        }
        if let other = found?.interrupted { notes.append("interrupts \(other), which is already running") }
        return .start(from: active, note: notes.isEmpty ? nil : notes.joined(separator: "; "))
    }

    private func removal(_ found: Found?) -> [Step] {
        guard let found else { return [] }
        // Stopping also makes systemd forget a unit that has failed.
        let isStopped = found.unit.active == "inactive"
        var steps: [Step] = isStopped ? [] : [.stop(from: found.unit.active)]
        if found.file.isEnabled { steps.append(.enable(false, from: found.file.rawValue)) }
        var files: [Step] = found.dropIns.sorted { $0.key < $1.key }.map { .undefine(path(ofDropIn: $0.key), $0.value) }
        files += found.links.map { .unlink($0) }
        if found.hasOwnDirectory { files.append(.vacate(directory)) }
        if let definition = found.definition { files.append(.undefine(path, definition)) }
        steps += files
        if !files.isEmpty || found.unit.needsReload { steps.append(.reloadRemoved) }
        // Stopping a unit also clears a pending restart.
        return steps + (found.isRestartPending && isStopped ? [.forget] : [])
    }

    /// Why a unit is not running although it was started.
    public func lateFailure(_ found: Found?) -> Failure? {
        guard ensure == .present, running, let found else { return nil }
        if found.isRestartPending {
            return Failure(
                .transient,
                code: "unit-outdated",
                "\(name) was started, but its configuration has changed since",
                hint: "run again"
            )
        }
        switch found.unit.active {
        case "failed", "activating":
            return Failure(
                .transient,
                code: "unit-failed",
                "\(name) was started, but is now \(found.unit.active)",
                hint: "see `journalctl -u \(name)`"
            )
        case "inactive" where !found.hasRun:
            return Failure(
                .permanent,
                code: "unit-ended",
                "\(name) was started, but is inactive: it exited, or a condition in its unit file is not met",
                hint: "see `systemctl status \(name)`; a service that is meant to exit needs Type=oneshot"
            )
        default: return nil
        }
    }
}
