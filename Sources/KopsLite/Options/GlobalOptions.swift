// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Foundation
import Site
import StateStore
import Update

struct StateOption: ParsableArguments {
    @Option(help: "The URL of the state store, such as file:///srv/kopslite; defaults to $KOPS_STATE_STORE.")
    var state: String?

    @Option(
        help: """
            The cluster's keyring file, a pipe, or a directory of keyrings; defaults to $KOPSLITE_KEYRING, then to \
            the shared keyring or a file below ~/.config/kopslite.
            """
    )
    var keyring: String?

    @Option(help: ArgumentHelp("A YAML file whose kops_state_store names the state store.", visibility: .hidden))
    var config: String?

    func repository(in context: CommandContext) throws -> ClusterRepository {
        let file = keyring ?? context.world.environment["KOPSLITE_KEYRING"]
        // An error about that path would print the keys; `ew` and `ey` begin a JSON object in Base64.
        if let file,
            file.contains("\":") || file.contains("\" :")
                || file.utf8.count > 255 && ["ew", "ey"].contains(file.prefix(2))
        {
            throw CommandFailure(
                "--keyring and KOPSLITE_KEYRING take a path, not the keyring itself; write it to a file, or pipe it to --keyring -"
            )
        }
        let store = try open(in: context)
        return ClusterRepository(
            store: store,
            providers: .supported,
            keyringFile: file.flatMap { $0.isEmpty ? nil : $0 == "-" ? "/dev/stdin" : $0 },
            keyringDirectory: context.world.keyringDirectory,
            sharedKeyrings: Self.sharedKeyrings(beside: store, in: context)
        )
    }

    private static func sharedKeyrings(beside store: any StateStore, in context: CommandContext) -> SharedKeyrings? {
        guard context.world.keyringDirectory != nil else { return nil }
        let warn: @Sendable (String) -> Void = { context.console.note("warning: \($0)") }
        // A line end would part the command from its arguments.
        let command = context.world.environment[KeyringHelper.variable]?.trimmingCharacters(in: .whitespacesAndNewlines)
        guard let command, !command.isEmpty else {
            return .inCloud(beside: store, among: .supported, context.world, warn: warn)
        }
        return SharedKeyrings(in: nil, warn: warn) { KeyringHelper(command: command, cluster: $0) }
    }

    /// Only `create` and kops' `replace --force` do this: for every other command, a missing directory is a typo or a lost mount.
    func createDirectory(in context: CommandContext) throws { try (open(in: context) as? FileStore)?.createDirectory() }

    func open(in context: CommandContext) throws -> any StateStore { try context.world.store(at: url(in: context)) }

    /// The store's URL as the operator has written it.
    func url(in context: CommandContext) throws -> String {
        let named: String? = try state ?? context.world.environment["KOPS_STATE_STORE"] ?? configured(in: context)
        let given = named ?? context.ownCluster?.store ?? ""
        var url = given
        while url.hasSuffix("/"), !url.hasSuffix("//") { url.removeLast() }
        guard !url.isEmpty else {
            throw CommandFailure("no state store given", remedy: "pass --state URL, or export KOPS_STATE_STORE")
        }
        return context.dialect == .kops && url.hasPrefix("/") ? "file://" + url : url
    }

    private func configured(in context: CommandContext) throws -> String? {
        let home = context.dialect == .kops ? context.world.environment["HOME"] : nil
        let usual = home.map { ["\($0)/.kops.yaml", "\($0)/.kops/config"] } ?? []
        guard let file = try config ?? usual.first(where: { try PrivateFile($0).read() != nil }) else { return nil }
        let settings = try YamlDocument.all(in: String(decoding: context.readFile(file), as: UTF8.self), file: file)
            .first?.value
        return settings?.object?.first { $0.key.lowercased() == "kops_state_store" }?.value.string
    }
}

/// Where the keyring of a new cluster goes.
struct SharingOption: ParsableArguments {
    @Flag(
        inversion: .prefixedNo,
        help:
            "Keep the keyring in the secret manager beside the store, as is the default, so that no computer has the only copy."
    )
    var shareKeyring: Bool?
}

/// The cluster a command works on, from `--name` or the environment.
struct NameOption: ParsableArguments {
    @Option(help: "The cluster's name; defaults to $KOPS_CLUSTER_NAME.")
    var name: String?

    /// The cluster's name, from the command line if it is given there, otherwise from the environment.
    func resolve(_ argument: String?, in context: CommandContext) throws -> String {
        if let name, let argument, name != argument {
            throw CommandFailure("two clusters given, \(argument) and --name \(name)", remedy: "name one")
        }
        let found = argument ?? name ?? context.world.environment["KOPS_CLUSTER_NAME"] ?? ""
        if found.isEmpty, let own = impliedName(in: context) { return own }
        if found.isEmpty, context.usesKubectlContext,
            let current = KubectlConfiguration(environment: context.world.environment)?.currentContext,
            DNSName.isClusterName(current)
        {
            context.console.note("Using cluster from kubectl context: \(current)")
            return current
        }
        guard !found.isEmpty else {
            throw CommandFailure("no cluster given", remedy: "pass --name NAME, or export KOPS_CLUSTER_NAME")
        }
        guard DNSName.isClusterName(found) else {
            throw CommandFailure(ClusterCheck.badName(found, at: SpecPath()).description)
        }
        return found
    }

    /// The name for a command that is given neither a cluster nor a store; a cluster is only made or deleted by its name.
    private func impliedName(in context: CommandContext) -> String? {
        guard context.world.environment["KOPS_STATE_STORE"] == nil,
            !context.arguments.contains(where: { $0.hasPrefix("--state") || $0.hasPrefix("--config") }),
            let name = context.ownCluster?.name,
            let path = try? Invocation(context.arguments, in: context.dialect).path,
            !["create", "delete", "adopt"].contains(where: { path == [$0, "cluster"] })
        else { return nil }
        return name
    }
}

/// The cluster of a command that takes its name as the only argument, and its store.
struct ClusterArguments: ParsableArguments {
    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func name(in context: CommandContext) throws -> String { try nameOption.resolve(clusterName, in: context) }
    func repository(in context: CommandContext) throws -> ClusterRepository { try state.repository(in: context) }

    /// The repository for a command that only looks at the cluster.
    func snapshot(in context: CommandContext) async throws -> ClusterRepository {
        try await repository(in: context).snapshot(of: name(in: context))
    }
}

struct FilenameOption: ParsableArguments {
    @Option(
        name: [.customShort("f"), .customLong("filename")],
        help: "The file to read, or - for standard input; may be repeated for specs."
    )
    var filenames: [String] = []

    /// The file, if there is exactly one.
    var filename: String? { filenames.count == 1 ? filenames[0] : nil }
}

/// Whether a command that publishes changes also manages machines.
struct TargetOption: ParsableArguments {
    enum Target: String, ExpressibleByArgument, CaseIterable {
        case direct
        case store
    }

    @Option(help: "direct: publish the changes and manage the machines; store: only publish the changes.")
    var target = Target.direct

    var leavesMachines: Bool { target == .store }
}

struct DigestOption: ParsableArguments {
    @Flag(help: "Publish files even if their digests have changed in the file repository, or are not confirmed.")
    var acceptNewDigests = false
    @Option(
        help: ArgumentHelp(
            "Accept only the files that a refusal has shown, which prints this value.",
            valueName: "digest"
        )
    )
    var expectDigests: String?

    func apply(to options: inout UpdateOptions) {
        (options.acceptsNewDigests, options.expectedDigests) = (acceptNewDigests, expectDigests)
    }
}

struct RollbackOption: ParsableArguments {
    @Flag(help: "Publish specs, secrets and keys even if they come from an older copy of the state store.")
    var acceptRollback = false
    @Flag(help: "Publish an older minor release of Kubernetes or etcd than the control plane has run.")
    var allowDowngrade = false

    func apply(to options: inout UpdateOptions) {
        (options.acceptsRollback, options.allowsDowngrade) = (acceptRollback, allowDowngrade)
    }
}

struct UrgencyOption: ParsableArguments {
    @Flag(
        help:
            "Publish a generation that all workers take at once and undrained, and that waits for no turn or paused update."
    )
    var urgent = false
}

struct SettingsCheckOptions: ParsableArguments {
    @Flag(
        name: .customLong("skip-preflight"),
        help: "Let machines take this generation without asking its programs about their settings first."
    )
    var skipsCheck = false

    @Flag(help: "Change the minor release of Kubernetes even if the spec has settings that it is known to refuse.")
    var allowRemovedSettings = false

    func apply(to options: inout UpdateOptions) {
        options.skipsSettingsCheck = skipsCheck
        options.allowsRemovedSettings = allowRemovedSettings
    }
}

enum OutputFormat: String, ExpressibleByArgument, CaseIterable {
    case table
    case yaml
    case json
}

/// A duration such as `10m` on the command line.
struct DurationArgument {
    let duration: Duration

    /// Parses it as in a spec, such as `90s`, `1.5h` or `1d12h`; `nil` if it is negative.
    init?(argument: String) {
        guard !argument.hasPrefix("-"), let seconds = GoText.seconds(GoText.withoutDays(argument)) else { return nil }
        duration = .seconds(seconds)
    }
}

extension Option where Value == DurationArgument? {
    /// An option whose refusal names the units, which the parser's own does not.
    init(name: NameSpecification = .long, help: ArgumentHelp) {
        self.init(name: name, help: help) { (text: String) throws -> DurationArgument in
            guard let duration = DurationArgument(argument: text) else {
                throw ValidationError("write a duration with the units s, m, h or d, such as 90s, 1h30m or 30d")
            }
            return duration
        }
    }
}
