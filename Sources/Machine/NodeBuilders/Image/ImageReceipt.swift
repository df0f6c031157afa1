// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
package import NodeProtocols
package import NodeTasks
package import PKI
import StateStore
package import SystemPackage

/// What `nodeup bake` has put into an image.
///
/// - Shape: JSON at ``path``, with the Ed25519 signature of these bytes at ``signaturePath``.
package struct ImageReceipt: Codable, Equatable {
    package static let path: FilePath = "/var/lib/kopslite/image.json"
    package static let signaturePath: FilePath = "/var/lib/kopslite/image.sig"

    var kubernetesVersion: String
    var containerRuntime: ContainerRuntime
    /// The SHA-256 of each download, by name.
    package var assets: [String: String]
    /// The version of each package that a task declares, by name.
    var packages: [String: String]
    /// The programs, and directories of programs.
    package var paths: [String]
    /// The SHA-256 and mode of each file at or below these paths.
    var files: [String: String]
    /// The key that has signed, a SubjectPublicKeyInfo in DER.
    var publicKey: Data

    /// The name of the key in an instance group's annotation.
    var fingerprint: String { publicKey.sha256 }

    /// The receipt for a machine on which an image's tasks have converged.
    package static func of(
        _ image: MachineImage,
        tasks: [any NodeTask],
        key: DocumentKey,
        on node: any NodeReader
    ) async throws -> ImageReceipt {
        var packages: [String: String] = [:]
        for case let task as PackageTask in tasks {
            packages[task.name] = try await node.package(named: task.name)?.version
        }
        let programs = tasks.compactMap { ($0 as? FileTask)?.path }.filter { $0.isWithin(NodePaths.binaries) }
        let paths = (programs + tasks.compactMap { ($0 as? ArchiveTask)?.path }).map(\.string).sorted()
        return ImageReceipt(
            kubernetesVersion: image.kubernetesVersion,
            containerRuntime: image.runtime,
            assets: image.assets.mapValues(\.sha256),
            packages: packages,
            paths: paths,
            files: try await Self.files(below: paths, on: node),
            publicKey: Data(try key.publicKey())
        )
    }

    /// The receipt; `nil` if the machine's image was not baked.
    ///
    /// - Throws: ``Failure`` `image-altered` if it does not match its signature.
    package static func read(on node: any FileSystemReader) async throws -> ImageReceipt? {
        guard let bytes = try await node.readIfPresent(path) else { return nil }
        let signature = try await node.readIfPresent(signaturePath) ?? []
        guard let receipt = try? JSONDecoder().decodeBounded(Self.self, from: bytes),
            DocumentKey.verifies(signature, of: bytes, by: [UInt8](receipt.publicKey))
        else { throw altered([path.string]) }
        return receipt
    }

    /// Writes the signature first, so that an interruption leaves no receipt rather than one without a signature.
    package func write(signedBy key: DocumentKey, on node: any NodeWriter) async throws {
        let bytes = try encodeForStore(self)
        try await node.write(key.sign(bytes), to: Self.signaturePath, attributes: FileAttributes(mode: 0o644))
        try await node.write(bytes, to: Self.path, attributes: FileAttributes(mode: 0o644))
    }

    /// Throws `image-altered` if a program has been changed, added or removed since.
    package func verifyFiles(on node: any FileSystemReader) async throws {
        try await verifyFiles(below: paths, on: node)
    }

    /// The same for some of ``paths``.
    func verifyFiles(below paths: [String], on node: any FileSystemReader) async throws {
        let found = try await Self.files(below: paths, on: node)
        let baked = files.keys.filter { file in paths.contains { FilePath(file).isWithin(FilePath($0)) } }
        let changed = Set(found.keys).union(baked).filter { found[$0] != files[$0] }
        guard changed.isEmpty else { throw Self.altered(changed.sorted()) }
    }

    /// The value of ``files`` for a machine as it is.
    private static func files(below paths: [String], on node: any FileSystemReader) async throws -> [String: String] {
        var files: [String: String] = [:]
        var regular: [(name: String, place: FilePath, status: FileStatus)] = []
        // An archive's path is a link to its contents.
        var waiting: [(name: FilePath, place: FilePath)] = []
        for path in paths.map({ FilePath($0) }) { waiting.append((path, try await node.resolve(path))) }
        while let (name, place) = waiting.popLast() {
            guard let status = try await node.status(of: place) else { continue }
            switch status.kind {
            case .directory: waiting += try await node.list(place).map { (name.appending($0), place.appending($0)) }
            case .regular: regular.append((name.string, place, status))
            default: files[name.string] = try await node.target(of: place)?.legible ?? status.kind.rawValue
            }
        }
        // A machine's boot waits for this, so all cores take part, and the largest files begin.
        return try await withThrowingTaskGroup(of: (String, String).self) { group in
            for (name, place, status) in regular.sorted(by: { $0.status.size > $1.status.size }) {
                group.addTask { (name, "\(try await node.sha256(of: place)) \(String(status.mode, radix: 8))") }
            }
            return try await group.reduce(into: files) { $0[$1.0] = $1.1 }
        }
    }

    private static func altered(_ paths: [String]) -> Failure {
        Failure(
            .permanent,
            code: "image-altered",
            "this machine's image has been changed since it was baked: \(paths.prefix(5).joined(separator: ", "))",
            hint: "bake it again from a clean image, and leave its programs alone afterwards; on bare metal, "
                + "`nodeup reset` discards the receipt, and the machine counts as not baked"
        )
    }
}
