// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import ClusterAPI

struct FlagNotationTests {
    @Test(arguments: ["flie", "-v", "from=1.29", "until=", "gate=A", "kind=number", "config", "file=no", "--a=b"])
    func anUnknownWordIsRefused(word: String) {
        #expect(throws: ComponentSetting.UnknownWord(word: word)) {
            try ComponentSetting("- --a \(word)", in: "kubelet")
        }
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
