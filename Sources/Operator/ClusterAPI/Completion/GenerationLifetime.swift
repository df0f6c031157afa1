// SPDX-License-Identifier: Apache-2.0
import NodeAPI

extension Cluster {
    /// The annotation with the number of days for which a generation is valid, such as `180d`.
    package static let generationLifetimeAnnotation = "kopslite.io/generation-lifetime"

    /// How long a generation is valid, in seconds; `nil` for ever.
    package var generationLifetime: Double? {
        guard let text = metadata.annotations[Self.generationLifetimeAnnotation], text.hasSuffix("d"),
            let days = Int(text.dropLast()), Self.lifetimeDays.contains(days)
        else { return nil }
        return Double(days) * 86400
    }

    /// An update renews a generation in the second half of its life, which must cover the 30 days of warnings.
    private static let lifetimeDays = 60...3650

    var generationLifetimeProblems: [SpecProblem] {
        // Whoever mistypes the key would believe in a limit that is not there.
        let right = Self.generationLifetimeAnnotation
        let mistyped = metadata.annotations.keys.sorted().first {
            $0 != right && $0.hasPrefix("kopslite") && $0.contains("io/generation-l")
        }
        if let mistyped {
            return [
                SpecProblem(SpecPath("metadata", "annotations").key(mistyped), "is not known", remedy: "use \(right)")
            ]
        }
        guard let text = metadata.annotations[Self.generationLifetimeAnnotation], generationLifetime == nil else {
            return []
        }
        return [
            SpecProblem(
                SpecPath("metadata", "annotations").key(Self.generationLifetimeAnnotation),
                value: text,
                isNot: "a number of days from 60d to 3650d",
                remedy: "use a value such as 180d, or remove it, so that generations do not expire"
            )
        ]
    }
}
