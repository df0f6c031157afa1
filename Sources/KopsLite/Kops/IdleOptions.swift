// SPDX-License-Identifier: Apache-2.0

/// Finds the options that the rest of a command line leaves without effect.
///
/// They get a warning and no refusal, since scripts pass them, and kops accepts them.
struct IdleOptions {
    /// Rows in the notation of the table of commands, whose reasons are conditions.
    ///
    /// Clauses are joined by `and`; each begins with `with` or `without`, and lists alternatives. A clause that names
    /// no option always holds.
    static let table = CommandTable(
        """
        *
          --config ~ with --state
          --use-kubeconfig ~ with --api-server
        create cluster
          --yes --target --share-keyring --no-share-keyring ~ with --dry-run
          --target=store ~ without --yes
        create instancegroup
          --edit ~ with --dry-run
        delete cluster
          --count --interval --wait --region --project ~ with --unregister
        delete instance
          --drain-timeout --post-drain-delay --surge --validate-count --validation-timeout ~ with --cloudonly
          --no-fail-on-drain-error --fail-on-validate-error --no-fail-on-validate-error ~ with --cloudonly
          --validation-timeout --no-fail-on-validate-error ~ without --surge or --validate-count
        etcd restore
          --backup --lost ~ with --abandon
        export kubeconfig
          --validity ~ without --admin or --username or --auth-plugin
          --internal ~ with --api-server
          --use-kubeconfig ~ here, since no API server is asked
        get assets
          --output ~ with --copy
          --images ~ with --to
        get clusters
          --full ~ without --output
        get instances
          --list ~ here, since instances are always printed as a list
        reconcile cluster
          --drain-timeout --post-drain-delay ~ with --cloudonly
        replace
          --force-conflicts ~ with --force
        revert
          --cloudonly ~ with --urgent or --target=store
        rolling-update cluster
          --drain-timeout --post-drain-delay ~ with --cloudonly
          --force --reboot --instance-group --instance-group-roles --interactive ~ with --pause or --abort
        toolbox dump
          --dir ~ with --out
          --max-nodes ~ with --skip-machines
          --max-nodes --skip-machines ~ with --output and without --dir or --out
        toolbox policy
          --machine ~ with --role=join or --role=operator
          --machine ~ without --role
        toolbox store grant
          --shared ~ without --cluster
        toolbox template
          --template --format-yaml --out ~ with --config-value
        update cluster
          --validity ~ without --admin
          --cloudonly ~ with --urgent or --target=store
          --no-create-kube-config ~ with --admin or --user or --internal
        upgrade cluster
          --drain-timeout --post-drain-delay --validation-timeout --validate-count --interactive ~ without --to
          --node-interval --control-plane-interval --master-interval --pre-hook --post-hook ~ without --to
        validate cluster
          --interval ~ without --wait or --count
          --kubeconfig ~ with --api-server and without --deep
          --use-kubeconfig ~ with --kubeconfig and without --deep
        watch cluster
          --timeout --until-converged ~ with --once
        """
    )

    private static let longNames = ["-y": "--yes", "-o": "--output", "-i": "--interactive"]

    private let path: [String]
    /// The options that the parser gets, each also as `--option=VALUE`.
    private let given: Set<String>
    /// Those of them that are not just the dialect's defaults.
    private let chosen: Set<String>

    init(in invocation: Invocation, typed: [String], dialect: Dialect) {
        path = invocation.path
        given = Self.options(in: invocation.arguments)
        chosen = given.subtracting(Self.options(in: dialect.defaults(of: path)).subtracting(Self.options(in: typed)))
    }

    var warnings: [String] {
        let rows = Self.table.commands.filter { $0.words == ["*"] || $0.words == path }.flatMap(\.options)
        var named: Set<[String]> = []
        return rows.compactMap { row -> String? in
            let option = row.names.joined() + (row.value.map { "=\($0)" } ?? "")
            guard chosen.contains(option), case .ignored(let condition) = row.treatment, holds(condition),
                named.insert(row.names).inserted
            else { return nil }
            return "\(option) has no effect \(condition)"
        }
    }

    private func holds(_ condition: String) -> Bool {
        condition.split(separator: " ").map(String.init).split(separator: "and").allSatisfy { clause in
            clause.contains(where: given.contains) == (clause.first == "with")
        }
    }

    private static func options(in arguments: [String]) -> Set<String> {
        let words = Array(arguments.prefix { $0 != "--" })
        var options: Set<String> = []
        for (word, next) in zip(words, Array(words.dropFirst()) + [""]) where word.hasPrefix("-") {
            let name = String(word.prefix { $0 != "=" })
            options.insert(longNames[name] ?? name)
            options.insert(name == word ? "\(name)=\(next)" : word)
        }
        return options
    }
}
