// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import CommandTesting
@testable import KopsLite

struct IdleOptionTests {
    private func warnings(_ line: String, in dialect: Dialect = .kopslite) throws -> [String] {
        let typed = line.split(separator: " ").map(String.init)
        return IdleOptions(in: try Invocation(typed, in: dialect), typed: typed, dialect: dialect).warnings
    }

    @Test(arguments: [
        ("export kubecfg --validity 1h", "--validity has no effect without --admin or --username or --auth-plugin"),
        ("create cluster -y --dry-run", "--yes has no effect with --dry-run"),
        ("create cluster --target store", "--target=store has no effect without --yes"),
        ("create cluster --target=store --dry-run", "--target has no effect with --dry-run"),
        ("delete instance a --cloudonly --surge", "--surge has no effect with --cloudonly"),
        ("toolbox dump -oyaml --max-nodes 1", "--max-nodes has no effect with --output and without --dir or --out"),
        ("get instances --use-kubeconfig --api-server a", "--use-kubeconfig has no effect with --api-server"),
    ])
    func anIdleOptionIsNamedOnce(line: String, warning: String) throws {
        for dialect in [Dialect.kopslite, .kops] { #expect(try warnings(line, in: dialect) == [warning]) }
    }

    @Test(arguments: [
        "export kubecfg --admin=1h", "create cluster --target store -y", "create cluster -y --dry-run=false",
        "delete instance a --cloudonly", "toolbox dump -o yaml --max-nodes 1 --dir a",
        "toolbox exec a -- a --config --state",
    ])
    func othersAndDefaultsAreNot(line: String) throws {
        for dialect in [Dialect.kopslite, .kops] { #expect(try warnings(line, in: dialect) == []) }
    }

    @Test func theTableNamesOnlyOptionsThatItsCommandsHave() throws {
        let commands = try DeclaredCommand.all.get()
        for row in IdleOptions.table.commands {
            let matching = commands.filter { row.words == ["*"] || $0.path == row.words }
            let known = Set(matching.flatMap(\.parameters).flatMap(\.longNames))
            for option in row.options {
                guard case .ignored(let condition) = option.treatment else {
                    Issue.record("\(option.names) has no condition")
                    continue
                }
                let others = condition.split(separator: " ").filter { $0.hasPrefix("-") }
                let names = option.names + others.map { word in String(word.prefix { $0 != "=" }) }
                #expect(Set(names).subtracting(known) == [], "\(row.words)")
            }
        }
    }

    @Test(arguments: [
        ("--yes", "--yes has no effect with --dry-run"),
        ("--bastion-image a", "--bastion-image has no effect without --bastion"),
        ("--set-group apiserver:spec.image=a", "--set-group has no effect for the role apiserver, which no group has"),
    ])
    func theWarningReachesStandardError(options: String, warning: String) async {
        let result = await Bench().run("create cluster demo.example.com --dry-run -o json \(options)")
        #expect(result.code == 0 && result.notes.contains("warning: \(warning)\n"), "\(result.text)")
    }
}
