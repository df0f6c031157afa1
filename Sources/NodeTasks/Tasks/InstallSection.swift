// SPDX-License-Identifier: Apache-2.0

/// The `[Install]` section of a unit file (systemd.unit(5)).
struct InstallSection: Sendable, Equatable {
    private let section: UnitSection

    /// Parses a unit file and its drop-ins.
    init(_ texts: [String]) { section = UnitSection("Install", in: texts) }

    private static let rules = ["WantedBy", "RequiredBy", "UpheldBy", "Alias"]

    /// Whether it names a unit to start with, or an alias.
    var hasRules: Bool { Self.rules.contains { !section[$0].isEmpty } }
    /// Whether systemd has to expand a name, such as `%i.target`.
    var hasSpecifiers: Bool { Self.rules.contains { section[$0].contains { $0.contains("%") } } }
    /// Its other names, except those that systemd has to expand.
    var aliases: [String] { names("Alias").filter { !$0.contains("@.") } }
    /// The units that are enabled along with this one.
    var also: [String] { section["Also"] }
    /// The directories in which a link enables this unit, such as `multi-user.target.wants`.
    ///
    /// Those for `UpheldBy=` are left out, because systemd before version 254 does not know that key.
    var folders: [String] { names("WantedBy").map { "\($0).wants" } + names("RequiredBy").map { "\($0).requires" } }
    /// The directories in which there may be a link to this unit.
    var allFolders: [String] { folders + names("UpheldBy").map { "\($0).upholds" } }
    /// Whether the links in ``folders`` are all that it asks for, and there are some.
    var hasOnlyFolders: Bool {
        !folders.isEmpty && !hasSpecifiers && ["UpheldBy", "Alias", "Also"].allSatisfy { section[$0].isEmpty }
    }

    /// The state that systemd will report if nothing enables the unit.
    var state: UnitFileState { hasRules ? .disabled : also.isEmpty ? .static : .indirect }

    private func names(_ key: String) -> [String] { section[key].filter { !$0.contains("%") } }
}
