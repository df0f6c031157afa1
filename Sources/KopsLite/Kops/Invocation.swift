// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import NodeAPI
import Specs

/// A command line as kops' parser reads it, in the words that this program's parser takes.
struct Invocation {
    /// The names of the command and of those above it, without aliases.
    private(set) var path: [String] = []
    private(set) var warnings: [String] = []
    let verbosity: Verbosity
    private var rest: [String] = []

    var arguments: [String] { path + rest }

    private static let table = CommandTable.kops

    /// These may be spelled as in kops with every command that has them.
    private static let common =
        CommandTable(
            "*\n --keyring= --validate= --generate-completion-script= -o,--output= --yes --force --dry-run --cloudonly --interactive --list --detailed-exitcode"
        ).commands[0].options + table.commands[0].options

    /// - Throws: ``CommandFailure`` for a command or an option that is refused.
    init(_ line: [String], in dialect: Dialect) throws {
        verbosity = try Verbosity(in: line)
        let typed = verbosity.arguments
        let own = typed.prefix { $0 != "--" }
        var words = own.map(Word.init)
        var command: any ParsableCommand.Type = Root.self
        while let index = self.operands(in: words).first,
            let next = command.configuration.subcommands.first(where: {
                ([$0._commandName] + $0.configuration.aliases).contains(words[index].text)
            })
        {
            words.remove(at: index)
            path.append(next._commandName)
            command = next
        }
        // The tables of options know the command by its full name. A plain word after the verb is a misspelled command.
        if let implied = command.configuration.defaultSubcommand, implied._commandName == "cluster",
            words.first.map({ $0.text.hasPrefix("-") || $0.text.contains(".") }) ?? true,
            !words.contains(where: { ["-h", "--help"].contains($0.text) })
        {
            path.append("cluster")
            command = implied
        }
        let operands = self.operands(in: words)
        let row = Self.table.command(for: path + operands.map { words[$0].text })
        let title = row?.words.filter { $0 != "*" }.joined(separator: " ") ?? ""
        if let row, let other = try outcome(of: row.treatment, for: title) {
            for index in operands.prefix(row.words.count - path.count).reversed() { words.remove(at: index) }
            path = other
        }
        // A word that is no command is named as such, wherever it stands.
        if !command.configuration.subcommands.isEmpty, let index = self.operands(in: words).first {
            words.insert(words.remove(at: index), at: 0)
        } else {
            rest = dialect.defaults(of: path)
        }
        var left = words[...]
        while let word = left.popFirst() {
            let options = ((row?.options ?? []) + Self.common).filter { $0.names.contains(word.name) }
            rest += try translated(word, before: &left, by: options, in: dialect)
        }
        rest += typed[own.count...]
    }

    /// Whether the command changes nothing in a cluster.
    var onlyReads: Bool {
        let readers = [
            "get", "log", "diff", "status", "watch", "validate", "export kubeconfig", "toolbox dump",
            "toolbox console", "toolbox can-reach", "etcd status", "etcd backups", "etcd export",
        ]
        return readers.contains { path.joined(separator: " ").hasPrefix($0) } && !rest.contains("--copy")
    }

    /// The places of the words that are neither options nor their values.
    private func operands(in words: [Word]) -> [Int] {
        let options =
            Self.common + Self.table.commands.filter { $0.words.starts(with: path.prefix(1)) }.flatMap(\.options)
        return words.indices.filter { index in
            if words[index].text.hasPrefix("-") { return false }
            guard index > 0, words[index - 1].value == nil else { return true }
            return options.first { $0.names.contains(words[index - 1].name) }?.value == nil
        }
    }

    private mutating func translated(
        _ word: Word,
        before left: inout ArraySlice<Word>,
        by options: [CommandTable.Option],
        in dialect: Dialect
    ) throws -> [String] {
        guard let general = options.first(where: { ($0.value ?? "").isEmpty }), let name = general.names.last else {
            return [word.text]
        }
        let isFlag = general.value == nil
        var given = word.value
        if given == nil, !isFlag, left.first?.text.hasPrefix("--") == false { given = left.popFirst()?.text }
        let flag = isFlag ? Bool(spelledInGo: given ?? "true") : nil
        guard let value = flag?.description ?? given else { return [word.text] }
        // A script may pass a variable that is empty, which kops takes for no choice.
        if value.isEmpty, path == ["create", "cluster"], dialect == .kops || name == "--api-loadbalancer-type",
            !["--name", "--state", "--keyring"].contains(name)
        {
            return []
        }
        let special = options.first { !value.isEmpty && $0.value == (isFlag && flag == nil ? "*" : value) }
        if special == nil, isFlag, flag != true {
            guard flag == nil else { return [] }
            throw CommandFailure("\(name): \"\(value)\" is not a Boolean", remedy: "write true or false")
        }
        let treatment = (special ?? general).treatment
        // These take one value here, where kops adds up several.
        if dialect == .kops, ["--network-cidr", "--node-size", "--control-plane-size"].contains(name),
            let earlier = rest.dropLast().lastIndex(of: name)
        {
            return [name, "\(rest[earlier + 1]),\(value)"]
        }
        if treatment == .same {
            return isFlag
                ? [word.name] : value.hasPrefix("-") || word.value == "" ? ["\(name)=\(value)"] : [word.name, value]
        }
        return try outcome(of: treatment, for: flag == true ? name : "\(name)=\(value)")?.map {
            $0.replacing("$", with: value)
        } ?? []
    }

    /// Warns or refuses, or returns the words to use instead.
    private mutating func outcome(of treatment: CommandTable.Treatment, for subject: String) throws -> [String]? {
        switch treatment {
        case .same: break
        case .implied(let reason): warnings.append("\(subject) is not needed: \(reason)")
        case .rewritten(let words): return words
        case .ignored(let reason): warnings.append("\(subject) has no effect: \(reason)")
        case .refused(let remedy): throw CommandFailure("\(subject) is not supported", remedy: remedy)
        }
        return nil
    }
}

/// A word that may be an option with its value, as in `--output=yaml`, `-o=yaml` and `-oyaml`.
private struct Word {
    let text: String
    let name: String
    let value: String?

    init(_ text: String) {
        self.text = text
        name = String(text.hasPrefix("--") ? text.prefix { $0 != "=" } : text.prefix(2))
        value = name == text ? nil : String(text.dropFirst(name.count).trimmingPrefix("="))
    }
}
