// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// The copies from which a static pod reads its settings, since nodeup changes the originals whoever has the turn.
///
/// Each is mounted at its original's path, and has a digest that the manifest names. Keys and certificates of the cluster
/// are never copied, because they must neither go back nor miss a renewal. Nor are files that nodeup does not write.
///
/// - Shape: files named by their SHA-256, in a directory beside the pod's record in `NodePaths.workingManifests`.
struct FileCopies: Sendable {
    /// What kubelet is to get for a manifest.
    struct Plan {
        var manifest: JSONValue
        /// What has to be written before that.
        var missing: [FilePath: [UInt8]] = [:]
        /// The names of the files that are not as the manifest says, and have no copy; the pod gets their originals.
        var changed: [String]
    }

    let node: any NodeWriter
    /// The manifest's file name.
    let name: String

    private var directory: FilePath { NodePaths.workingManifests.appending(name + ".files") }
    /// Some files are programs, such as those that give a webhook's credentials.
    private static let attributes = FileAttributes(mode: 0o700)

    /// Finds each file of a manifest among the copies of earlier handovers, or else at its own path.
    func plan(for manifest: JSONValue, after earlier: [JSONValue]) async throws -> Plan {
        let names = manifest.startedWith.map { $0.split(separator: " ").dropLast().joined(separator: " ") }
        var plan = Plan(manifest: manifest, changed: names)
        let known = earlier.filter { $0.withOriginals == manifest }.flatMap(\.copies)
        let single = manifest.hostPaths(ofType: "File")
        var paths = Set(single + known.map(\.path))
        for own in manifest.hostPaths(ofType: "Directory") { paths.formUnion(try await files(in: own)) }
        for path in paths.sorted(by: { $0.string < $1.string }) where names.contains(path.name) {
            if !NodePaths.isKeyOfPod(path), path.string != manifest.flag("encryption-provider-config") {
                guard let copy = try await copy(of: path, among: known, for: &plan) else { continue }
                plan.manifest.mount(copy, at: path)
                // The runtime cannot make a mount point in a directory that is read-only.
                if !single.contains(path), try await node.status(of: path) == nil { plan.missing[path] = [] }
            }
            if let index = plan.changed.firstIndex(of: path.name) { plan.changed.remove(at: index) }
        }
        return plan
    }

    private func copy(
        of path: FilePath,
        among known: [(path: FilePath, copy: FilePath)],
        for plan: inout Plan
    ) async throws -> FilePath? {
        for (_, copy) in known.filter({ $0.path == path }) where try await node.status(of: copy)?.kind == .regular {
            return copy
        }
        guard let bytes = try await node.readIfPresent(path, onlyRegular: true) else { return nil }
        let copy = directory.appending(bytes.sha256)
        guard plan.manifest.names(copy, at: path) else { return nil }
        plan.missing[copy] = bytes
        return copy
    }

    private func files(in directory: FilePath) async throws -> [FilePath] {
        var found: [FilePath] = []
        for path in try await node.list(directory).compactMap(\.text).map({ directory.appending($0) }) {
            found += try await node.status(of: path)?.kind == .directory ? files(in: path) : [path]
        }
        return found
    }

    /// Puts in place what a plan mounts.
    func make(_ plan: Plan) async throws {
        for (path, bytes) in plan.missing {
            for parent in [NodePaths.workingManifests, path.removingLastComponent()] {
                try await node.makeDirectory(parent, attributes: Self.attributes)
            }
            // containerd makes a directory of what it is to mount and does not find.
            if try await node.status(of: path)?.kind == .directory { try await node.remove(path) }
            try await node.write(bytes, to: path, attributes: Self.attributes)
        }
        for (_, copy) in plan.manifest.copies where try await node.status(of: copy)?.mode != Self.attributes.mode {
            try await node.setAttributes(Self.attributes, of: copy)
        }
    }

    /// Removes the copies that none of some manifests mounts, which may be secrets that have been replaced.
    func removeAll(besides manifests: [JSONValue]) async throws {
        let mounted = manifests.flatMap(\.copies).map(\.copy.name)
        for name in try await node.list(directory).compactMap(\.text) where !mounted.contains(name) {
            try await node.remove(directory.appending(name))
        }
    }
}

extension JSONValue {
    /// The beginning of the names of volumes that cover one file of a mounted directory.
    private static let cover = "kopslite-copy-"

    /// The copies that a static pod mounts, each with the path of its original.
    var copies: [(path: FilePath, copy: FilePath)] {
        volumes.compactMap { volume in
            guard let copy = volume["hostPath"]?["path"]?.string, copy.hasPrefix("\(NodePaths.workingManifests)/"),
                let path = mounts.first(where: { $0["name"] == volume["name"] })?["mountPath"]?.string
            else { return nil }
            return (FilePath(path), FilePath(copy))
        }
    }

    /// The same pod as nodeup has declared it.
    var withOriginals: JSONValue {
        guard !copies.isEmpty else { return self }
        var pod = self
        for (path, _) in copies { pod.mount(path, at: path) }
        func isDeclared(_ entry: JSONValue) -> Bool { entry["name"]?.string?.hasPrefix(Self.cover) != true }
        pod.set(volumes: pod.volumes.filter(isDeclared), mounts: mounts.filter(isDeclared))
        return pod
    }

    /// Whether a copy has the contents that the pod is to start with at a path.
    func names(_ copy: FilePath, at path: FilePath) -> Bool {
        startedWith.contains("\(path.name) \(copy.name.prefix(12))")
    }

    /// The names of the files that the pod reads when it starts, each with the beginning of its digest.
    fileprivate var startedWith: [String] {
        annotation(StaticPodRecords.startedWith)?.split(separator: "; ").map(String.init) ?? []
    }

    fileprivate func hostPaths(ofType type: String) -> [FilePath] {
        volumes.filter { $0["hostPath"]?["type"]?.string == type }
            .compactMap { $0["hostPath"]?["path"]?.string.map { FilePath($0) } }
    }

    fileprivate mutating func mount(_ source: FilePath, at path: FilePath) {
        var (volumes, mounts) = (volumes, mounts)
        let mount = mounts.first { $0["mountPath"]?.string.map { FilePath($0) } == path }
        if let mount, let index = volumes.firstIndex(where: { $0["name"] == mount["name"] }) {
            // The declared spelling of a path may differ from its normal form.
            volumes[index]["hostPath"]?["path"] = source == path ? mount["mountPath"] : .string(source.string)
        } else {
            let name = JSONValue.string("\(Self.cover)\(volumes.count)")
            volumes.append(["name": name, "hostPath": ["path": .string(source.string), "type": "File"]])
            mounts.append(["name": name, "mountPath": .string(path.string), "readOnly": true])
        }
        set(volumes: volumes, mounts: mounts)
    }

    private var volumes: [JSONValue] { self["spec"]?["volumes"]?.array ?? [] }
    private var mounts: [JSONValue] { container?["volumeMounts"]?.array ?? [] }

    private mutating func set(volumes: [JSONValue], mounts: [JSONValue]) {
        guard var container else { return }
        container["volumeMounts"] = .array(mounts)
        self["spec"]?["containers"] = [container]
        self["spec"]?["volumes"] = .array(volumes)
    }
}

extension FilePath {
    fileprivate var name: String { lastComponent?.string ?? "" }
}
