// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// Whose tags, names in Terraform and login a cluster has; that is chosen when it is created.
extension Cluster {
    /// `kops`, or `kopslite`, which is also what a cluster without the annotation has.
    package static let conventionsAnnotation = "kopslite.io/conventions"

    /// `true` for a cluster that was created as kops by a release that tags existing subnets.
    package static let subnetTagsAnnotation = "kopslite.io/subnet-tags"

    package var tagsExistingSubnets: Bool { metadata.annotations[Self.subnetTagsAnnotation] == "true" }
    package var hasKopsConventions: Bool { metadata.annotations[Self.conventionsAnnotation] == "kops" }

    var conventionProblems: [SpecProblem] {
        guard let text = metadata.annotations[Self.conventionsAnnotation], !["kops", "kopslite"].contains(text) else {
            return []
        }
        let path = SpecPath("metadata", "annotations").key(Self.conventionsAnnotation)
        return [SpecProblem(path, value: text, isNot: "known", remedy: "use kops or kopslite")]
    }
}
