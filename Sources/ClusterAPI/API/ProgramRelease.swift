// SPDX-License-Identifier: Apache-2.0
import Core

/// The release of containerd or of runc that machines install from its project's own files.
package struct ProgramRelease: Codable, Sendable, Equatable {
    /// A file with its digest, in the place of the project's.
    package struct Files: Codable, Sendable, Equatable {
        package var urlAmd64, hashAmd64: String?
    }

    package var version: String?
    package var packages: Files?

    /// The version without a `v`.
    package var number: String? { version.map { String($0.trimmingPrefix("v")) } }

    func problems(at path: SpecPath) -> [SpecProblem] {
        var problems: [SpecProblem] = []
        if let number, KubernetesVersion(number) == nil {
            problems.append(
                SpecProblem(
                    path.key("version"),
                    "\"\(number)\" is not a release",
                    remedy: "write three numbers, such as 2.1.4"
                )
            )
        }
        guard let packages, packages != Files() else { return problems }
        let url = packages.urlAmd64 ?? ""
        if !ClusterCheck.isFileRepository(url) || url.contains("@") || url.hasSuffix("/") {
            let remedy = "use http://, https:// or file:/// without a password"
            problems.append(
                SpecProblem(path.key("packages").key("urlAmd64"), "must be the URL of a file", remedy: remedy)
            )
        }
        if packages.hashAmd64?.lowercased().isSHA256 != true {
            let remedy = "use the 64 digits that sha256sum prints for the file"
            problems.append(SpecProblem(path.key("packages").key("hashAmd64"), "must be a SHA-256", remedy: remedy))
        }
        return problems
    }
}

extension ProgramRelease: SpecObject {
    mutating func walk(_ fields: inout FieldWalker) {
        fields.field("packages", &packages)
        fields.field("version", &version)
    }
}

extension ProgramRelease.Files: SpecObject {
    mutating func walk(_ fields: inout FieldWalker) {
        fields.field("hashAmd64", &hashAmd64)
        fields.field("urlAmd64", &urlAmd64)
    }
}

extension ContainerdSpec {
    /// The releases that machines download, by the names of their programs.
    package var downloads: [String: ProgramRelease] {
        guard skipInstall != true else { return [:] }
        return ["containerd": release, "runc": runc].compactMapValues(\.self).filter {
            $1.version != nil || $1.packages?.urlAmd64 != nil
        }
    }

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
        return unused.filter(\.1).map { SpecProblem(SpecPath("spec", "containerd", $0.0), $0.2, remedy: "remove it") }
    }
}
