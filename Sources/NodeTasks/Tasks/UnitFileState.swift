// SPDX-License-Identifier: Apache-2.0

/// A unit file's state (systemctl(1), `is-enabled`), and what it means for a declared unit.
enum UnitFileState: String, CaseIterable, Sendable {
    case enabled
    case enabledRuntime = "enabled-runtime"
    case linked
    case linkedRuntime = "linked-runtime"
    case alias
    case masked
    case maskedRuntime = "masked-runtime"
    case `static`
    case indirect
    case disabled
    case generated
    case transient
    case bad
    /// There is no file.
    case missing = ""

    /// The action to take for a state.
    enum Remedy: Sendable {
        case nothing
        case enable
        case disable
        /// The unit cannot be enabled.
        case refuse
    }

    /// The actions if `enabled` is declared true, not declared, and declared false.
    ///
    /// By default a unit is enabled if its file has an `[Install]` section, and otherwise left alone.
    private var remedies: (yes: Remedy, unsaid: Remedy, no: Remedy) {
        switch self {
        case .enabled: (.nothing, .nothing, .disable)
        case .enabledRuntime: (.enable, .enable, .disable)
        case .disabled, .linked, .linkedRuntime: (.enable, .enable, .nothing)
        // The attempt makes systemd explain why it is impossible.
        case .missing, .bad: (.enable, .enable, .nothing)
        // Its `Also=` enables other units instead.
        case .indirect: (.enable, .enable, .nothing)
        case .static, .generated, .transient, .alias, .masked, .maskedRuntime: (.refuse, .nothing, .nothing)
        }
    }

    /// The action that leads to the declared state.
    func remedy(enabled: Bool?) -> Remedy { enabled.map { $0 ? remedies.yes : remedies.no } ?? remedies.unsaid }

    var isMasked: Bool { self == .masked || self == .maskedRuntime }
    var isEnabled: Bool { self == .enabled || self == .enabledRuntime }
}
