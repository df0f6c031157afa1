// SPDX-License-Identifier: Apache-2.0
import Core
import SystemPackage
import Testing

@testable import NodeOS
@testable import NodeProtocols
@testable import Processes

/// Packages that cannot be removed alone or not installed at all; outputs are from apt 2.6, dnf 4.14 and rpm 4.18.
@Suite struct PackageRefusalTests {
    /// An apt that also removes dependants: `b` needs `a`, `c` needs `b`, `d` is independent.
    private func withApt(
        _ answer: @escaping @Sendable (Command) -> CommandResult? = { _ in nil },
        _ body: (AptSystem, ScriptedRunner, FilePath) async throws -> Void
    ) async throws {
        let status = ["a", "b", "c", "d"].map {
            "Package: \($0)\nStatus: install ok installed\nArchitecture: all\nVersion: 1\n\n"
        }
        try await withDpkg(status.joined()) { directory, _ in
            let runner = ScriptedRunner { command, _ in
                if let result = answer(command) { return result }
                guard command.arguments.contains("--simulate") else { return CommandResult() }
                let all = ["a": ["c", "b", "a"], "b": ["c", "b"]]
                let names = command.arguments.split(separator: "--").last.map(Array.init) ?? []
                let lines = Set(names.flatMap { all[$0] ?? [$0] }).map { "Remv \($0) [1]\n" }
                return CommandResult(output: "Building dependency tree...\n\(lines.joined())".bytes)
            }
            let apt = AptSystem(
                runner: runner,
                dpkg: directory,
                lists: directory.appending("lists"),
                owed: directory.appending("holds"),
                settings: directory
            )
            try await body(apt, runner, directory)
        }
    }

    private func removals(_ runner: ScriptedRunner) -> [String] {
        runner.lines.filter { $0.contains(" remove ") && !$0.contains("--simulate") }
            .map { String($0.split(separator: " -- ").last ?? "") }
    }

    @Test func aRemovalTakesNothingAlong() async throws {
        try await withApt { apt, runner, _ in
            let refused = await failure { try await apt.remove(["b", "d"]) }
            #expect(refused?.code == "package-needed" && refused?.kind == .permanent)
            #expect(refused?.message == "cannot remove b: still needed by c")
            #expect(removals(runner) == ["d"])
        }
    }

    @Test func whatIsDeclaredAbsentTogetherGoesTogether() async throws {
        try await withApt { apt, runner, _ in
            try await apt.remove(["a", "b", "c"])
            #expect(removals(runner) == ["a b c"])
            #expect(runner.ran.count == 2)
        }
    }

    /// Otherwise apt would upgrade what needs the package, or install a substitute for it.
    @Test func aRemovalChangesNothingElse() async throws {
        let said = "Inst d [1] (2 stable [all])\nRemv a [1]\nConf d (2 stable [all])\n"
        let answer: @Sendable (Command) -> CommandResult? = { _ in CommandResult(output: said.bytes) }
        try await withApt(answer) { apt, runner, _ in
            let refused = await failure { try await apt.remove(["a"]) }
            #expect(refused?.code == "package-needed")
            #expect(refused?.message == "cannot remove a: still needed by d")
            #expect(removals(runner) == [])
            #expect(runner.lines.first?.contains(" pkgProblemResolver::FixByInstall=false ") == true)
        }
    }

    /// `a` excludes the new package and is needed by others, which the new one satisfies or does not.
    @Test(arguments: [
        ("Remv a [1] [b ]\nInst new (1 stable [all])\n", true),
        ("Remv b [1]\nRemv a [1]\nInst new (1 stable [all])\n", false),
    ])
    func aPackageTakesThePlaceOfAnother(_ simulated: String, _ isPossible: Bool) async throws {
        let answer: @Sendable (Command) -> CommandResult? = { command in
            if command.program == "apt-cache" { return CommandResult(output: "Package: new\nVersion: 1\n".bytes) }
            return command.arguments.contains("--simulate") ? CommandResult(output: simulated.bytes) : nil
        }
        try await withApt(answer) { apt, runner, _ in
            try await apt.install([PackageRequest(name: "new")], replacing: ["a", "gone"])
            let line = runner.lines.last ?? ""
            #expect(line.hasSuffix(isPossible ? " -- new a-" : " -- new"))
            #expect(line.contains(" --no-remove ") == !isPossible)
        }
    }

    /// apt-get passes over `a` if only `a:i386` is installed.
    @Test func aPackageOfAForeignArchitectureIsRemovedByItsFullName() async throws {
        let status = [("dpkg", "amd64"), ("a", "i386")].map {
            "Package: \($0)\nStatus: install ok installed\nArchitecture: \($1)\nVersion: 1\n\n"
        }
        try await withDpkg(status.joined()) { directory, _ in
            let runner = ScriptedRunner()
            try await AptSystem(runner: runner, dpkg: directory, owed: directory.appending("holds")).remove(["a"])
            #expect(removals(runner) == ["a:i386"])
        }
    }

    @Test func whatKeepsAPackageKeepsAllBelowIt() {
        let needers: [String: Set<String>] = ["a": ["b"], "b": ["c"], "d": [], "e": ["d"]]
        let removal = PackageRemoval(of: ["a", "b", "d", "e"], neededBy: needers)
        #expect(removal.possible == ["d", "e"])
        #expect(removal.refused == ["a": ["c"], "b": ["c"]])
    }

    /// A dnf on a machine with `alpha` and `beta-tools`.
    private func withDnf(
        _ answer: @escaping @Sendable (Command) -> CommandResult,
        _ body: (DnfSystem, ScriptedRunner) async throws -> Void
    ) async throws {
        try await withTemporaryDirectory { directory in
            let database = directory.appending("rpm")
            try await LiveNode().makeDirectory(database, attributes: FileAttributes())
            try await LiveNode().write([], to: database.appending("rpmdb.sqlite"), attributes: FileAttributes())
            let runner = ScriptedRunner { command, _ in
                guard command.arguments.first == "-qa" else { return answer(command) }
                return CommandResult(output: "alpha\t1.0-1\tnoarch\t5\nbeta-tools\t1.0-1\tnoarch\t5\n".bytes)
            }
            let dnf = DnfSystem(
                runner: runner,
                database: database,
                locks: directory.appending("none"),
                processFiles: []
            )
            try await body(dnf, runner)
        }
    }

    @Test func dnfErasesOnlyWhatIsToBeReplaced() async throws {
        let conflict = CommandResult(
            code: 1,
            errors: "Error: \n Problem: problem with installed package alpha-1.0-1.noarch\n".bytes
        )
        let answer: @Sendable (Command) -> CommandResult = { command in
            command.program == "dnf" && !command.arguments.contains("--allowerasing") ? conflict : CommandResult()
        }
        try await withDnf(answer) { dnf, runner in
            let wanted = [PackageRequest(name: "new")]
            #expect(await code { try await dnf.install(wanted, replacing: ["gone"]) } == "package-conflict")
            try await dnf.install(wanted, replacing: ["alpha", "gone"])
            let line = runner.lines.last { $0.hasPrefix("dnf") }
            let words = " install --allowerasing --setopt=protected_packages=beta-tools -- new"
            #expect(line?.hasSuffix(words) == true)
        }
    }

    @Test func rpmNamesWhatNeedsAPackage() async throws {
        let answer: @Sendable (Command) -> CommandResult = { command in
            guard command.arguments.contains("--test"), !command.arguments.contains("beta-tools") else {
                return CommandResult()
            }
            let said = """
                error: Failed dependencies:
                \talpha >= 1.0 is needed by (installed) beta-tools-1.0-1.noarch

                """
            return CommandResult(code: 1, errors: said.bytes)
        }
        try await withDnf(answer) { dnf, runner in
            let refused = await failure { try await dnf.remove(["alpha"]) }
            #expect(refused?.message == "cannot remove alpha: still needed by beta-tools")
            #expect(!runner.lines.contains { $0.hasPrefix("dnf") })
            try await dnf.remove(["alpha", "beta-tools"])
            #expect(runner.lines.last?.hasSuffix(" remove -- alpha beta-tools") == true)
        }
    }

    @Test func whoProvidesAVirtualPackageIsNamed() async throws {
        let said = """
            Package: mail-transport-agent
            Versions: \n
            Reverse Depends: 
              mutt,mail-transport-agent
            Provides: 
            Reverse Provides: 
            postfix 3.7.11-0+deb12u1 (= )
            exim4-daemon-light 4.96-15 (= )
            postfix 3.7.10 (= )

            """
        let answer: @Sendable (Command) -> CommandResult? = { command in
            command.arguments.first == "showpkg" ? CommandResult(output: said.bytes) : CommandResult()
        }
        try await withApt(answer) { apt, runner, _ in
            let refused = await failure { try await apt.install([PackageRequest(name: "mail-transport-agent")]) }
            #expect(refused?.code == "package-virtual" && refused?.kind == .permanent)
            #expect(refused?.message.hasSuffix("provided by exim4-daemon-light, postfix") == true)
            // Nothing is fetched for a known name.
            #expect(runner.ran.map { $0.arguments[0] } == ["show", "showpkg"])
        }
    }

    private static let pins =
        "Package: other\nPin: release *\nPin-Priority: -1\n\n# mine\nExplanation: not here\r\n"
        + "Package: postfix nginx*\r\nPin: release *\r\nPin-Priority: -10\r\n"

    /// apt would install another provider of the name and report success.
    @Test func aPinnedPackageIsNotReplacedByAnother() async throws {
        let answer: @Sendable (Command) -> CommandResult? = { command in
            command.arguments.first == "policy"
                ? CommandResult(output: "postfix:\n  Installed: (none)\n  Candidate: (none)\n".bytes)
                : command.arguments.first == "show"
                    ? CommandResult(output: "Package: postfix\nVersion: 1\n".bytes) : CommandResult()
        }
        try await withApt(answer) { apt, runner, settings in
            try await LiveNode().write(
                Self.pins.bytes,
                to: settings.appending("preferences"),
                attributes: FileAttributes()
            )
            let refused = await failure { try await apt.install([PackageRequest(name: "postfix")]) }
            #expect(refused?.code == "package-pinned" && refused?.kind == .permanent)
            #expect(runner.ran.map { $0.arguments[0] } == ["show", "policy"])
        }
    }

    @Test(arguments: [
        ("", "E: Package 'nginx' has no installation candidate\n", "nginx"),
        (
            """
            The following packages have unmet dependencies:
             web : Depends: nginx-common (>= 1) but it is not installable
            """, "E: Unable to correct problems, you have held broken packages.\n", "nginx-common"
        ),
    ])
    func thePinThatKeepsAPackageAwayIsNamed(_ output: String, _ errors: String, _ name: String) async throws {
        let answer: @Sendable (Command) -> CommandResult? = { command in
            command.program == "apt-cache"
                ? CommandResult(output: "Package: web\nVersion: 1\n".bytes)
                : CommandResult(code: 100, output: output.bytes, errors: errors.bytes)
        }
        try await withApt(answer) { apt, _, directory in
            let node = LiveNode()
            let file = directory.appending("preferences.d").appending("no-nginx")
            try await node.makeDirectory(file.removingLastComponent(), attributes: FileAttributes())
            try await node.write(Self.pins.bytes, to: file, attributes: FileAttributes())
            let refused = await failure { try await apt.install([PackageRequest(name: "web")]) }
            #expect(refused?.code == "package-pinned" && refused?.kind == .permanent)
            let record = "Package: postfix nginx*, Pin: release *, Pin-Priority: -10"
            #expect(refused?.message == "cannot install \(name): \(file) blocks it (\(record))")
            // Without such a record, no repository has the package.
            try await node.remove(file)
            let other = await failure { try await apt.install([PackageRequest(name: "web")]) }
            #expect(other?.kind == .permanent && other?.message.contains("nginx") == true)
        }
    }

    @Test func aConflictSaysWithWhat() async throws {
        let said = "The following packages will be REMOVED:\n  exim4 exim4-base\n0 upgraded\n"
        let answer: @Sendable (Command) -> CommandResult? = { command in
            command.program == "apt-cache"
                ? CommandResult(output: "Package: web\nVersion: 1\n".bytes)
                : CommandResult(
                    code: 100,
                    output: said.bytes,
                    errors: "E: Packages need to be removed but remove is disabled.\n".bytes
                )
        }
        try await withApt(answer) { apt, _, _ in
            let refused = await failure { try await apt.install([PackageRequest(name: "web")]) }
            #expect(refused?.code == "package-conflict" && refused?.message.hasSuffix("(exim4 exim4-base)") == true)
        }
    }

    @Test func anExcludedPackageIsToldFromAnUnknownOne() {
        let said = "All matches were filtered out by exclude filtering for argument: nginx\nError: …\n"
        let failure = Dnf.excluded(in: said)
        #expect(failure?.code == "package-pinned" && failure?.message.contains("nginx") == true)
        #expect(failure?.hint?.contains("exclude=") == true)
        #expect(Dnf.excluded(in: "No match for argument: nginx\n") == nil)
    }
}
