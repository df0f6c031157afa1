// SPDX-License-Identifier: Apache-2.0
import CloudClients
import ClusterAPI
import Core
import GCEMachine

/// The image that a group's spec stands for.
struct Image {
    let path: String
    /// In GiB.
    let size: Int
    /// It is `nil` if the image does not say.
    var architecture: Architecture?

    /// Where the API has what a spec names: `NAME`, `PROJECT/NAME`, `PROJECT/family/FAMILY` or a URL; `nil` for anything else.
    static func path(of name: String, in project: String) -> String? {
        var parts = name.resourcePath.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        if parts.count > 4, parts[0] == "projects", parts[2...3] == ["global", "images"] {
            parts = [parts[1]] + parts[4...]
        }
        if parts.count == 1 { parts.insert(project, at: 0) }
        guard parts.allSatisfy({ FlagRule.consists($0, of: "-.:") }),
            parts.count == 2 || parts.count == 3 && parts[1] == "family"
        else { return nil }
        return "projects/\(parts[0])/global/images/\(parts.dropFirst().joined(separator: "/"))"
    }

    /// The images of a cluster's groups by their names in the specs, with one call for each.
    static func all(of cluster: ResolvedCluster, _ client: GoogleClient) async throws -> [String: Image] {
        var images: [String: Image] = [:]
        for group in cluster.groups {
            let name = group.spec.image ?? ""
            if images[name] == nil {
                let found = try await unlessAbsent {
                    try await client.call(.compute, "GET", path(of: name, in: client.project) ?? "")
                }
                guard let found else {
                    throw group.refusal(
                        of: "image",
                        "there is no image \(name)",
                        hint: "see them with gcloud compute images list"
                    )
                }
                images[name] = Image(
                    path: found.text("selfLink").resourcePath,
                    size: Int(found.text("diskSizeGb")) ?? 0,
                    architecture: Architecture(named: found.text("architecture"))
                )
            }
            let architecture = cluster.rules.declaredArchitecture(of: group)
            if images[name]?.architecture ?? architecture != architecture {
                let (reason, hint) = group.imageMismatch(with: architecture)
                throw group.refusal(of: "machineType", reason, hint: hint)
            }
            if let size = images[name]?.size, size > group.spec.rootVolumeSize ?? 0 {
                throw group.refusal(of: "rootVolumeSize", "is less than the image's \(size) GiB", hint: "raise it")
            }
        }
        return images
    }
}

extension InstanceGroup {
    /// Refuses a field for a reason that the spec alone does not show.
    func refusal(of field: String, _ reason: String, hint: String) -> Failure {
        .cloudRefused("InstanceGroup \(metadata.name): spec.\(field): \(reason)", hint: hint)
    }
}
