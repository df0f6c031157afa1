// SPDX-License-Identifier: Apache-2.0

extension InstanceGroup {
    /// The annotation with the architectures of the group's machines, comma-separated, for where they cannot be found out.
    package static let architecturesAnnotation = "kopslite.io/architectures"
    package static var architecturesPath: SpecPath { SpecPath("metadata", "annotations").key(architecturesAnnotation) }

    /// What that annotation says; `nil` if it is missing or invalid.
    package var statedArchitectures: [Architecture]? {
        let words = metadata.annotations[Self.architecturesAnnotation]?.split { $0 == "," || $0.isWhitespace } ?? []
        let named: [Architecture?] = words.map { Architecture(named: $0) }
        return named.isEmpty || named.contains(nil) ? nil : Architecture.allCases.filter { named.contains($0) }
    }

    /// What to say of `machineType` if the image is not for its architecture.
    package func imageMismatch(with architecture: Architecture) -> (reason: String, hint: String) {
        let image = spec.image ?? ""
        let other = architecture.counterpart(of: image)
        let source = statedArchitectures == nil ? spec.machineType ?? "" : "by \(Self.architecturesAnnotation), it"
        return (
            "\(source) is for \(architecture), but spec.image \(image) is not",
            "use an image for \(architecture)\(other == image ? "" : ", such as " + other), or another machine type"
        )
    }

    func architectureProblems(on cloud: CloudFacts) -> [SpecProblem] {
        guard metadata.annotations[Self.architecturesAnnotation] != nil else { return [] }
        guard let statedArchitectures else {
            return [SpecProblem(Self.architecturesPath, "is not a list of architectures", remedy: "use amd64 or arm64")]
        }
        if cloud.launching.sharesThisHost, statedArchitectures != [.current] {
            let reason = "must be \(Architecture.current), since the machines run on this host"
            return [SpecProblem.unsupported(Self.architecturesPath, reason, remedy: "remove it")]
        }
        guard statedArchitectures.count > 1, cloud.launching.architecture != nil else { return [] }
        let reason = "names two architectures, but the group's machines have one image"
        return [SpecProblem(Self.architecturesPath, reason, remedy: "use a group for each")]
    }
}

extension ObjectMeta {
    /// Annotations that are meant to state architectures, but are misspelt or on the wrong object.
    func architectureWarnings(isOfGroup: Bool) -> [SpecProblem] {
        let right = InstanceGroup.architecturesAnnotation
        return annotations.keys.sorted().filter { $0.hasPrefix("kopslite.io/arch") && !(isOfGroup && $0 == right) }.map
        {
            let path = SpecPath("metadata", "annotations").key($0)
            return SpecProblem(path, "is not used", remedy: "give the instance group the annotation \(right)")
        }
    }
}

extension CloudRules {
    /// The architecture of a group's new machines, as far as its spec tells.
    package func declaredArchitecture(of group: InstanceGroup) -> Architecture {
        group.statedArchitectures?.first ?? architecture(of: group.spec)
            ?? facts.launching.architecture ?? .current
    }
}

extension ResolvedCluster {
    /// The architectures for which a group needs files; the first is the one that a cloud launches.
    package func architectures(of group: InstanceGroup) -> [Architecture] {
        foundArchitectures[group.metadata.name] ?? group.statedArchitectures ?? [rules.declaredArchitecture(of: group)]
    }

    /// The groups that need files for an architecture.
    package func groups(on architecture: Architecture) -> [InstanceGroup] {
        groups.filter { architectures(of: $0).contains(architecture) }
    }

    /// The architectures for which any group needs files.
    package var architectures: [Architecture] { Architecture.allCases.filter { !groups(on: $0).isEmpty } }
}
