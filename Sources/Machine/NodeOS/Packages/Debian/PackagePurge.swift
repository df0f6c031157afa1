// SPDX-License-Identifier: Apache-2.0
import SystemPackage

/// Removes packages with their configuration files, without taking any other package along.
package struct PackagePurge: Sendable {
    private let runner: any CommandRunner

    package init(runner: any CommandRunner) { self.runner = runner }

    /// The packages of which anything is on a machine, if only configuration files.
    package static func known(on node: any NodeReader) async throws -> Set<String> {
        let file: FilePath = "/var/lib/dpkg/status"
        var status = DpkgStatus()
        if let bytes = try await node.readIfPresent(file) { status.merge(bytes) }
        return Set(status.entries.filter { $1.contains { $0.state != "not-installed" } }.keys)
    }

    /// Those among some packages that no other package needs.
    package func unneeded(among names: Set<String>) async throws -> Set<String> {
        if try await affected(by: names)?.isSubset(of: names) == true { return names }
        var unneeded: Set<String> = []
        for name in names where try await affected(by: [name])?.isSubset(of: names) == true { unneeded.insert(name) }
        // Another package may need just one of two.
        return try await affected(by: unneeded)?.isSubset(of: names) == true ? unneeded : []
    }

    package func purge(_ names: Set<String>) async throws {
        guard !names.isEmpty else { return }
        // Stopping nodeup may have interrupted an installation.
        _ = try await runner.result(of: AptGet.resume)
        try await runner.run(AptGet.purge(names.sorted()), failing: "package-purge-failed", hint: "dpkg --configure -a")
    }

    /// What apt would change; `nil` if it refuses.
    private func affected(by names: Set<String>) async throws -> Set<String>? {
        let result = try await runner.result(of: AptGet.simulate(AptGet.purge(names.sorted())))
        return result.code == 0 ? AptGet.packages(to: [.install, .remove, .purge], in: result.text) : nil
    }
}
