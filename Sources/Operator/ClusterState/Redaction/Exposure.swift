// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

/// How much of a field's value a dump shows; a text is withheld unless its row in the schema says `shown`.
enum Exposure {
    case nothing
    /// What this program has made from harmless fields.
    case everything
    /// A name, a number, an address, a path or a choice, unless it has signs that none of those has.
    case word
    /// Only numbers.
    case numbers
    /// All but the user, the query and the path on a web server.
    case url
    /// A file below one of the spec's URLs: as that, and the file's name.
    case source
    /// The key of `key=value`, and the value if it is numbers.
    case sysctl

    /// The exposure of a field, given by the keys that lead to it in an object such as `spec/cluster.json`.
    init(of names: [String], in object: String) {
        let folders = object.split(separator: "/")
        switch (folders.first, folders.dropFirst().first) {
        case ("spec", "instancegroups"): self = .ofDocument(names[...], type: "instanceGroup")
        case ("spec", "sshcredentials"): self = .ofDocument(names[...], type: "sshCredential")
        case ("spec", _): self = .ofDocument(names[...], type: "cluster")
        case ("nodes", _): self = .ofNodeConfig(names)
        case ("addons", _): self = .everything
        default: self = object == AssetLock.objectName ? .ofAsset(names) : .nothing
        }
    }

    private static func ofDocument(_ names: ArraySlice<String>, type: String) -> Self {
        switch (names.first, names.dropFirst().first) {
        case ("spec", _): .ofSpec(names.dropFirst(), type: type)
        case ("apiVersion", nil), ("kind", nil): .word
        case ("metadata", "annotations"):
            [Cluster.emulatedVersionAnnotation, Cluster.generationLifetimeAnnotation].contains(names.last)
                ? .word : .nothing
        case ("metadata", "name"), ("metadata", "labels"), ("metadata", "creationTimestamp"): .word
        case ("metadata", "generation"): .numbers
        default: .nothing
        }
    }

    private static func ofSpec(_ names: ArraySlice<String>, type: String) -> Self {
        guard let name = names.first, let field = Schema.kops.types[type]?[name] else { return .nothing }
        switch field.kind {
        case .object, .list: return ofSpec(names.dropFirst(), type: field.type)
        case .bool, .int, .textOrInt, .duration, .quantity: return .word
        case .text, .texts, .map, .lists, .any, .anys: break
        }
        switch field.shown {
        case nil: return .nothing
        case .word?: return .word
        case .url?: return .url
        case .sysctl?: return .sysctl
        case .tasks?: return ofTask(names.dropFirst())
        case .patches?: return ofPatch(names.dropFirst())
        }
    }

    /// The names are those of a task's kind and of its field.
    private static func ofTask(_ names: ArraySlice<String>) -> Self {
        names.count == 2 && set("ensure group mode name owner path").contains(names.last ?? "") ? .word : .nothing
    }

    /// What a patch does to which object is shown, and none of the values that it sets.
    private static func ofPatch(_ names: ArraySlice<String>) -> Self {
        let isShown =
            names.first == "target" || names.last == "$patch"
            || names.count == 2 && set("apiVersion from kind op path").contains(names.last ?? "")
        return isShown ? .word : .nothing
    }

    private static func ofNodeConfig(_ names: [String]) -> Self {
        switch names.first {
        case "assets", "arm64Assets", "nodeup": .ofAsset(names)
        case "containerd": .ofSpec(names.dropFirst(), type: "containerd")
        case "files": names.last == "path" || names.last == "mode" ? .word : .nothing
        case "podMTU", "upstreamNameservers", "cloudRegistries", "timeServers", "updatePolicy": .everything
        case "images": .word
        case "tasks": names.count == 2 && names[1] != "task" ? .everything : .ofTask(names.dropFirst(2))
        case "controlPlane" where names.dropFirst().first == "variables": .nothing
        case "controlPlane" where names.last == "backupStore": .url
        case "sysctls": .numbers
        case "flags": names.count == 3 ? .ofFlag(names[2], of: names[1]) : .nothing
        default: madeForNodes.contains(names.first ?? "") ? .everything : .nothing
        }
    }

    private static func ofAsset(_ names: [String]) -> Self { names.last == "sources" ? .source : .everything }

    /// That of the field which sets the flag.
    private static func ofFlag(_ flag: String, of program: String) -> Self {
        guard flag != "emulated-version" else { return .word }
        guard let component = Component(rawValue: program),
            let field = FlagTable.of(component).entries.first(where: { $0.value.flag == flag })?.key
        else { return .nothing }
        return ofSpec([field], type: component.section)
    }

    private static let madeForNodes = set(
        """
        assetsSealed bootstrapper certificateAuthorities cloud clusterName containerRuntime controlPlane hasMachineKeys
        instanceGroup keysetRevisions kubeletSigner kubernetesVersion network nodeLabels packages readerKeys role
        endpointKeys secretDigests secrets signingPairs taints trustedPairs usesGossip addonDigests mounts architectures
        addonChains privateDirectories endsAtMirrors
        """
    )

    private static func set(_ words: String) -> Set<String> {
        Set(words.split(whereSeparator: \.isWhitespace).map(String.init))
    }
}
