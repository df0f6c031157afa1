// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI

/// The tasks by which a released nodeup installs its successor, since it cannot be reached in any other way.
extension NodeConfig {
    private static let script = "/usr/local/lib/kopslite/upgrade-nodeup"
    private static let unit = "nodeup-successor.service"

    package var hasSuccessor: Bool { tasks?.contains { $0.field == OperatorTask.successorField } == true }

    /// The same configuration without those tasks and their download.
    package var withoutSuccessor: NodeConfig {
        var config = self
        config.assets["nodeup"] = nil
        config.arm64Assets?["nodeup"] = nil
        let others = (tasks ?? []).filter { $0.field != OperatorTask.successorField }
        config.tasks = others.isEmpty ? nil : others
        return config
    }

    /// The same configuration with them.
    ///
    /// A released nodeup takes a change of its tasks for new settings, which one machine tries first. The unit names the
    /// group, so that no machine vouches for another group, and protokube, so that control planes get that one by one.
    package var withSuccessor: NodeConfig {
        guard let nodeup else { return self }
        var config = withoutSuccessor
        config.assets["nodeup"] = nodeup[Architecture.amd64.rawValue]
        config.arm64Assets?["nodeup"] = nodeup[Architecture.arm64.rawValue]
        let protokubes = [assets, arm64Assets ?? [:]].compactMap { $0["protokube"]?.sha256 }
        let definition = """
            # \(([instanceGroup] + protokubes).joined(separator: " "))
            [Unit]
            Description=Install the successor of nodeup

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/sh \(Self.script) task \(nodeup.values.map(\.sha256).sorted().joined(separator: " "))

            """
        let file: JSONValue = [
            "file": ["path": .string(Self.script), "contents": .string(NodeupUpgradeScript.text), "mode": "0644"]
        ]
        let service: JSONValue = [
            "service": ["name": .string(Self.unit), "definition": .string(definition)],
            "after": [.string("file:\(Self.script)")],
        ]
        let field = OperatorTask.successorField
        config.tasks =
            (config.tasks ?? []) + [
                OperatorTask(name: "file:\(Self.script)", field: field, task: file, stage: .afterKubelet),
                OperatorTask(name: "service:\(Self.unit)", field: field, task: service, stage: .afterKubelet),
            ]
        return config
    }
}
