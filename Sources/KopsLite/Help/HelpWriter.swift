// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core

/// Completes the parser's help with examples, the options that the parser never sees, and the defaults of the dialect.
struct HelpWriter {
    let dialect: Dialect
    /// The name or path by which the program was called.
    let program: String

    /// What options of ``CommandTable`` do; of any other that stands for further options, the help names those.
    private static let rows = [
        "--api-public-name": "The DNS name of the API; defaults to api. before the cluster's name.",
        "--api-ssl-certificate": "On AWS: the ARN of a certificate with which the API's load balancer ends TLS.",
        "--bastion-image": "On AWS: the bastion's image.",
        "--control-plane-volume-type": "In a public cloud: the type of the control plane's own disks.",
        "--node-volume-type": "In a public cloud: the type of the workers' own disks.",
    ]

    /// The help to print; any other text of the parser, such as a script for completions, stays as it is.
    func completed(_ help: String) -> String {
        guard let names = HelpExamples.subject(of: help) else { return help }
        let command = Array(names.dropFirst())
        var page = HelpPage(help)
        var added = Self.translatedOptions(of: command)
        if command == ["create", "cluster"] {
            page.introduction.removeAll { $0.hasPrefix("On ") && $0.contains("\n  --") }
            added += Self.providerOptions
        }
        let listed = Set(page.options.flatMap(\.names))
        let end = page.options.firstIndex { $0.names == ["--version"] } ?? page.options.endIndex
        page.options.insert(contentsOf: added.filter { listed.isDisjoint(with: $0.names) }, at: end)
        if dialect == .kops { KopsHelp.stateDefaults(of: command, in: &page) }
        let text = Root.examples.prepended(to: page.text(separating: Self.places(in: page)))
        return program.split(separator: "/").last == "kops" ? Self.namingKops(in: text) : text
    }

    private static func translatedOptions(of command: [String]) -> [HelpPage.Option] {
        let options = CommandTable.kops.commands.first { $0.words == command }?.options ?? []
        return options.compactMap { option -> HelpPage.Option? in
            guard !option.isOld, (option.value ?? "").isEmpty, let name = option.names.last,
                case .rewritten(let words) = option.treatment
            else { return nil }
            let meaning = words.joined(separator: " ").replacing("$", with: "<value>")
            return HelpPage.Option(
                label: option.names.joined(separator: ", ") + (option.value == nil ? "" : " <value>"),
                text: rows[name] ?? "Short for \(meaning)."
            )
        }
    }

    private static var providerOptions: [HelpPage.Option] {
        var options: [HelpPage.Option] = []
        for cloud in ProviderList.supported.others {
            for option in cloud.options {
                let source = option.variable.map { "; defaults to $\($0)" } ?? ""
                let label = "--\(option.name)\(option.isFlag ? "" : " <value>")"
                options.append(HelpPage.Option(label: label, text: "On \(cloud.title): sets \(option.field)\(source)."))
            }
        }
        return options
    }

    /// The clouds that options are for, as their texts begin: kinds of cloud come before single ones.
    private static func places(in page: HelpPage) -> [String] {
        let words: [String] = ["cloud"] + ProviderList.supported.others.map { $0.title }
        let places: [String] = page.options.compactMap { option -> String? in
            guard let match = option.text.prefixMatch(of: #/((?:In|On) [^:;.]+): /#) else { return nil }
            let place = String(match.output.1)
            return words.contains { place.contains($0) } ? place : nil
        }
        return Set(places).sorted { $0.lowercased() < $1.lowercased() }
    }

    /// The text with the other name in each command line.
    private static func namingKops(in text: String) -> String {
        let commands: [String] = Root.configuration.subcommands.map { $0._commandName } + ["help", "<", "["]
        return commands.reduce(text) { $0.replacing("kopslite \($1)", with: "kops \($1)") }
    }
}
