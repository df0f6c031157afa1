// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Specs

/// Whose defaults and shapes of output the commands have; only the CLI knows this.
enum Dialect: String, Sendable {
    case kopslite, kops

    /// The options that kops' commands have unless the command line says otherwise.
    private static let kopsDefaults = [
        "create": "--validate=warn",
        "create instancegroup": "--edit",
        "delete instance": "--surge --drain-timeout=15m --post-drain-delay=5s --validate-count=2",
        "delete secret": "--yes",
        "delete sshpublickey": "--yes",
        "replace": "--validate=warn",
        "toolbox dump": "--output=yaml",
    ]

    /// The one that `KOPSLITE_COMPAT` names, or else that of the program's name.
    init(program: String, environment: [String: String]) throws {
        guard let name = environment["KOPSLITE_COMPAT"], !name.isEmpty else {
            self = program.split(separator: "/").last == "kops" ? .kops : .kopslite
            return
        }
        guard let named = Self(rawValue: name) else {
            throw CommandFailure("KOPSLITE_COMPAT: \"\(name)\" is not known", remedy: "set it to kops, or unset it")
        }
        self = named
    }

    func defaults(of command: [String]) -> [String] {
        let words = self == .kops ? Self.kopsDefaults[command.joined(separator: " ")] : nil
        return words?.split(separator: " ").map(String.init) ?? []
    }

    /// What to write for a declaration; called as kops, a cluster that is new gets kops' conventions.
    func completing(
        _ declaration: Declaration,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> Declaration {
        let stated = self == .kops ? try await KopsConventions.reading(declaration, in: repository) : declaration
        return try await KopsConventions.adding(
            to: stated,
            in: repository,
            isCalledAsKops: self == .kops,
            now: world.now
        )
    }

    /// What to print for a stored cluster.
    func showing(_ cluster: Cluster, in repository: ClusterRepository, isFull: Bool = false) throws -> Cluster {
        self == .kops ? try KopsConventions.showing(cluster, in: repository, isFull: isFull) : cluster
    }

    /// Whether a command that is given no cluster takes that of kubectl's context, which it then names first.
    func usesKubectlContext(for invocation: Invocation) -> Bool {
        invocation.onlyReads
            || self == .kops
                && ![["create", "cluster"], ["delete", "cluster"], ["adopt", "cluster"]].contains(invocation.path)
    }
}
