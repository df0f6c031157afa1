// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import NodeAPI
import NodeOS
import SystemPackage

/// The file that declares a machine's etcd member, reread at every check and validated when it has changed.
actor EtcdMachineFile {
    private let path: FilePath
    private let node: any NodeReader
    /// The first valid contents.
    private var first: StandaloneEtcdConfig?
    private var accepted: (bytes: [UInt8], machine: StandaloneEtcdConfig)?

    init(_ path: FilePath, node: any NodeReader) {
        self.path = path
        self.node = node
    }

    /// The current declaration.
    ///
    /// - Throws: ``Failure`` `etcd-config-missing`, `etcd-config-invalid` (permanent).
    func machine() async throws -> StandaloneEtcdConfig {
        let bytes = try await read()
        if let accepted, accepted.bytes == bytes { return accepted.machine }
        var machine: StandaloneEtcdConfig
        do {
            machine = try StandaloneEtcdConfig(parsing: bytes, name: path.string)
        } catch {
            throw refused(error.problems)
        }
        if machine.machine == nil { machine.machine = try await hostName() }
        try refuseChanges(of: machine)
        let problems = try await certificateProblems(machine) + programProblems(machine)
        guard problems.isEmpty else { throw refused(problems) }
        first = first ?? machine
        accepted = (bytes, machine)
        return machine
    }

    /// The problems of the file, as a failure.
    nonisolated func refused(_ problems: [SpecProblem]) -> Failure {
        let texts = problems.map(\.description).joined(separator: " | ")
        return Failure(
            .permanent,
            code: "etcd-config-invalid",
            "\(path): \(texts)",
            hint: "correct the file; protokube rereads it by itself and changes nothing until then"
        )
    }

    private func read() async throws -> [UInt8] {
        guard try await node.status(of: path) != nil else {
            throw Failure(
                .permanent,
                code: "etcd-config-missing",
                "\(path) does not exist",
                hint: "create it, or name another file with --config"
            )
        }
        return try await node.read(path)
    }

    private func hostName() async throws -> String {
        let bytes = try await node.read("/proc/sys/kernel/hostname")
        return String(decoding: bytes.filter { $0 > 0x20 }, as: UTF8.self).lowercased()
    }

    /// The identity of the machine and the place of its data are fixed when protokube starts.
    private func refuseChanges(of machine: StandaloneEtcdConfig) throws {
        guard let first else { return }
        var problems: [SpecProblem] = []
        func compare(_ field: String, _ old: String?, _ new: String?) {
            guard old != new else { return }
            let message = "was \(old ?? "absent") when protokube started"
            problems.append(SpecProblem(SpecPath(field), message, remedy: "restart protokube to change it"))
        }
        compare("cluster", first.cluster, machine.cluster)
        compare("name", first.name, machine.name)
        compare("member", first.member, machine.member)
        compare("machine", first.machine, machine.machine)
        compare("store", first.store, machine.store)
        compare(
            "volume",
            first.volume.directory ?? first.volume.label,
            machine.volume.directory ?? machine.volume.label
        )
        compare("members", first.own?.clientURL, machine.own?.clientURL)
        guard problems.isEmpty else { throw refused(problems) }
    }

    private func certificateProblems(_ machine: StandaloneEtcdConfig) async -> [SpecProblem] {
        var problems: [SpecProblem] = []
        for (field, path) in machine.certificates?.files ?? [] {
            let place = SpecPath("certificates", field)
            do {
                let text = String(decoding: try await node.read(FilePath(path)), as: UTF8.self)
                guard text.split(whereSeparator: \.isNewline).contains(where: { $0.hasPrefix("-----BEGIN ") }) else {
                    problems.append(SpecProblem(place, "\(path) is not a PEM file", remedy: "name a PEM file"))
                    continue
                }
            } catch {
                let reason = (error as? Failure)?.chain ?? "\(error)"
                problems.append(SpecProblem(place, "\(path) cannot be read: \(reason)", remedy: "create the file"))
            }
        }
        return problems
    }

    /// Checks only that the programs exist.
    ///
    /// Their release is checked before each start, because a package may replace them at any time.
    private func programProblems(_ machine: StandaloneEtcdConfig) async throws -> [SpecProblem] {
        let place = SpecPath("etcd", "directory")
        let directory = FilePath(machine.etcd.directory)
        for name in ["etcd", "etcdctl"] where try await node.status(of: directory.appending(name)) == nil {
            return [SpecProblem(place, "\(directory) does not contain \(name)", remedy: "name etcd's directory")]
        }
        // From 3.6 on, etcdctl cannot read snapshots.
        guard try EtcdRelease(machine.etcd.version).minor >= 6,
            try await node.status(of: directory.appending("etcdutl")) == nil
        else { return [] }
        let message = "\(directory) does not contain etcdutl, without which etcd \(machine.etcd.version) has no backups"
        return [SpecProblem(place, message, remedy: "put the etcdutl of that release there")]
    }
}
