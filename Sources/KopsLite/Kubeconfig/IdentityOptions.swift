// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Foundation

/// For whom a certificate is, if not for an administrator.
struct IdentityOptions: ParsableArguments {
    @Option(help: "Issue the certificate for a user of this name, who may do what RBAC allows.")
    var username: String?
    @Option(help: "With --username: the user's groups, comma-separated.")
    var groups: [String] = []

    private var groupNames: [String] { groups.items.map { $0.trimmingCharacters(in: .whitespaces) } }

    var identity: UserIdentity? { username.map { UserIdentity(name: $0, groups: groupNames) } }

    /// The same options, to be passed on.
    var arguments: [String] { (username.map { ["--username=\($0)"] } ?? []) + groupNames.map { "--groups=\($0)" } }

    func validate() throws {
        if username == nil, !groups.isEmpty { throw ValidationError("--groups requires --username") }
        guard let username else { return }
        if ([username] + groupNames).contains(where: { $0.allSatisfy(\.isWhitespace) || $0 != $0.onOneLine }) {
            throw ValidationError("the names of --username and --groups must not be empty or have control characters")
        }
        if username.hasPrefix("system:") {
            throw ValidationError("--username: names that begin with system: are those of Kubernetes' own components")
        }
    }
}
