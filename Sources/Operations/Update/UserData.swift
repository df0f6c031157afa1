// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import NodeBuilders
import Platform

/// The user-data of an instance group's machines, from `cloud-init/user-data.sh`.
enum UserData {
    /// The script alone, or a MIME archive (RFC 2046) whose parts are in Base64, so that none can contain the boundary.
    static func combining(_ script: String, with others: [UserDataPart]) -> String {
        guard !others.isEmpty else { return script }
        let parts = ([.nodeup(script)] + others).map { part in
            """
            --kopslite-part
            Content-Type: \(part.type); charset=utf-8
            Content-Transfer-Encoding: base64
            Content-Disposition: attachment; filename="\(part.name)"

            \(Data(part.content.utf8).base64EncodedString(options: [.lineLength76Characters, .endLineWithLineFeed]))

            """
        }
        return
            "Content-Type: multipart/mixed; boundary=kopslite-part\nMIME-Version: 1.0\n\n\(parts.joined())--kopslite-part--\n"
    }

    /// The script, which is the same for all machines of the group.
    static func template(
        store: String,
        clusterName: String,
        instanceGroup: String,
        trust: [TrustedKey],
        minimumGeneration: Int? = nil,
        nodeup: Asset,
        platform: BootFile.PlatformName = .local
    ) throws -> String {
        let boot = BootFile(
            store: store,
            clusterName: clusterName,
            instanceGroup: instanceGroup,
            platform: platform,
            trust: trust,
            minimumGeneration: minimumGeneration
        )
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let values = [
            "BOOT_CONFIG": String(decoding: try encoder.encode(boot), as: UTF8.self),
            "NODEUP_SHA256": nodeup.sha256,
            "NODEUP_SOURCES": nodeup.sources.map(\.shellQuoted).joined(separator: " "),
            "NODEUP_UNIT": NodeupService.definition.trimmingCharacters(in: .newlines),
        ]
        // In one pass, so that no value is taken for a placeholder.
        return String(decoding: PackageResources.user_data_sh, as: UTF8.self).replacing(/\{\{(\w+)\}\}/) {
            values[String($0.1)] ?? ""
        }
    }
}
