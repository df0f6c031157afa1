// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Assets
import Convergence
import Core
import Glibc
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import PKI
import SystemPackage

/// `bake` prepares a machine whose disk becomes an image.
struct BakeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bake",
        abstract: "Install what every node needs, so that copies of this machine become nodes faster.",
        discussion: "Leaves a signed receipt, which each copy verifies before it joins a cluster."
    )

    @Option(help: "The Kubernetes release, such as 1.37.3.")
    var kubernetesVersion: String
    @Option(help: "The URL of a mirror of the release site; defaults to $KOPSLITE_RELEASES, then to that site.")
    var fileRepository: String?
    @Option(help: "docker or containerd; defaults to what a cluster of this release uses.")
    var containerRuntime: String?
    @Option(help: "The etcd release; defaults to what a new cluster of this release and repository uses.")
    var etcdVersion: String?

    @Option(help: "The release in the cluster's spec.containerd.version; defaults to the distribution's package.")
    var containerdVersion: String?

    @Option(help: "The release in the cluster's spec.containerd.runc.version; defaults to the distribution's package.")
    var runcVersion: String?
    @Option(help: "An image from the file repository to import as well; may be repeated.")
    var preloadImage: [String] = []
    @Flag(help: "Leave out what only control planes need.")
    var workerOnly = false
    @Option(help: "A file with an Ed25519 private key in PEM; without it, a new key signs and is thrown away.")
    var signingKey: String?

    private var runtimeReleases: [String: String] {
        ["containerd": containerdVersion, "runc": runcVersion].compactMapValues(\.self)
    }

    func validate() throws {
        if let name = containerRuntime, ContainerRuntime(rawValue: name) == nil {
            throw ValidationError("--container-runtime must be docker or containerd, not \(name)")
        }
        for (program, text) in runtimeReleases.sorted(by: <) {
            guard KubernetesVersion(text) != nil else {
                throw ValidationError("--\(program)-version must be a release with three numbers, not \(text)")
            }
            let runtime = containerRuntime ?? KubernetesVersion(kubernetesVersion)?.standardRuntime.rawValue
            if runtime == ContainerRuntime.docker.rawValue {
                throw ValidationError("--\(program)-version needs --container-runtime containerd")
            }
        }
        if let text = etcdVersion, EtcdVersion(text) == nil {
            throw ValidationError("--etcd-version must be a release such as 3.5.21, not \(text)")
        }
    }

    func run() async throws {
        try Nodeup.requireRoot()
        let (node, http, key) = (LiveNode(), CurlClient(), try key())
        try await BakeRun.check(node, runner: SubprocessRunner())
        let image = try await image(http)
        // Refuses a runtime that the release does not support, before anything is downloaded.
        _ = try image.tasks(on: try await NodeFactsProbe.observe(node))
        let lock = try RunLock.acquire(below: "/")
        defer { lock.release() }
        Console.print("Downloading \(image.assets.keys.sorted().joined(separator: ", "))")
        try await Downloads(http: http).fetch(image.assets)
        let report = try await BakeRun(image: image, key: key, node: node).run(pid: getpid(), observer: WaitPrinter())
        Console.print(report.text)
        if report.failed { throw ExitCode(1) }
        Console.print("The image is ready. Its receipt is \(ImageReceipt.path), signed by this key:")
        Console.print(try key.publicKey().sha256)
    }

    private func image(_ http: any HTTPClient) async throws -> MachineImage {
        let release = try KubernetesRelease(kubernetesVersion)
        let role: InstanceRole = workerOnly ? .node : .controlPlane
        let site = fileRepository ?? getenv("KOPSLITE_RELEASES").map { String(cString: $0) }
        let current = VersionPolicy.currentEtcd
        let isCurrent =
            site ?? AssetCatalogue.releaseSite == AssetCatalogue.releaseSite && release.minor >= current.since
        let usual = isCurrent ? current.release : VersionPolicy.etcd(forNew: release.minor)
        let etcd = etcdVersion ?? ListedReleases(in: site).etcd(for: release.version, preferring: usual)
        let catalogue = AssetCatalogue(
            release: release,
            controlPlane: release,
            etcdVersion: etcd ?? AssetCatalogue.etcdVersion
        )
        let patient = PatientClient(http, on: ContinuousClock())
        let resolver = try await AssetResolver(base: site ?? AssetCatalogue.releaseSite, mirrors: [], http: patient)
        var entries = try await resolver.resolve(catalogue.requests(for: role).filter { $0.origin != .installation })
        if role == .controlPlane { entries["protokube"] = try await protokube(catalogue.agent("protokube"), resolver) }
        for (program, version) in runtimeReleases {
            let request = AssetCatalogue.request(for: program, ProgramRelease(version: version), on: .current)
            entries[program] = try await resolver.resolve([request])[request.name]
        }
        let images = try resolver.lockedImages(AssetCatalogue.optionalImages) + resolver.images(carrying: preloadImage)
        for image in images where entries[image.name] == nil { entries[image.name] = image }
        return MachineImage(
            kubernetesVersion: release.version.description,
            runtime: containerRuntime.flatMap(ContainerRuntime.init) ?? release.version.standardRuntime,
            role: role,
            assets: entries.mapValues(\.asset)
        )
    }

    /// That of the file repository, or else the one beside this program; a cluster that names another replaces it.
    private func protokube(_ request: AssetResolver.Request, _ resolver: AssetResolver) async throws -> AssetLock.Entry?
    {
        if let entry = try await resolver.resolve(request) { return entry }
        let node = LiveNode()
        let path = try await node.resolve("/proc/self/exe").removingLastComponent().appending(request.name)
        return try await node.sourceSHA256(of: path).map { request.entry(sha256: $0, at: "file://\(path)") }
    }

    private func key() throws -> DocumentKey {
        guard let signingKey else { return DocumentKey() }
        let file = try? FileDescriptor.open(FilePath(signingKey), .readOnly)
        let bytes = try? file?.closeAfter { try file?.read(beyond: 4096) }
        guard let key = DocumentKey(pem: String(decoding: bytes ?? [], as: UTF8.self)) else {
            throw Failure(
                .permanent,
                code: "signing-key-invalid",
                "\(signingKey) cannot be read, or is not an Ed25519 private key in PEM",
                hint: "create one with `openssl genpkey -algorithm ed25519`"
            )
        }
        return key
    }
}
