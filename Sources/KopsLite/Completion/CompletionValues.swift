// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core

/// The values of options and operands that the parser takes as plain text.
struct CompletionValues: Sendable {
    /// A store that does not answer must not hold up the shell.
    private static let timeout = Duration.seconds(3)

    private static let fixed: [String: [String]] = [
        "--api-loadbalancer-class": ["classic", "network"],
        "--api-loadbalancer-type": ["internal", "public"],
        "--authorization": ["RBAC"],
        "--bootstrapper": ["kubeadm", "nodeup"],
        "--cloud": KnownClouds.supported.all.map { $0.name },
        "--container-runtime": ["containerd", "docker"],
        "--dns": ["none", "private", "public"],
        "--etcd-cluster": EtcdClusterConfig.names,
        "--instance-group-roles": ["control-plane", "node"],
        "--networking": NetworkingSpec.names.filter { NetworkingSpec(name: $0) != nil },
        "--role": ["control-plane", "node"],
        "--topology": ["private", "public"],
        "keyset": KeysetName.controlPlane,
        "keysets": KeysetName.controlPlane,
    ]

    let command: [String]
    let options: [String: String]
    let operands: [String]
    let context: CommandContext

    /// `name` is an option with its dashes, or what the help calls an operand.
    func candidates(for name: String, beginning typed: String) async -> [Completer.Candidate] {
        var words: [String] = []
        switch name == "names" ? command.last ?? "" : name {
        case "path": return fields(beginning: typed, of: nil, ending: "")
        case "--set": return fields(beginning: typed, of: object, ending: "=")
        case "--unset": return fields(beginning: typed, of: object, ending: "")
        case "fields":
            let paths = fields(beginning: typed, of: object, ending: command.first == "set" ? "=" : "")
            guard operands.isEmpty, command.last == "cluster" else { return paths }
            return await paths + candidates(for: "cluster-name", beginning: typed)
        case "cluster-name", "clusters", "--name", "--cluster":
            if command != ["create", "cluster"], command != ["init"] { words = await stored { try await $0.names() } }
        case "group", "groups", "instancegroups", "--group", "--instance-group":
            if command.first != "create" {
                words = await stored { try await $0.groups(of: cluster(in: $0)).map(\.metadata.name) }
            }
        case "machine", "instances", "--machine", "--script":
            words = await stored {
                try await ClusterResolver(in: $0).resolvedToInspect(cluster(in: $0)).machines.map(\.name)
            }
        default: words = Self.fixed[name] ?? []
        }
        return words.sorted().map { Completer.Candidate(word: $0) }
    }

    private var object: String { command.last == "instancegroup" ? "instancegroup" : "cluster" }

    /// The next part of a path; one that has fields of its own ends in a dot.
    private func fields(beginning typed: String, of object: String?, ending: String) -> [Completer.Candidate] {
        if let equals = typed.firstIndex(of: "=") {
            let path = String(typed[..<equals])
            let field = try? SpecField.named("\(object ?? "cluster").\(path)")
            return field?.typeName == "bool"
                ? ["false", "true"].map { Completer.Candidate(word: "\(path)=\($0)") } : []
        }
        let parent = String(typed.dropLast(typed.reversed().prefix { $0 != "." }.count))
        guard let field = try? SpecField.named((object.map { "\($0)." } ?? "") + parent) else {
            return []
        }
        let kinds = object == nil && parent.isEmpty ? ["cluster.", "instancegroup."] : []
        let children = field.children.filter { $0.description != nil }.map { child in
            let element = object != nil && child.isListOfObjects ? "[0]" : ""
            return Completer.Candidate(word: parent + child.name + (child.children.isEmpty ? ending : "\(element)."))
        }
        // A whole object can be removed too.
        let isRemoval = object != nil && ending.isEmpty
        let whole = field.children.filter { isRemoval && $0.description != nil && !$0.children.isEmpty }
        return whole.map { Completer.Candidate(word: parent + $0.name) } + children
            + kinds.map { Completer.Candidate(word: $0) }
    }

    private func cluster(in repository: ClusterRepository) async throws -> String {
        let operand = operands.first { DNSName.isClusterName($0) && $0.contains(".") }
        let named = options["name"] ?? options["cluster"] ?? operand ?? context.world.environment["KOPS_CLUSTER_NAME"]
        if let named { return named }
        let names = try await repository.names()
        guard names.count == 1 else { throw CommandFailure("no cluster given") }
        return names[0]
    }

    /// A shell has no place for an error, so there is nothing to offer then.
    private func stored(_ read: @escaping @Sendable (ClusterRepository) async throws -> [String]) async -> [String] {
        let given = ["state", "keyring"].compactMap { name in options[name].map { "--\(name)=\($0)" } }
        return await withTaskGroup(of: [String]?.self) { group in
            group.addTask { await forHint { try await read(StateOption.parse(given).repository(in: context)) } }
            group.addTask {
                try? await ContinuousClock().sleep(for: Self.timeout)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next().flatMap(\.self) ?? []
        }
    }
}
