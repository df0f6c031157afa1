// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// The release of helm that is fetched for an operator who has none.
///
/// It runs beside the keyring, so no spec, mirror or option can change its digests.
struct HelmRelease: Sendable {
    /// Only tests put another in its place, and `make check-pins` reads it.
    ///
    /// - Source: kubespray's copy of helm's checksums, `roles/kubespray_defaults/vars/main/checksums.yml` at f8cebcb7f.
    @TaskLocal static var pinned = HelmRelease(
        version: "4.3.3",
        digests: [
            .amd64: "6cdf79e68da335e67f615c89c9ff090ff4733dbfef5ee8fd5f93ffbdd7460656",
            .arm64: "4df87b2eb63600185b960efb3eb16524e4cc50a0165555943639fae4ca462637",
        ]
    )

    let version: String
    /// Of the archives.
    let digests: [Architecture: String]

    /// The archive for an architecture, which is looked for in some file repositories, and then on helm's own site.
    func archive(for architecture: Architecture, in repositories: [String], isSealed: Bool) -> AssetLock.Entry {
        let file = "helm-v\(version)-linux-\(architecture).tar.gz"
        let path = "binaries/helm/v\(version)/\(file)"
        return AssetLock.Entry(
            name: architecture.qualified("helm"),
            sha256: digests[architecture] ?? "",
            size: nil,
            path: path,
            sources: repositories.map { "\($0)/\(path)" } + (isSealed ? [] : ["https://get.helm.sh/\(file)"]),
            roles: []
        )
    }
}
