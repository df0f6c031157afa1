// SPDX-License-Identifier: Apache-2.0
public import NodeProtocols
public import SystemPackage

/// What a task makes, shares and needs, from which the order of tasks is derived.
///
/// ``TaskGraph`` reads nothing but claims, so it does not depend on any kind of task. Its rules:
/// - Two tasks must not own the same thing, and a task must not own anything below a path that another one clears.
/// - A task with a path (owned, carried, used or cleared) comes after the tasks that own or carry a path above it.
/// - A task comes after the owners of what it uses or reacts to, and of every path below that.
/// - A task that owns a path comes after the one that carries or vacates the same path.
/// - A task that clears or vacates a path comes after everything that clears or vacates a path below it.
/// - If a task that clears something uses what another one clears, it comes before that one.
public struct Claims: Sendable, Equatable {
    /// Something that at most one task may manage.
    public enum Claim: Hashable, Sendable, CustomStringConvertible {
        /// A file or directory.
        case path(FilePath)
        /// A named part of a file that several tasks write; no task then owns the whole file.
        case part(of: FilePath, String)
        /// Anything else, such as `user:etcd`.
        case name(ByteString)

        /// The claim as shown in errors.
        public var description: String {
            switch self {
            case .path(let path): path.string
            case .part(let path, let name): "\(path) (\(name))"
            case .name(let name): "\(name)"
            }
        }
    }

    /// What this task alone may manage.
    public var owns: [Claim]
    /// Paths below which other tasks create files, such as a mount point.
    public var carries: [FilePath]
    /// What it needs, if another task makes it.
    public var uses: [Claim]
    /// Paths it uses and whose changes it follows, as if their owners were in ``ConvergentTask/follows``.
    public var reactsTo: [FilePath]
    /// Paths it removes with everything below them.
    public var clears: [FilePath]
    /// Paths it no longer carries.
    public var vacates: [FilePath]
    /// Other names of what it owns, by which tasks may use it; several tasks may have the same.
    public var aliases: [Claim]

    /// Creates claims.
    public init(
        owns: [Claim] = [],
        carries: [FilePath] = [],
        uses: [Claim] = [],
        reactsTo: [FilePath] = [],
        clears: [FilePath] = [],
        vacates: [FilePath] = [],
        aliases: [Claim] = []
    ) {
        self.owns = owns
        self.carries = carries
        self.uses = uses
        self.reactsTo = reactsTo
        self.clears = clears
        self.vacates = vacates
        self.aliases = aliases
    }

    package var ownedPaths: [FilePath] {
        owns.compactMap { claim in
            switch claim {
            case .path(let path), .part(let path, _): path
            case .name: nil
            }
        }
    }

    var usedPaths: [FilePath] {
        uses.compactMap { claim in
            if case .path(let path) = claim { path } else { nil }
        }
    }
}
