// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import ClusterAPI

struct FlagNotationTests {
    @Test(arguments: [
        "flie", "-v", "from=1.29", "until=", "gate=A", "config", "file=no", "--a=b", "rule=colour", "keys=colour",
        "range=1", "range=1...x", "orEmpty", "shown=all", "for=all", "noop", "idle",
    ])
    func anUnknownWordIsRefused(word: String) {
        #expect(throws: Schema.Field.UnknownWord(word: word)) {
            try Schema.Field.parsed("a text --a \(word)", standard: "none")
        }
    }

    @Test func aRowNeedsAKind() {
        #expect(throws: Schema.Field.UnknownWord(word: "--a")) { try Schema.Field.parsed("a --a", standard: "none") }
    }

    @Test func oneRowDeclaresAField() throws {
        let row = "policy text --policy oneOf=a|b orEmpty until=30 shown remedy: use c = `a` # Chooses: a = b."
        let (name, field) = try Schema.Field.parsed(row, standard: "none")
        let setting = try #require(field.setting)
        #expect(name == "policy" && field.kind == .text && field.shown == .word)
        #expect(field.description == FieldDescription(sentence: "Chooses: a = b.", standard: "`a`"))
        #expect(setting.flag == "policy" && setting.minors == 0...30 && setting.remark == "use c")
        let rule = try #require(setting.rule)
        #expect(["", "a", "b", "c"].filter(rule.accepts) == ["", "a", "b"])
    }

    @Test func aTextIsWithheldUnlessItsRowShowsIt() throws {
        #expect(try Schema.Field.parsed("name text", standard: "none").field.shown == nil)
    }

    /// Elsewhere, nothing would read a flag or a rule.
    @Test func onlyComponentsHaveSettings() {
        let types = Schema.kops.rows.filter { _, rows in rows.contains { $0.field.setting != nil } }.keys
        #expect(Set(types) == Set(Component.allCases.map(\.section) + ["leaderElection"]))
    }

    @Test(arguments: Component.allCases) func machinesKnowTheFlagsThatNameFiles(component: Component) throws {
        let table = FlagTable.of(component)
        var fields: [String: String] = [:]
        for setting in table.settings where setting.namesFile {
            let flag = try #require(setting.flag)
            fields[flag] = setting.field ?? "extraArgs"
            #expect(
                component.files(in: [flag: (setting.beside + ["/a"]).joined(separator: "\n")]).map(\.path) == ["/a"]
            )
        }
        #expect(component.fileFlags == fields)
        #expect(component.section == table.section)
    }
}
