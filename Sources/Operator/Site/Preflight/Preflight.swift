// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
import Foundation
import HTTP
import Machines
import ObjectStores
import StateStore

/// Checks everything a cluster's machines will need before they exist: each role's reads and writes, and every
/// download.
package struct Preflight {
    package struct Check: Equatable {
        package var subject: String
        /// `nil` if the check passed.
        package var failure: Reason?
        /// What to print if the check passed.
        package var note = "ok"
    }

    package struct Reason: Equatable {
        package var code: String
        package var message: String
        package var hint: String
    }

    /// The store as one machine sees it.
    struct RoleStore {
        var store: any StateStore
        /// Whether it uses the machines' own credentials, not the operator's with restricted access.
        var isOwn: Bool
    }

    let repository: ClusterRepository
    let cluster: ResolvedCluster
    let world: any World

    /// Runs the checks, then removes what they have written.
    package static func run(
        for cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [Check] {
        let checks = await Preflight(repository: repository, cluster: cluster, world: world).run()
        for trace in try RoleAccessCheck.traces(of: cluster.machines, in: ClusterLayout(clusterName: cluster.name)) {
            try? await repository.store.remove(trace, when: .always)
        }
        return checks
    }

    /// Opens the store as a machine would.
    private func storeOf(_ machine: ResolvedMachine) throws -> RoleStore {
        if let file = try MachineCredentials(environment: world.environment).file(for: machine) {
            return RoleStore(store: try world.store(at: repository.store.url, credentialsFile: file), isOwn: true)
        }
        let access = StoreAccess(of: machine.role, in: layout, group: machine.group, instance: machine.name)
        return RoleStore(store: RestrictedStore(repository.authenticated.base, to: access), isOwn: false)
    }

    /// Runs all checks, except those that depend on one that failed.
    func run() async -> [Check] {
        var checks = await storeChecks()
        // One machine per group is enough: the access of the others differs only in the machine's name.
        for group in cluster.groups {
            guard let machine = cluster.machines(of: group).first else {
                checks.append(
                    Check(subject: "instance group \(group.metadata.name)", note: "skipped, it has no machine")
                )
                continue
            }
            checks += await machineChecks(machine)
        }
        return checks + (await assetChecks())
    }

    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }

    private func storeChecks() async -> [Check] {
        var checks = [
            await check("store \(repository.store.url)") {
                _ = try await repository.store.read(layout.cluster())
            }
        ]
        if let clock = await clockCheck() { checks.append(clock) }
        return checks
    }

    /// Compares this machine's clock with the server's `Date` header, since stores reject signatures that are minutes
    /// off.
    private func clockCheck() async -> Check? {
        guard let endpoint = Self.endpoint(of: repository.store.url) else { return nil }
        let subject = "clock of \(endpoint)"
        guard let response = try? await world.http.send(HTTPRequest(method: "HEAD", url: endpoint)),
            let text = response.headers.first(where: { $0.name == "date" })?.value,
            let date = Self.httpDate.date(from: text)
        else { return Check(subject: subject, note: "skipped, the server sends no date") }
        let skew = Int(world.now.timeIntervalSince(date).rounded())
        guard abs(skew) <= Self.tolerance else {
            return Check(
                subject: subject,
                failure: Reason(
                    code: "clock-skewed",
                    message: "this machine's clock is \(abs(skew)) s \(skew < 0 ? "behind" : "ahead")",
                    hint: "synchronize it (timedatectl set-ntp true); the store rejects signatures that are minutes off"
                )
            )
        }
        return Check(subject: subject, note: "ok, differs by \(skew) s")
    }

    /// RFC 9110, section 5.6.7.
    private static var httpDate: DateFormatter {
        let formatter = DateFormatter()
        formatter.locale = Locale(identifier: "en_US_POSIX")
        formatter.timeZone = TimeZone(identifier: "GMT")
        formatter.dateFormat = "EEE, dd MMM yyyy HH:mm:ss zzz"
        return formatter
    }

    /// In seconds; S3 allows 15 minutes.
    private static let tolerance = 300

    private func machineChecks(_ machine: ResolvedMachine) async -> [Check] {
        let prefix = "\(machine.role.rawValue) (\(machine.name))"
        let reached: RoleStore
        let keyring: Keyring?
        do {
            reached = try storeOf(machine)
            keyring = try await repository.keyringPlace(of: cluster.name).available()
        } catch {
            return [Check(subject: prefix, failure: Self.reason(error))]
        }
        let who = reached.isOwn ? prefix : "\(prefix), with your credentials restricted to the role's access"
        let trial = RoleAccessCheck(
            store: reached.store,
            machine: machine,
            layout: layout,
            // Without a keyring nothing is trusted, as on a machine.
            trust: keyring?.trust ?? [],
            readerKey: try? keyring?.key(of: SecretReader(machine.role))
        )
        var checks: [Check] = []
        for (name, attempt) in trial.attempts {
            checks.append(await check("\(who): \(name)", attempt))
        }
        return checks
    }

    private func assetChecks() async -> [Check] {
        let lock: AssetLock
        do {
            let surveyed = try await PublishedArchitectures(in: repository).withArchitectures(cluster)
            lock = try await AssetInventory(cluster: surveyed, world: world).lock()
        } catch {
            return [Check(subject: "file repository", failure: Self.reason(error))]
        }
        var checks: [Check] = []
        for entry in lock.assets where !entry.asset.isInStore {
            for source in entry.sources {
                checks.append(
                    await check("asset \(entry.name) at \(source)") { try await probe(source, size: entry.size) }
                )
            }
        }
        return checks
    }

    /// Requests only the file's size, and compares it with the lock file.
    private func probe(_ source: String, size: Int64?) async throws {
        if source.hasPrefix("file://") {
            let path = URL(string: source)?.path ?? ""
            let found = (try? FileManager.default.attributesOfItem(atPath: path)[.size]) as? Int64
            guard let found else {
                throw FetchError(
                    .permanent,
                    code: "file-missing",
                    "\(path) does not exist",
                    hint: "copy the file there"
                )
            }
            return try Self.compare(found, with: size, at: source)
        }
        let response = try await world.http.send(HTTPRequest(method: "HEAD", url: source))
        guard (200..<300).contains(response.status) else {
            throw FetchError.status(response.status, method: "HEAD", url: source, headers: response.headers)
        }
        guard let length = response.headers.last(where: { $0.name == "content-length" }).flatMap({ Int64($0.value) })
        else { return }
        try Self.compare(length, with: size, at: source)
    }

    private static func compare(_ found: Int64, with size: Int64?, at source: String) throws {
        guard let size, size != found else { return }
        throw FetchError(
            .permanent,
            code: "asset-size-mismatch",
            "\(source) has \(found) bytes, but the lock file says \(size)",
            hint: "correct the mirror or its lock file"
        )
    }

    private func check(_ subject: String, _ attempt: () async throws -> Void) async -> Check {
        do {
            try await attempt()
            return Check(subject: subject)
        } catch {
            return Check(subject: subject, failure: Self.reason(error))
        }
    }

    static func reason(_ error: any Error) -> Reason {
        switch error {
        case let error as StoreError: Reason(code: error.code, message: error.description, hint: error.hint ?? "")
        case let error as GenerationError: Reason(code: error.code, message: error.description, hint: hint(for: error))
        case let error as KeyringError: Reason(code: error.code, message: error.description, hint: error.hint)
        case let error as FetchError: Reason(code: error.code, message: error.message, hint: error.hint ?? "")
        case let error as Failure: Reason(code: error.code, message: error.chain, hint: error.hint ?? "")
        default: Reason(code: "unexpected", message: CommandFailure.reason(of: error), hint: "")
        }
    }

    /// The usual command would also create the machines that these checks come before.
    private static func hint(for error: GenerationError) -> String {
        guard case .notPublished(let cluster) = error else { return error.hint ?? "" }
        return "publish one without creating machines: kopslite update cluster \(cluster) --target store --yes"
    }

    /// The URL of the store's server; `nil` for a directory.
    private static func endpoint(of url: String) -> String? {
        if let components = URLComponents(string: url),
            let endpoint = components.queryItems?.first(where: { $0.name == "endpoint" })?.value
        {
            return endpoint
        }
        if url.hasPrefix("https://") || url.hasPrefix("http://") { return url }
        return BucketLocation(url: url)?.serviceURL
    }
}
