// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import TestSupport
import Testing

@testable import CommandTesting
@testable import KopsLite

@Suite("help") struct HelpTests {
    private func paths(below command: any ParsableCommand.Type) -> [[String]] {
        var found: [[String]] = [[]]
        for child in command.configuration.subcommands where child.configuration.shouldDisplay {
            found += paths(below: child).map { [child._commandName] + $0 }
        }
        return found
    }

    /// The help as the parser makes it.
    private func plainHelp(_ command: [String]) throws -> String {
        var parser: any ParsableCommand.Type = Root.self
        for name in command {
            parser = try #require(parser.configuration.subcommands.first { $0._commandName == name })
        }
        return Root.helpMessage(for: parser, columns: 80)
    }

    private func words(_ text: String) -> [String] { text.split(whereSeparator: \.isWhitespace).map { String($0) } }

    @Test func everyCommandHasAnExample() {
        let lacking = paths(below: Root.self).filter { Root.examples.examples(of: $0).isEmpty }
        #expect(lacking.isEmpty, "\(lacking)")
    }

    @Test(.tier(.integration)) func everyExampleParses() {
        for line in Root.examples.lines {
            #expect(throws: Never.self, "\(line)") {
                _ = try Root.parseAsRoot(Invocation(HelpExamples.words(of: line), in: .kopslite).arguments)
            }
        }
    }

    @Test func eachWayToAskBeginsWithTheExample() async throws {
        for line in ["log --help", "log -h", "help log"] {
            let help = try await Bench().succeed(line)
            #expect(help.hasPrefix("EXAMPLE:\n  kopslite log demo.example.com\n\nOVERVIEW: "), "\(help)")
        }
    }

    @Test func helpThatNobodyHasAskedForIsAFailure() async {
        for line in ["", "toolbox store", "export --"] {
            let result = await Bench().run(line)
            #expect(result.code == 1 && result.output.isEmpty, "\(line): \(result.text)")
            #expect(result.notes.contains("SUBCOMMANDS:") && result.notes.contains("\nerror: nothing was done"))
        }
    }

    @Test(arguments: ["", "a.b", "--name a.b -ojson", "--deep --deep-timeout 5m a.b", "--wait=1m --count 2"])
    func validateNeedsNoNoun(rest: String) throws {
        let full = try Invocation(words("validate cluster \(rest)"), in: .kopslite)
        let short = try Invocation(words("validate \(rest)"), in: .kopslite)
        #expect(short.path == full.path && short.arguments == full.arguments)
    }

    @Test(
        arguments: ["update", "upgrade", "reconcile", "rolling-update", "watch"],
        ["", "a.b", "a.b --state s3://a", "--name a.b", "--state=s3://a a.b"]
    )
    func theOtherVerbsNeedNoNoun(verb: String, rest: String) throws {
        let full = try Invocation(words("\(verb) cluster \(rest)"), in: .kopslite)
        let short = try Invocation(words("\(verb) \(rest)"), in: .kopslite)
        #expect(short.path == full.path && short.arguments == full.arguments)
    }

    @Test(arguments: ["update", "upgrade", "reconcile", "rolling-update", "watch", "status"])
    func aBareVerbDoesItsJobOrFails(verb: String) async {
        await Bench().run(verb).expectRefusal("no cluster given")
    }

    @Test func aVerbWithoutItsNounHasItsEffect() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.succeed("set cluster demo.example.com spec.kubelet.maxPods=50", "update demo.example.com --yes")
        #expect(try await bench.succeed("log demo.example.com").contains("kubelet.maxPods"))
    }

    @Test func theCommandsAreGroupedByTask() throws {
        #expect(Root.configuration.ungroupedSubcommands.isEmpty)
        let help = HelpWriter(dialect: .kops, program: "kops").completed(try plainHelp([]))
        let marks = ["SET-UP SUBCOMMANDS:", "\n  enroll ", "INSPECTION SUBCOMMANDS:", "\n  status ", "See 'kops help"]
        let places = try marks.map { try #require(help.firstRange(of: $0), "\($0)").lowerBound }
        #expect(places == places.sorted())
    }

    @Test func validateStillHasItsHelpAndCorrectsItsNoun() async throws {
        #expect(try await Bench().succeed("validate --help").contains("SUBCOMMANDS:"))
        #expect(await Bench().run("validate clustr").notes.contains("did you mean cluster?"))
    }

    @Test(arguments: ["1.2.3", "{\n  \"abstract\": \"USAGE: kopslite log\"\n}", "#!/bin/bash\n\nkopslite log"])
    func otherTextsOfTheParserStay(text: String) {
        #expect(HelpWriter(dialect: .kops, program: "kops").completed(text) == text)
    }

    @Test(arguments: ["", "create cluster", "delete instance"])
    func aPageIsReadAndWrittenWithoutLoss(command: String) throws {
        let help = try plainHelp(words(command))
        let page = HelpPage(help)
        #expect(page.options.allSatisfy { !$0.names.isEmpty })
        #expect(words(page.text(separating: [])) == words(help))
    }

    @Test func commonOptionsComeFirstAndTranslatedOnesAreListed() throws {
        let help = HelpWriter(dialect: .kopslite, program: "kopslite").completed(try plainHelp(["create", "cluster"]))
        let marks = [
            "EXAMPLES:", "\nOPTIONS:", "  --node-count", "  --api-public-name", "\nOPTIONS IN A PUBLIC CLOUD:",
            "  --node-volume-type", "\nOPTIONS ON AWS:", "  --api-ssl-certificate", "  --bastion-image",
            "\nOPTIONS ON GCE:", "  --gce-service-account", "\nOPTIONS ON OPENSTACK:", "  --os-network",
        ]
        let places = try marks.map { try #require(help.firstRange(of: $0), "\($0)").lowerBound }
        #expect(places == places.sorted())
    }

    @Test func asKopsItHasThatNameAndThoseDefaults() throws {
        let writer = HelpWriter(dialect: .kops, program: "/usr/bin/kops")
        let creation = words(writer.completed(try plainHelp(["create", "cluster"]))).joined(separator: " ")
        #expect(creation.hasPrefix("EXAMPLES: kops create cluster ") && creation.contains("USAGE: kops create cluster"))
        #expect(creation.contains("cilium (the default)") && creation.contains("defaults to one in each zone"))
        #expect(!creation.contains("kubenet (the default)") && !creation.contains("defaults to 2."))
        let deletion = words(writer.completed(try plainHelp(["delete", "instance"]))).joined(separator: " ")
        #expect(deletion.contains("to leave. (default: 15m)") && deletion.contains("(default: --surge)"))
    }

    @Test(.tier(.integration)) func everyTextForKopsIsOfAnOptionThatExists() throws {
        for key in KopsHelp.options.keys {
            let parts = words(key)
            let names = HelpPage(try plainHelp(Array(parts.dropLast()))).options.flatMap(\.names)
            #expect(names.contains(parts[parts.count - 1]), "\(key)")
        }
    }
}
