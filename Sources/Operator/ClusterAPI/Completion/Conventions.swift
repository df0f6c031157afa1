// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// Whose tags, names in Terraform and login a cluster has; that is chosen when it is created.
extension Cluster {
    /// `kops`, or `kopslite`, which is also what a cluster without the annotation has.
    package static let conventionsAnnotation = "kopslite.io/conventions"

    /// `true` for a cluster that was created as kops by a release that tags existing subnets.
    package static let subnetTagsAnnotation = "kopslite.io/subnet-tags"

    /// `true` for a cluster in which an absent field means what it means in kops; a new one with kops' conventions gets it.
    package static let kopsDefaultsAnnotation = "kopslite.io/kops-defaults"

    package var hasKopsDefaults: Bool { metadata.annotations[Self.kopsDefaultsAnnotation] == "true" }
    package var tagsExistingSubnets: Bool { metadata.annotations[Self.subnetTagsAnnotation] == "true" }
    package var hasKopsConventions: Bool { metadata.annotations[Self.conventionsAnnotation] == "kops" }

    var conventionProblems: [SpecProblem] {
        [(Self.conventionsAnnotation, ["kops", "kopslite"]), (Self.kopsDefaultsAnnotation, ["true", "false"])]
            .compactMap { key, choices in
                guard let text = metadata.annotations[key], !choices.contains(text) else { return nil }
                let path = SpecPath("metadata", "annotations").key(key)
                return SpecProblem(
                    path,
                    value: text,
                    isNot: "known",
                    remedy: "use \(choices.joined(separator: " or "))"
                )
            }
    }
}
