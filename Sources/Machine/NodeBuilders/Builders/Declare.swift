// SPDX-License-Identifier: Apache-2.0
package import Convergence
import Core
import NodeAPI
import NodeProtocols
import NodeTasks
import PKI
import SystemPackage

/// Makes tasks with the defaults of a node and uniform IDs.
enum Declare {
    /// A world-readable file.
    static func file(_ path: FilePath, text: String, mode: UInt16 = 0o644, after: [TaskID] = []) -> any NodeTask {
        file(path, json: Array(text.utf8), mode: mode, after: after)
    }

    /// A file with arbitrary bytes, such as a JSON document.
    static func file(_ path: FilePath, json: [UInt8], mode: UInt16 = 0o644, after: [TaskID] = []) -> any NodeTask {
        FileTask(
            path,
            content: .bytes(json),
            attributes: Attributes(mode: mode, owner: "root", group: "root"),
            id: .file(path),
            after: after
        )
    }

    /// A file that only root can read, and whose contents no plan shows.
    static func secretFile(_ path: FilePath, bytes: [UInt8]) -> any NodeTask {
        FileTask(
            path,
            content: .bytes(bytes),
            attributes: Attributes(mode: 0o600, owner: "root", group: "root"),
            secret: true,
            id: .file(path)
        )
    }

    /// A program from a downloaded asset.
    static func install(_ asset: Asset, to path: FilePath) -> any NodeTask {
        FileTask(
            path,
            content: .file(cached(asset), sha256: asset.sha256),
            attributes: Attributes(mode: 0o755, owner: "root", group: "root"),
            id: .file(path)
        )
    }

    static func directory(_ path: FilePath, mode: UInt16) -> any NodeTask {
        DirectoryTask(path, mode: mode, owner: "root", group: "root", id: .directory(path))
    }

    static func symlink(_ path: FilePath, to target: String) -> any NodeTask { SymlinkTask(path, target: target) }

    /// The extracted contents of a downloaded asset.
    static func archive(
        _ asset: Asset,
        into path: FilePath,
        stripComponents: Int,
        keepingAddedFiles: Bool = false
    ) -> any NodeTask {
        var task = ArchiveTask(
            cached(asset),
            sha256: asset.sha256,
            path: path,
            stripComponents: stripComponents,
            id: .archive(path)
        )
        task.keepsAddedFiles = keepingAddedFiles
        return task
    }

    /// A container image from a downloaded asset, imported once the runtime is running.
    static func image(_ name: String, _ asset: Asset, lane: String, in context: NodeContext) -> any NodeTask {
        var task = ImageTask(
            cached(asset),
            sha256: asset.sha256,
            runtime: context.config.containerRuntime.rawValue,
            id: .image(name),
            after: [.service(context.runtimeService)]
        )
        // kubelet removes unused images when the disk fills, and an imported one may be in no registry.
        task.isPinned = context.config.containerRuntime == .containerd
        // An archive can name its image neither by a digest, nor as the cluster's registry does.
        if task.isPinned, let image = asset.image, name.contains("/") || image.contains("kube-proxy:") {
            task.alias = ImageName(image).text
        }
        task.lane = lane
        return task
    }

    /// A package, in any version.
    static func package(_ name: String, version: String? = nil, after: [TaskID] = []) -> any NodeTask {
        PackageTask(name, version: version, id: .package(name), after: after)
    }

    /// A unit that is started now and at every boot.
    static func service(
        _ name: String,
        definition: String? = nil,
        dropIns: [String: String] = [:],
        after: [TaskID],
        restartOn: [TaskID],
        reads: Set<FilePath> = [],
        preparedBy preparations: [TaskID] = []
    ) -> any NodeTask {
        var task = ServiceTask(
            name,
            definition: definition,
            dropIns: dropIns,
            restartOn: restartOn,
            id: .service(name),
            after: after
        )
        task.reads = reads
        return task.sparingReloads(preparedBy: preparations)
    }

    static func triggeredService(_ name: String, definition: String, after: [TaskID]) -> any NodeTask {
        ServiceTask(name, definition: definition, triggered: true, id: .service(name), after: after).sparingReloads()
    }

    static func timed(
        _ service: String,
        definition: String,
        by timer: String,
        definition timerDefinition: [UInt8],
        after: TaskID
    ) -> [any NodeTask] {
        [
            triggeredService(service, definition: definition, after: [after]),
            self.service(
                timer,
                definition: String(decoding: timerDefinition, as: UTF8.self),
                after: [.service(service)],
                restartOn: []
            ),
        ]
    }

    static func kernelModule(_ name: String) -> any NodeTask { KernelModuleTask(name, id: .kernelModule(name)) }

    static func sysctl(_ key: String, _ value: String, after: [TaskID]) -> any NodeTask {
        SysctlTask(SysctlKey(key), value: value, after: after)
    }

    /// Host names in `/etc/hosts`, by address.
    static func hosts(_ entries: [String: [String]], after: [TaskID]) -> any NodeTask {
        HostsBlockTask("kopslite", entries: entries, id: .hosts, after: after)
    }

    /// A certificate that the machine issues itself with an authority's key.
    static func certificate(
        _ paths: CertificatePaths,
        _ profile: CertificateProfile,
        signedBy keyset: Keyset
    ) -> any NodeTask {
        CertificateTask(
            certificate: paths.certificate,
            key: paths.key,
            profile: profile,
            signer: .keyset(keyset),
            mode: 0o600,
            owner: "root",
            group: "root",
            id: .certificate(paths)
        )
    }

    /// A kubeconfig that only root can read.
    static func kubeconfig(
        _ path: FilePath,
        server: String,
        authority: FilePath,
        credential: Kubeconfig.Credential,
        isSecret: Bool = false
    ) throws -> any NodeTask {
        let kubeconfig = Kubeconfig(
            cluster: "kubernetes",
            server: server,
            authority: .file(authority.string),
            user: "default",
            credential: credential
        )
        let bytes = Array(try kubeconfig.text().utf8)
        return isSecret ? secretFile(path, bytes: bytes) : file(path, json: bytes, mode: 0o600)
    }

    private static func cached(_ asset: Asset) -> FilePath { NodeInputs.cache.appending(asset.sha256) }
}

extension TaskID {
    static func file(_ path: FilePath) -> TaskID { TaskID("file:\(path)") }
    static func directory(_ path: FilePath) -> TaskID { TaskID("directory:\(path)") }
    static func archive(_ path: FilePath) -> TaskID { TaskID("archive:\(path)") }
    static func certificate(_ paths: CertificatePaths) -> TaskID { TaskID("certificate:\(paths.certificate)") }
    package static func service(_ name: String) -> TaskID { TaskID("service:\(name)") }
    static func package(_ name: String) -> TaskID { TaskID("package:\(name)") }
    static func kernelModule(_ name: String) -> TaskID { TaskID("kernelModule:\(name)") }
    /// An image, identified by the name of its asset.
    static func image(_ name: String) -> TaskID { TaskID("image:\(name)") }
    static let hosts = TaskID("hostsBlock:kopslite")
}
