// SPDX-License-Identifier: Apache-2.0
import Core

extension InstanceGroup {
    /// The annotation with the fingerprints of the keys that may sign the group's images, comma-separated.
    package static let imageKeysAnnotation = WellKnownName.imageKeysAnnotation

    /// The fingerprints, as `nodeup bake` prints them; `nil` if any image will do.
    package var imageKeys: [String]? {
        metadata.annotations[Self.imageKeysAnnotation]?.split { $0 == "," || $0 == " " }.map(String.init)
    }

    var imageKeyProblems: [SpecProblem] {
        guard let imageKeys, imageKeys.isEmpty || !imageKeys.allSatisfy(\.isSHA256) else { return [] }
        let path = SpecPath("metadata", "annotations").key(Self.imageKeysAnnotation)
        return [SpecProblem(path, "is not a list of keys", remedy: "use the 64 hex digits that `nodeup bake` prints")]
    }
}
