// SPDX-License-Identifier: Apache-2.0
import Addons
import CloudObjects
import Clouds
import ClusterAPI
package import ClusterState
import Convergence
import Core
import Foundation
import StateStore
import Update
import Validation

/// Everything that helps to find out what is wrong with a cluster, without its secrets.
package struct ClusterDump {
    private let name: String
    private let repository: ClusterRepository
    private let world: any World
    /// From how many machines consoles and logs are gathered.
    package var machineLimit = Int.max
    private static let historyLimit = 100
    private var layout: ClusterLayout { ClusterLayout(clusterName: name) }

    package init(of name: String, in repository: ClusterRepository, world: any World) {
        self.name = name
        self.repository = repository
        self.world = world
    }

    /// The name of the archive's directory, such as `demo.example.com-20231114T221320Z`.
    package var title: String { "\(name)-\(world.now.formatted(.iso8601).filter { !"-:".contains($0) })" }

    /// Gathers a tar archive, changing nothing; `skipsMachines` leaves out consoles, logs and the machines' own plans.
    ///
    /// - Returns: The archive, and what is missing from it.
    package func take(skipsMachines: Bool) async throws -> (archive: [UInt8], omissions: [String]) {
        let keys = try await repository.store.contents(of: layout)
        if keys.isEmpty { _ = try await repository.existing(name) }
        var redactor = try Redactor(clouds: repository.providers.rules)
        var files = DumpFiles()
        await files.gather("the secrets to look for, so that logs are redacted by patterns alone") { _ in
            try await teach(&redactor)
        }
        files.add(lines: keys.map(\.description), as: "store.txt")
        await addObjects(among: keys, to: &files)
        await files.gather("the current generation") { try await addGeneration(to: &$0) }
        await files.gather("the earlier specs, whose values logs may quote") { try await withholdHistory(from: &$0) }
        await files.gather("the plan") { try await addPlan(to: &$0) }
        await files.gather("the validation") { try await addValidation(to: &$0) }
        await files.gather("the nodes") { files in
            let api = try await world.kubeAPI(
                of: ClusterResolver(in: repository).resolvedToInspect(name),
                in: repository
            )
            files.contents["nodes.json"] = try await api.get("/api/v1/nodes").encoded()
        }
        await files.gather("the cloud") { try await addCloud(to: &$0, skipsMachines: skipsMachines) }
        let missing = files.omissions.map { "missing: \($0)" }
        files.add(lines: ["release: \(Release.version)", "store: \(repository.store.url)"] + missing, as: "dump.txt")
        for value in files.withheld { redactor.learn(withheld: value) }
        let archive = try files.archive(named: title, modified: world.now, redactor)
        return (archive, files.omissions.map { redactor.redacted(text: $0).onOneLine })
    }

    /// Opens what it can, and throws the last failure.
    private func teach(_ redactor: inout Redactor) async throws {
        for (variable, value) in world.environment where variable.contains(/SECRET|TOKEN|PASSWORD/) {
            redactor.learn(Array(value.utf8))
        }
        let key = try await repository.keyringPlace(of: name).existing().key(of: .admin)
        let secrets = SecretStore(store: repository.store, layout: layout)
        var failure: (any Error)?
        for reader in [SecretReader.controlPlane, .node] {
            for secret in try await secrets.names(for: reader) {
                do {
                    let bytes = try await secrets.read(secret, of: reader, with: key)?.bytes ?? []
                    // The names and certificates in a keyset are not secret.
                    let isKeyset = !secret.hasPrefix(SecretStore.fileName(""))
                    if isKeyset {
                        redactor.learn(fieldsOf: try JSONValue(parsing: bytes))
                    } else {
                        redactor.learn(bytes)
                    }
                } catch {
                    failure = error
                }
            }
        }
        if let failure { throw failure }
    }

    /// Where an object of the store goes; `nil` for keys, join tickets, backups and whatever else is not listed.
    private func path(of key: StoreKey) -> String? {
        let parts = key.parts.dropFirst()
        switch parts.first {
        case "status": return (["machines"] + parts.dropFirst()).joined(separator: "/")
        case "spec", "discovery", "repairs": return parts.joined(separator: "/")
        case "etcd" where !parts.contains("backups"): return parts.joined(separator: "/")
        default: return nil
        }
    }

    private func addObjects(among keys: [StoreKey], to files: inout DumpFiles) async {
        let wanted = keys.filter { path(of: $0) != nil }
        // Reading them together is faster, but fails as a whole for one that cannot be read.
        let together = await forHint { try await repository.store.read(wanted) } ?? [:]
        for key in wanted {
            await files.gather(key.description) { files in
                var object = together[key]
                if object == nil { object = try await repository.store.read(key) }
                if let object { try await add(object, at: key, to: &files) }
            }
        }
    }

    private func add(_ object: StoredObject, at key: StoreKey, to files: inout DumpFiles) async throws {
        // One that is rejected may be the only word from a machine that was given the wrong key.
        let stored = object.isRejected ? try await repository.authenticated.base.read(key) : object
        guard let bytes = stored?.bytes, let path = path(of: key) else { return }
        let folder = object.isRejected ? "unverified/" : ""
        if key.parts[1] == "spec" {
            // Directly below the cluster, an object of that name has no code to check.
            let isAuthentic = !object.isRejected && ProtectedObject(at: key) != nil
            try files.add(object: bytes, named: path, below: folder, isAuthentic: isAuthentic)
        } else {
            files.contents[folder + path] = bytes
        }
    }

    private func addGeneration(to files: inout DumpFiles) async throws {
        let generation = try await repository.generations(of: name).current()
        files.contents["generation/manifest.json"] = try encodeForStore(generation.manifest)
        // Nobody knows which values of the operator's own add-ons and patches are harmless.
        let isPlain = generation.manifest.objects[AddonIndex.objectName] == nil
        for path in generation.manifest.objects.keys.sorted()
        where !path.hasPrefix("addons/")
            || isPlain && AddonIndex.key(of: path).map(Addon.Origin.split)?.origin == .builtIn
        {
            await files.gather("\(path) of the current generation") { files in
                let bytes = try await generation.object(named: path)
                try files.add(object: bytes, named: path, below: "generation/", isAuthentic: true)
            }
        }
    }

    private func withholdHistory(from files: inout DumpFiles) async throws {
        let history = try await repository.generations(of: name).history(limit: Self.historyLimit)
        var seen: Set<String> = []
        for generation in history {
            for (path, digest) in generation.manifest.objects.sorted(by: <)
            where path.hasPrefix("spec/") && seen.insert(digest).inserted {
                await files.gather("\(path) of generation \(generation.number), whose values logs may quote") { files in
                    var allowlist = ValueAllowlist(of: path)
                    _ = allowlist.shown(try JSONValue(parsing: await generation.object(named: path)))
                    files.withheld.formUnion(allowlist.withheld)
                }
            }
        }
    }

    private func addPlan(to files: inout DumpFiles) async throws {
        let request = UpdateRequest(repository: repository, cluster: try await repository.resolved(name))
        var plan = try await UpdatePlanner(request.with { $0.withholdsFreeText = true }, in: world).plan()
        // The attributes of cloud objects, such as user-data, are named without their values.
        for (index, entry) in plan.changes.enumerated() where !entry.name.isEmpty {
            plan.changes[index].changes = entry.changes.map { Change($0.sign, $0.field) }
        }
        files.add(lines: plan.text.components(separatedBy: "\n"), as: "plan.txt")
    }

    private func addValidation(to files: inout DumpFiles) async throws {
        var report = try await ValidationReport.validating(
            ClusterResolver(in: repository).resolvedToInspect(name),
            in: repository,
            world: world,
            judgesPolicies: true
        )
        report = await RevertAdvice(for: name, in: repository, world).checked(report)
        let parts = [("problem", report.problems), ("warning", report.warnings), ("leftover", report.leftovers)]
        let lines = parts.flatMap { title, problems in problems.map { "\(title): \($0.kind) \($0.name): \($0.message)" }
        }
        files.add(lines: [report.isValid ? "ready" : "not ready"] + lines, as: "validation.txt")
    }

    private func addCloud(to files: inout DumpFiles, skipsMachines: Bool) async throws {
        let cloud = try await world.cloud(named: repository.cloudName(of: name), for: repository)
        let inventory = try await cloud.inventory(of: name)
        let machines = inventory.machines.map { machine -> JSONValue in
            [
                "name": .string(machine.name), "instanceGroup": .string(machine.instanceGroup),
                "role": .string(machine.role.rawValue), "zone": .string(machine.zone),
                "address": .string(machine.address), "state": .string(machine.state),
                "launched": machine.launched.map { .string($0.formatted(.iso8601)) } ?? .null,
            ]
        }
        let document: JSONValue = [
            "cloud": .string(cloud.name), "machines": .array(machines),
            "volumes": .array(inventory.volumes.map(JSONValue.string)),
            "networks": .array(inventory.networks.map(JSONValue.string)),
        ]
        files.contents["cloud.json"] = try document.encoded()
        guard !skipsMachines else { return }
        let chosen = Set(
            inventory.machines.sorted { $0.role == .controlPlane && $1.role != .controlPlane }.prefix(machineLimit).map(
                \.name
            )
        )
        let names = inventory.machines.map(\.name).filter(chosen.contains)
        if let control = cloud as? any MachineControl {
            files.add(await MachineLogs(cloud: control, cluster: name).files(of: names))
        } else if let consoles = cloud as? any MachineConsole {
            files.add(
                await MachineConsoles(cloud: consoles, cluster: name).files(of: names)
            )
        }
        let unreached = names.filter { files.contents["machines/\($0)/journal.log"] == nil }
        guard !unreached.isEmpty else { return }
        await files.gather("the logs that kubelets serve") { files in
            let api = try await world.kubeAPI(
                of: ClusterResolver(in: repository).resolvedToInspect(name),
                in: repository
            )
            // Otherwise each machine would wait for an API that is down.
            _ = try await api.get("/version")
            files.add(await KubeletLogs(api: api).files(of: unreached))
        }
    }
}
