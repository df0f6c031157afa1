// SPDX-License-Identifier: Apache-2.0
public import Convergence
import Core
public import NodeProtocols
package import SystemPackage

/// A systemd unit: its definition, whether it runs, and whether it starts at boot.
///
/// - Shape: `service` {`name`, `definition`, `dropIns`, `running` (`true`), `enabled`, `restartOn`, `ensure`};
///   `definition` is the text of `/etc/systemd/system/<name>`, and without it the unit must come from elsewhere.
///   `dropIns` maps file names to the texts of `/etc/systemd/system/<name>.d/<file name>`; other files there are kept.
/// - Without `enabled`, the unit is enabled if its file has an `[Install]` section; `true` is refused if it has none.
///   If the list declares that file, links that the section does not ask for are removed.
/// - A unit with `Type=oneshot` is as declared once it has run in this boot; with a new definition it runs again.
/// - A running unit is restarted if its definition, a task in `restartOn`, or a task that makes its unit file or a
///   drop-in changes. The restart is recorded before that change and stays pending until done, even after a crash.
/// - Sockets, timers and the like that start it on demand are started with it if they are in the same list.
public struct ServiceTask: DeclaredTask {
    /// The current state.
    public struct Found: Sendable, Equatable {
        /// The unit's state according to systemd.
        package var unit: UnitStatus
        /// Whether there is a unit, and not only a trace such as a pending restart or an empty drop-in directory.
        var isThere: Bool
        /// The state of its unit file, as interpreted by this task.
        var file: UnitFileState
        /// Whether systemd has yet to read its declared unit file, which its own steps do not change.
        var isFileToCome: Bool
        /// The links that enable it, if its unit file is declared.
        var enabling: UnitLinks
        /// The unit's own name, if it was found by an alias that goes when the unit is disabled.
        var realName: String?
        /// The file in `/etc/systemd/system`; `nil` if there is none.
        var definition: ContentSummary?
        /// Links to remove with the unit: those that make a file elsewhere a unit, and those that enable nothing.
        var links: [FilePath]
        /// The declared drop-ins that exist, by file name.
        var dropIns: [String: ContentSummary]
        /// Whether the drop-in directory exists and contains no other files.
        var hasOwnDirectory: Bool
        /// Whether it has a directory of drop-ins that are not its own.
        var hasOtherDropIns: Bool
        var isRestartPending: Bool
        /// Whether it has Type=oneshot and has run in this boot.
        var hasRun: Bool
        /// Those of its triggers that are not running.
        var idleTriggers: [String]
        /// The running unit that has to stop for this one to start, as a service does for its socket.
        var interrupted: String?
    }

    /// The name of this kind in a tasks file.
    public static let kind = "service"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// The unit's name, including its suffix.
    public let name: String
    let definition: String?
    let dropIns: [String: String]
    package let running: Bool
    /// `nil` leaves the decision to the unit file.
    let enabled: Bool?
    /// Whether another unit starts it, such as a timer, so that both running and not running are correct.
    let isTriggered: Bool
    var restartOn: [TaskID]
    /// Files that it reads when it starts, and that may come with the machine; it restarts if one is put back.
    package var reads: Set<FilePath> = []
    /// Whether it should exist.
    public let ensure: Ensure
    /// The task of the same list that writes its unit file.
    var file: FileTask?
    /// The links among the units that tasks of the same list manage.
    var declaredLinks: Set<FilePath> = []
    /// The sockets, timers and the like of the same list that start this unit on demand.
    ///
    /// systemd starts them only if this unit has its file, and a socket only if it is not yet running. So this task
    /// starts them in between.
    var triggers: [String] = []
    /// Whether it is one of another task's triggers.
    var isStartedByOther = false
    /// Whether a unit of the same list starts it on demand, so that it may run even if `running` is false.
    var isOnDemand = false
    /// Whether it makes systemd reload only if there is no other way.
    var sparesReloads = false
    /// The tasks that precede the package with its unit file, so that the first start already sees their changes.
    var preparations: [TaskID] = []

    /// Declares a unit; one that is triggered by another unit is never started, stopped or enabled.
    public init(
        _ name: String,
        definition: String? = nil,
        dropIns: [String: String] = [:],
        running: Bool = true,
        enabled: Bool? = nil,
        triggered: Bool = false,
        restartOn: [TaskID] = [],
        ensure: Ensure = .present,
        id: TaskID? = nil,
        after: [TaskID] = []
    ) {
        self.id = id ?? Self.defaultID(name)
        self.after = after
        self.name = name
        self.definition = definition
        self.dropIns = dropIns
        self.running = running && !triggered
        self.enabled = triggered ? false : enabled
        self.isTriggered = triggered
        self.restartOn = restartOn
        self.ensure = ensure
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "name", "definition", "dropIns", "running", "enabled", "restartOn")
        let name = try fields.name("name", allowing: "._-@:\\")
        guard name.contains("."), !name.hasSuffix(".") else {
            throw fields.refuse("name", "\"\(name)\" has no suffix such as .service")
        }
        let ensure = try fields.ensure()
        guard !name.contains("@.") || ensure == .absent else {
            let instance = name.replacing("@.", with: "@one.")
            throw fields.refuse("name", "is a template: create it with a file task, and declare e.g. \(instance)")
        }
        self.init(
            name,
            definition: try fields.optional("definition"),
            dropIns: try Self.dropIns(fields),
            running: try fields.optional("running") ?? true,
            enabled: try fields.optional("enabled"),
            restartOn: try fields.words("restartOn").map { TaskID($0) },
            ensure: ensure
        )
    }

    /// systemd reads only drop-ins whose names end in `.conf` (systemd.unit(5)).
    private static func dropIns(_ fields: Fields) throws -> [String: String] {
        let texts = try fields.optional("dropIns", [String: String].self) ?? [:]
        for name in texts.keys.sorted() where !Fields.isName(name, allowing: "._-@") || !name.hasSuffix(".conf") {
            throw fields.refuse("dropIns", "\"\(name.prefix(60))\" is not a file name ending in .conf")
        }
        return texts
    }

    static let units: FilePath = "/etc/systemd/system"
    var path: FilePath { Self.units.appending(name) }
    var directory: FilePath { Self.units.appending("\(name).d") }
    func path(ofDropIn file: String) -> FilePath { directory.appending(file) }
    var marker: UnitMarker { .restart(of: name) }

    /// Its name, and for an instance such as `backup@home.service` that of the template.
    private var names: [String] {
        guard let at = name.firstIndex(of: "@"), let dot = name.lastIndex(of: "."), at < dot else { return [name] }
        return [name, "\(name[...at])\(name[dot...])"]
    }
    /// Where its unit file may be.
    var unitFiles: [FilePath] { names.map { Self.units.appending($0) } }
    /// Where its drop-ins may be.
    var directories: [FilePath] { names.map { Self.units.appending("\($0).d") } }
    /// The init script that takes the place of a unit file.
    private var scripts: [FilePath] {
        name.hasSuffix(".service") ? [FilePath("/etc/init.d").appending(String(name.dropLast(".service".count)))] : []
    }
    /// The text of its unit file, if the list declares it.
    var text: String? { definition ?? file?.text }
    /// What it starts on demand.
    var trigger: UnitTrigger? {
        UnitTrigger(name, in: [text].compactMap(\.self) + dropIns.sorted { $0.key < $1.key }.map(\.value))
    }

    /// The fields that identify the object for removal.
    public var naming: [String: String]? { ["name": name] }
    /// The objects it manages and uses.
    public var claims: Claims {
        let unit: Claims.Claim = .name("unit:\(name)")
        let files = dropIns.keys.sorted().map { path(ofDropIn: $0) }
        guard ensure == .present else { return Claims(owns: [unit], reactsTo: [directory], clears: [path] + files) }
        let owned = (definition == nil ? [] : [path]) + files
        return Claims(
            owns: [unit] + owned.map { .path($0) },
            reactsTo: definition == nil ? unitFiles + scripts + directories : directories
        )
    }
    /// The tasks in `restartOn`.
    public var follows: [TaskID] { restartOn }

    /// Records the pending restart.
    public func recordChange(of task: TaskID, on node: any NodeWriter) async throws {
        guard ensure == .present, running else { return }
        if preparations.contains(task), try await node.unit(named: name).isUnknown { return }
        try await marker.set(because: task, on: node)
    }

    /// Expects a restart.
    public func anticipated(_ found: Found?, after changed: [Plan.Entry]) -> Found? {
        guard var found, running, ensure == .present else { return found }
        found.isRestartPending = true
        // Tasks not in restartOn make the unit file or a drop-in, which systemd then has to reload.
        if changed.contains(where: { !restartOn.contains($0.id) }) { found.unit.needsReload = true }
        return found
    }
}
