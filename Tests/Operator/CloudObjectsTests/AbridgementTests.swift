// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Convergence
import NodeTesting
import Testing

@Suite("plans for people") struct AbridgementTests {
    private func lines(_ field: String, _ old: String, _ new: String) -> [String] {
        PlanEntry(.modify, "thing", "a", changes: [Change(field, from: .text(old), to: .text(new))]).abridged.details
    }

    private func policy(_ actions: [String]) -> String {
        let list = actions.map { "\"\($0)\"" }.joined(separator: ",")
        return #"{"Statement":[{"Action":[\#(list)],"Effect":"Allow"}],"Version":"2012-10-17"}"#
    }

    @Test func aShortChangeStays() {
        #expect(lines("max-size", "2", "5") == ["~ max-size  2 -> 5"])
    }

    @Test func aNewObjectHasOneLineAndKeepsItsWarnings() {
        let changes = [Change("size", to: .text("20 GiB")), Change("tags", to: .text("a=b"))]
        let entry = PlanEntry(.create, "volume", "a", changes: changes, notes: ["warning: no quota"]).abridged
        #expect(entry.resource == "volume/a  (size 20 GiB)")
        #expect(entry.details == ["warning: no quota"])
    }

    @Test func aDeletionStaysAsItIs() {
        let entry = PlanEntry(.delete, "machine", "a", notes: ["afterwards, reset it"])
        #expect(entry.abridged == entry)
    }

    @Test(
        "of a long policy or list, exactly the member that comes or goes is shown",
        arguments: Seeded.seeds(20, sample: 3)
    )
    func onlyWhatDiffers(seed: UInt64) {
        var random = Seeded(seed)
        let all = (100..<Int.random(in: 120...400, using: &random)).map { "service:Action\($0)" }
        let member = all[Int.random(in: all.indices, using: &random)]
        let others = all.filter { $0 != member }
        let forms: [([String]) -> String] = [policy, { $0.joined(separator: " ") }, { $0.joined(separator: ", ") }]
        for form in forms {
            let added = lines("value", form(others), form(all))
            let removed = lines("value", form(all), form(others))
            #expect(added.map { String($0.prefix(7)) } == ["+ value"])
            #expect(removed.map { String($0.prefix(7)) } == ["- value"])
            for line in added + removed { #expect(line.contains(member) && line.count < 80) }
        }
    }

    @Test func aDifferenceAtTheEndOfALongWordIsShown() {
        let beginning = String(repeating: "x", count: 4000)
        let shown = lines("value", beginning + "old", beginning + "new")
        #expect(shown.count == 1)
        #expect(shown.allSatisfy { $0.contains("old -> ") && $0.hasSuffix("new") && $0.count < 120 })
    }

    @Test(arguments: [
        "a.io/launched-from=SSH-key=0944d67c disk=DISK machine-type=0edddd72",
        #"a-launched-from={"SSH key":"0944d67c","disk":"DISK","machine type":"0edddd72"}"#,
    ])
    func launchDigestsBecomeWords(tag: String) {
        let old = tag.replacing("DISK", with: "38a1183f") + ", team=a"
        let new = tag.replacing("DISK", with: "3e656dfa") + ", team=b"
        #expect(lines("tags", old, new) == ["~ what new machines are launched with: disk", "~ tags  team=a -> team=b"])
    }

    @Test func otherDigestsBecomeWordsToo() {
        let shown = lines("user-data", AttributeValue.file("a").description, AttributeValue.file("b").description)
        #expect(shown == ["~ user-data  (old text) -> (new text)"])
        #expect(lines("hash", String(repeating: "a", count: 64), String(repeating: "b", count: 64)) == ["~ hash"])
    }

    @Test func manyValuesAreCountedButNoneOfASpecAndNoRemovedObject() {
        let parts = (1...30).map { Change("field\($0)", from: .json("1"), to: .json("2")) } + [Change("-", "Secret a")]
        func shown(_ name: String) -> [String] {
            PlanEntry(.modify, "generation", changes: [Change("~", name, parts: parts)]).abridged.details
        }
        #expect(shown("spec/cluster.json").count == 32)
        #expect(Array(shown("addons/a.json").suffix(2)) == ["    - Secret a", "    ~ and 18 more values"])
    }
}
