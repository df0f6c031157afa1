// SPDX-License-Identifier: Apache-2.0
import Core

/// Finds the problems of a cluster's or a group's `containerd`.
///
/// No message repeats a URL or the value of an addition, which may hold a password.
struct ContainerdCheck {
    private let own: ContainerdSpec
    /// With what a group inherits.
    private let merged: ContainerdSpec
    private let path = SpecPath("spec", "containerd")

    private static let levels = ["trace", "debug", "info", "warn", "error", "fatal", "panic"]

    private static let besideOverride = ["configOverride", "packages", "runc", "skipInstall", "version"]

    /// The keys that no addition may set, and what to do instead.
    private static let reserved: [(key: [String], remedy: String)] = {
        let cri = ContainerdSpec.cri
        let needed: [[String]] = [
            ["version"], ["root"], ["state"], ["grpc", "address"], cri + ["cni", "bin_dir"], cri + ["cni", "conf_dir"],
            cri + ["containerd", "runtimes", "runc", "options", "SystemdCgroup"],
        ]
        var reserved: [(key: [String], remedy: String)] = [
            (["debug", "level"], "use logLevel"), (cri + ["sandbox_image"], "use sandboxImage"),
            (cri + ["enable_selinux"], "use selinuxEnabled"),
            (cri + ["registry"], "use registryMirrors, and the secret dockerconfig for credentials"),
        ]
        for key in needed { reserved.append((key, "remove it, nodeup and kubelet rely on its value")) }
        return reserved
    }()

    /// The problems of a cluster's own field, or of that of one of its groups.
    static func problems(of own: ContainerdSpec?, in cluster: ClusterSpec) -> [SpecProblem] {
        guard let own else { return [] }
        let check = ContainerdCheck(own: own, merged: own.inheriting(cluster.containerd))
        guard (cluster.containerRuntime?.runtime ?? cluster.kubernetesVersion.standardRuntime) == .containerd else {
            let remedy = "remove it, or set the cluster's containerRuntime to containerd"
            return [SpecProblem(check.path, "has no effect with docker", remedy: remedy)]
        }
        let all: [[SpecProblem]] = [
            check.overrideProblems(), check.settingProblems(), check.mirrorProblems(),
            check.releaseProblems(for: cluster.kubernetesVersion),
            own.configAdditions.keys.sorted().compactMap { check.problem(ofAddition: $0) },
        ]
        return all.flatMap { $0 }
    }

    private init(own: ContainerdSpec, merged: ContainerdSpec) {
        self.own = own
        self.merged = merged
    }

    private func overrideProblems() -> [SpecProblem] {
        guard let text = merged.configOverride else { return [] }
        if own.configOverride != nil, text.isEmpty { return [SpecProblem(path.key("configOverride"), "is empty")] }
        let others: [String] = (own.encoded.object ?? [:]).keys.filter { !Self.besideOverride.contains($0) }.sorted()
        let remedy = "keep only one of them, configOverride replaces all of config.toml"
        return others.map { SpecProblem(path.key($0), "has no effect beside configOverride", remedy: remedy) }
    }

    private func settingProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        if let level = own.logLevel, !Self.levels.contains(level) {
            let expected = "one of \(Self.levels.joined(separator: ", "))"
            problems.append(SpecProblem(path.key("logLevel"), mustBe: expected, found: "\"\(level)\""))
        }
        if let image = own.sandboxImage, !FlagRule.consists(image, of: "-_./:@") {
            problems.append(SpecProblem(path.key("sandboxImage"), "is not an image such as registry.k8s.io/pause:3.10"))
        }
        return problems
    }

    private func releaseProblems(for kubernetes: KubernetesVersion) -> [SpecProblem] {
        var problems = (own.release?.problems(at: path) ?? []) + (own.runc?.problems(at: path.key("runc")) ?? [])
        guard let version = own.downloads["containerd"]?.number.flatMap({ KubernetesVersion($0) }) else {
            return problems
        }
        // kubelet speaks CRI v1 alone from 1.26 on, and containerd 2 no longer speaks what those before 1.23 do.
        if kubernetes.minor >= 26, (version.major, version.minor) < (1, 6) {
            let remedy = "use \(VersionPolicy.oldestContainerd(forMinor: kubernetes.minor)) or later"
            problems.append(SpecProblem(path.key("version"), "is too old for Kubernetes \(kubernetes)", remedy: remedy))
        } else if kubernetes.minor < 23, version.major > 1 {
            problems.append(
                SpecProblem(path.key("version"), "is too new for Kubernetes \(kubernetes)", remedy: "use 1.7")
            )
        }
        return problems
    }

    private func mirrorProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        for (registry, urls) in own.registryMirrors.sorted(by: { $0.key < $1.key }) {
            let path = path.key("registryMirrors").key(registry)
            if registry != "*", !Self.isHost(registry[...]) {
                let remedy = "use a host such as docker.io or registry.example.com:5000, or * for all others"
                problems.append(SpecProblem(path, "is not a registry", remedy: remedy))
            }
            for (number, url) in urls.enumerated() {
                if url.contains("@") {
                    let remedy = "use a mirror that needs none, since every machine and plan shows its URL"
                    problems.append(SpecProblem(path.index(number), "contains credentials", remedy: remedy))
                } else if !Self.isMirror(url) {
                    let remedy = "use http:// or https:// with a host, and a port or a path if needed"
                    problems.append(SpecProblem(path.index(number), "is not the URL of a mirror", remedy: remedy))
                } else if urls[..<number].contains(url) {
                    problems.append(SpecProblem(path.index(number), "is listed twice"))
                }
            }
        }
        return problems
    }

    private func problem(ofAddition key: String) -> SpecProblem? {
        let path = self.path.key("configAdditions").key(key)
        let parts = ContainerdKey.partsInVersion2(of: key)
        let plugin: String? = parts.count > 1 && parts[0] == "plugins" ? parts[1] : nil
        let example = "plugins.\"io.containerd.grpc.v1.cri\".max_concurrent_downloads"
        guard parts.allSatisfy({ FlagRule.consists($0, of: "-_./:") }), plugin?.contains(".") != false else {
            return SpecProblem(path, "is not a key of config.toml", remedy: "write it like \(example)")
        }
        if plugin?.hasPrefix("io.containerd.cri.v1.") == true {
            let remedy = "remove it, or write the whole file in configOverride"
            return SpecProblem(path, "is only in version 3 of config.toml, but machines get version 2", remedy: remedy)
        }
        func overlaps(_ other: [String]) -> Bool { other.starts(with: parts) || parts.starts(with: other) }
        // This lets other programs, or fileAssets, add their own hosts.toml.
        let isHostsDirectory =
            parts == ContainerdSpec.hostsKey && own.configAdditions[key]?.string == ContainerdSpec.hostsDirectory
        if !isHostsDirectory, let found = Self.reserved.first(where: { overlaps($0.key) }) {
            return SpecProblem(path, "is reserved", remedy: found.remedy)
        }
        // A file for several releases of containerd has the same value under the keys of both versions.
        func isTwin(_ other: String) -> Bool {
            ContainerdKey.partsInVersion2(of: other) == parts
                && merged.configAdditions[other] == own.configAdditions[key]
        }
        let other = merged.configAdditions.keys.sorted().first {
            !isTwin($0) && overlaps(ContainerdKey.partsInVersion2(of: $0))
        }
        return other.map { SpecProblem(path, "conflicts with \($0)", remedy: "remove one of them") }
    }

    /// A DNS name or an IPv4 address, with or without a port.
    private static func isHost(_ text: Substring) -> Bool {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        let hasPort = parts.count == 2 && FlagRule.consists(parts[1], of: "") && UInt16(parts[1]) != nil
        return DNSName.isSubdomain(String(parts[0])) && (parts.count == 1 || hasPort)
    }

    private static func isMirror(_ url: String) -> Bool {
        guard let scheme = ["https://", "http://"].first(where: { url.hasPrefix($0) }) else { return false }
        let rest = url.dropFirst(scheme.count)
        return FlagRule.consists(rest, of: "-_.~:/") && isHost(rest.prefix { $0 != "/" })
    }
}

extension ProgramRelease {
    func problems(at path: SpecPath) -> [SpecProblem] {
        var problems: [SpecProblem] = []
        if let number, KubernetesVersion(number) == nil {
            problems.append(
                SpecProblem(
                    path.key("version"),
                    value: number,
                    isNot: "a release",
                    remedy: "write three numbers, such as 2.1.4"
                )
            )
        }
        return problems + (withoutArm64?.fileProblems(for: .amd64, at: path) ?? [])
    }

    /// What is wrong with the file for an architecture; without one, the version's own file is used.
    package func fileProblems(for architecture: Architecture, at path: SpecPath) -> [SpecProblem] {
        guard let packages, packages != Files() else { return [] }
        let (url, sha256) = (packages.url(for: architecture) ?? "", packages.sha256(for: architecture))
        guard version == nil || packages.url(for: architecture) != nil || sha256 != nil else { return [] }
        let (place, suffix) = (path.key("packages"), architecture == .amd64 ? "Amd64" : "Arm64")
        var problems: [SpecProblem] = []
        if !ClusterCheck.isFileRepository(url) || url.contains("@") || url.hasSuffix("/") {
            let remedy = "use http://, https:// or file:/// without a password"
            problems.append(SpecProblem(place.key("url" + suffix), mustBe: "the URL of a file", remedy: remedy))
        }
        if sha256?.isSHA256 != true {
            let remedy = "use the 64 digits that sha256sum prints for the file"
            problems.append(SpecProblem(place.key("hash" + suffix), mustBe: "a SHA-256", remedy: remedy))
        }
        return problems
    }
}

extension ContainerdSpec {
    func warnings(in cluster: ClusterSpec) -> [SpecProblem] {
        let unused = [
            (
                "skipInstall", skipInstall == true && (release != nil || runc != nil),
                "keeps the image's containerd, so version, packages and runc have no effect"
            ),
            (
                "useECRCredentialsForMirrors", sendsCloudCredentialsToMirrors == true && !cluster.allowsCloudRegistry,
                "has no effect without iam.allowContainerRegistry"
            ),
        ]
        let problems: [SpecProblem] = unused.filter(\.1).map {
            SpecProblem.unsupported(SpecPath("spec", "containerd", $0.0), $0.2, remedy: "remove it")
        }
        return problems + unknownReleaseWarnings(in: cluster)
    }

    /// containerd has announced that 2.4 drops `registry.configs` and `cni.bin_dir`, which nodeup writes.
    private func unknownReleaseWarnings(in cluster: ClusterSpec) -> [SpecProblem] {
        guard inheriting(cluster.containerd).configOverride == nil, let number = downloads["containerd"]?.number,
            let named = KubernetesVersion(number), let known = KubernetesVersion(CurrentRelease.containerd.version),
            (named.major, named.minor) > (known.major, known.minor)
        else { return [] }
        let problem = SpecProblem(
            SpecPath("spec", "containerd", "version"),
            "\(named) is newer than this kopslite knows, and may ignore parts of config.toml, such as the login for"
                + " the sandbox image",
            remedy: "use \(known), or a later kopslite"
        )
        return [problem]
    }
}
