// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import SystemPackage

@testable import NodeBuilders
@testable import NodeTasks

/// The settings that a task makes, one line each: modes of files, flags of static pods, and kubelet's configuration.
enum Settings {
    static func of(_ task: any NodeTask) throws -> [String] {
        if let task = task as? CertificateTask { return [line(task.key, task.attributes)] }
        guard let task = task as? FileTask else { return [] }
        guard case .bytes(let bytes) = task.content, let document = try? JSONValue(parsing: bytes) else {
            return [line(task.path, task.attributes)]
        }
        return try [line(task.path, task.attributes)] + of(document)
    }

    private static func of(_ document: JSONValue) throws -> [String] {
        switch document["kind"]?.string {
        case "Pod":
            let command = document["spec"]?["containers"]?.array?.first?["command"]?.array?.compactMap(\.string) ?? []
            return command.dropFirst().map { "\(command[0]) \($0)" }
        case "KubeletConfiguration":
            return try (document.object ?? [:]).map { name, value in
                "kubelet \(name)="
                    + String(decoding: try value.encoded(pretty: false).filter { $0 != 0x0A }, as: UTF8.self)
            }
        case "EncryptionConfiguration":
            let providers = document["resources"]?.array?.first?["providers"]?.array ?? []
            return ["encryption " + providers.compactMap { $0.object?.keys.first }.joined(separator: ",")]
        default: return []
        }
    }

    private static func line(_ path: FilePath, _ attributes: Attributes) -> String {
        "\(path) \(attributes.mode?.octal ?? "-") \(attributes.owner ?? "-"):\(attributes.group ?? "-")"
    }
}
