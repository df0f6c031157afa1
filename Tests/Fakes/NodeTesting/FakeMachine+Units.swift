// SPDX-License-Identifier: Apache-2.0
import NodeOS
public import SystemPackage

extension FakeMachine {
    /// A simulated unit, with what determines whether it needs a restart.
    ///
    /// Whether it is masked or linked follows from the links in the file tree, as with systemd.
    public struct Unit: Sendable, Equatable {
        /// Whether it is running.
        public var isActive = false
        /// Whether it starts at boot.
        public var isEnabled = false
        /// Whether it has failed since it was last started or stopped.
        public var hasFailed = false
        /// Whether it is enabled only by links in `/run`.
        public var isEnabledUntilBoot = false
        /// The text of the unit file if it comes from a package.
        public var vendorDefinition: String?
        /// `generated` or `transient` if nobody wrote the unit file.
        public var origin: String?
        /// The unit file as systemd loaded it; `nil` if it has not yet.
        public var loaded: String?
        /// The files that the service reads when it starts.
        public var reads: [FilePath] = []
        /// The contents read at the last start; if they differ from the present ones, the unit needs a restart.
        public var startedWith: [String] = []
        /// The number of starts in this boot.
        public var starts = 0

        /// Creates a unit that was never started.
        public init(vendorDefinition: String? = nil, reads: [FilePath] = []) {
            self.vendorDefinition = vendorDefinition
            self.reads = reads
        }

        /// Whether it runs to completion (systemd.service(5), oneshot).
        var isOneshot: Bool {
            let text = loaded ?? vendorDefinition ?? ""
            return text.contains("Type=oneshot") && !text.contains("RemainAfterExit=yes")
        }
    }

    static let unitDirectories: [FilePath] = ["/etc/systemd/system", "/run/systemd/system"]

    /// The path of a unit's file, or of the link in its place; `nil` if only a package provides it.
    func unitFile(_ name: String) -> FilePath? {
        // Unit names have no slash, and parsing a path is much faster than appending to one in unoptimized builds.
        Self.unitDirectories.lazy.map { FilePath("\($0.string)/\(name)") }.first { files[$0] != nil }
    }

    /// Resolves an alias, which is a link to another unit file in the same directory.
    func unit(behind name: String) -> String {
        guard let file = unitFile(name), let target = files[file]?.target, target != "/dev/null",
            Self.unitDirectories.contains(resolved(file).parent)
        else { return name }
        return resolved(file).lastComponent?.string ?? name
    }

    func isMasked(_ name: String) -> Bool { unitFile(name).flatMap { files[$0]?.target } == "/dev/null" }

    /// What systemd would load for a unit now: its file and its drop-ins, sorted by name.
    func definition(of name: String) -> String? {
        if isMasked(name) { return nil }
        let (own, vendors) = (unitFile(name).flatMap { text(at: resolved($0)) }, units[name]?.vendorDefinition)
        // The file of a transient unit has precedence over all others.
        guard let file = units[name]?.origin == "transient" ? vendors ?? own : own ?? vendors else { return nil }
        let dropIns = FilePath("\(Self.unitDirectories[0].string)/\(name).d")
        let parts = names(in: dropIns).filter { $0.hasSuffix(".conf") }
        return file + parts.compactMap { text(at: resolved(dropIns.appending($0))) }.joined()
    }

    /// What `systemctl is-enabled` prints.
    func fileState(of name: String) -> String {
        let file = unitFile(name)
        let suffix = file?.isWithin("/run") == true ? "-runtime" : ""
        if isMasked(name) { return "masked\(suffix)" }
        guard let definition = definition(of: name) else { return "" }
        if units[name]?.isEnabled == true { return "enabled" }
        if units[name]?.isEnabledUntilBoot == true { return "enabled-runtime" }
        if let origin = units[name]?.origin { return origin }
        if file.flatMap({ files[$0]?.target }) != nil { return "linked\(suffix)" }
        if let file, hasOtherName(file) { return "indirect" }
        if Self.isInstallable(definition) { return "disabled" }
        return definition.contains("Also=") ? "indirect" : "static"
    }

    /// Whether an `[Install]` section asks for links to its unit.
    static func isInstallable(_ definition: String) -> Bool {
        ["WantedBy=", "RequiredBy=", "Alias="].contains { definition.contains($0) }
    }

    /// Whether a link of another name leads to a unit's file.
    private func hasOtherName(_ file: FilePath) -> Bool {
        let links = files.filter { $0.value.target != nil && $0.key != file }.keys
        return links.contains { link in
            Self.unitDirectories.contains(link.parent) && resolved(link) == file
        }
    }

    /// The units listed under a key in a unit's file.
    func units(_ key: String, in name: String) -> [String] {
        let lines = (definition(of: name) ?? "").split(separator: "\n").filter { $0.hasPrefix("\(key)=") }
        return lines.flatMap { $0.dropFirst(key.count + 1).split(separator: " ").map(String.init) }
    }

    /// The unit that a socket, timer or path unit starts on demand.
    func unit(startedBy name: String) -> String? {
        guard [".socket", ".timer", ".path"].contains(where: { name.hasSuffix($0) }) else { return nil }
        return (units("Service", in: name) + units("Unit", in: name)).first ?? "\(name.prefix { $0 != "." }).service"
    }

    /// The links by which other units start this one.
    private func links(to name: String) -> [FilePath] {
        let directory = Self.unitDirectories[0]
        let folders = names(in: directory).filter { $0.hasSuffix(".wants") || $0.hasSuffix(".requires") }
        return folders.map { directory.appending($0).appending(name) }.filter { files[$0] != nil }
    }

    /// Creates the links that a unit's `[Install]` section asks for, or removes all links to the unit.
    mutating func setLinks(_ name: String, _ isEnabled: Bool) {
        let directory = Self.unitDirectories[0]
        guard isEnabled else {
            let aliases = names(in: directory).map(\.description).filter { $0 != name && unit(behind: $0) == name }
            for link in links(to: name) + aliases.map({ directory.appending($0) }) { files[link] = nil }
            return
        }
        for (key, kind) in [("WantedBy", "wants"), ("RequiredBy", "requires")] {
            for other in units(key, in: name) {
                let folder = directory.appending("\(other).\(kind)")
                putDirectory(folder)
                files[folder.appending(name)] = Entry(.symlink, target: "../\(name)", mode: 0o777)
            }
        }
        for alias in units("Alias", in: name) {
            files[directory.appending(alias)] = Entry(.symlink, target: ByteString(name), mode: 0o777)
        }
    }

    /// Enables a unit once there is a link to it, whoever created it.
    mutating func noteCreation(of link: FilePath) {
        let folder = ByteString(link.parent)
        guard folder.hasSuffix(".wants") || folder.hasSuffix(".requires"), let name = link.lastComponent?.string,
            links(to: name).contains(link)
        else { return }
        units[name, default: Unit()].isEnabled = true
    }

    /// Disables a unit once the last link to it is gone, whoever removed it.
    mutating func noteRemoval(of link: FilePath) {
        let folder = ByteString(link.parent)
        guard folder.hasSuffix(".wants") || folder.hasSuffix(".requires"), let name = link.lastComponent?.string,
            links(to: name).isEmpty
        else { return }
        units[name]?.isEnabled = false
    }

    /// Creates units for new init scripts, as systemd does whenever it reads its units (systemd-sysv-generator(8)).
    mutating func generateUnits() {
        for script in names(in: "/etc/init.d") {
            let name = "\(script).service"
            guard units[name] == nil, unitFile(name) == nil else { continue }
            units[name] = Unit(vendorDefinition: "[Service]\n")
            units[name]?.origin = "generated"
        }
    }

    /// Everything that a unit reads when it starts.
    func inputs(of name: String) -> [String] {
        guard let unit = units[name] else { return [] }
        return [unit.loaded ?? ""] + unit.reads.map { text(at: resolved($0)) ?? "" }
    }

    /// Whether a unit that is running, or a oneshot unit that has run, did so with outdated files.
    public func needsRestart(_ name: String) -> Bool {
        guard let unit = units[name], unit.isActive || unit.isOneshot && unit.starts > 0 else { return false }
        return unit.startedWith != inputs(of: name)
    }

    mutating func load(_ name: String) {
        let definition = definition(of: name)
        units[name]?.loaded = definition
    }

    mutating func start(_ name: String) {
        if units[name]?.loaded == nil { load(name) }
        let inputs = inputs(of: name)
        guard var unit = units[name] else { return }
        unit.startedWith = inputs
        unit.starts += 1
        unit.hasFailed = false
        unit.isActive = !unit.isOneshot
        units[name] = unit
    }

    /// See ``FakeNode/reboot()``.
    mutating func reboot() {
        boot += 1
        files = files.filter { !$0.key.isWithin("/run") }
        mounts.removeLast(mounts.count - 1)
        generateUnits()
        for name in units.keys.sorted() {
            units[name]?.isActive = false
            units[name]?.hasFailed = false
            units[name]?.starts = 0
            units[name]?.isEnabledUntilBoot = false
            load(name)
            if units[name]?.isEnabled == true { start(name) }
        }
        readSysctlFiles()
    }
}
