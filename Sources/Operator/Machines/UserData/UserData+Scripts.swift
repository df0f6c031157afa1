// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
import Core
import Foundation
import NodeBuilders
import Platform

/// The scripts in user-data, from `cloud-init`.
extension UserData {
    /// The script, which is the same for all machines of the group.
    static func script(
        store: String,
        clusterName: String,
        instanceGroup: String,
        trust: [TrustedKey],
        minimumGeneration: Int? = nil,
        nodeup: AssetLock.Entry,
        platform: String,
        keepsTrying: Bool = false,
        hasWarmPool: Bool = false,
        proxy: EgressProxy? = nil,
        trustBundle: String? = nil
    ) throws -> String {
        var boot = BootFile(
            store: store,
            clusterName: clusterName,
            instanceGroup: instanceGroup,
            platform: platform,
            trust: trust,
            minimumGeneration: minimumGeneration
        )
        if hasWarmPool { boot.hasWarmPool = true }
        boot.egressProxy = proxy
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let values = [
            "BOOT_CONFIG": String(decoding: try encoder.encode(boot), as: UTF8.self),
            "INSTALL_NODEUP": installing([nodeup]),
            "NODEUP_UNIT": NodeupService.definition.trimmingCharacters(in: .newlines),
        ]
        var script = exporting(proxy, trusting: trustBundle, in: filling(PackageResources.user_data_sh, with: values))
        if keepsTrying { script.replace("\nset -eu\n", with: "\nset -eu\nretry_after=30\n", maxReplacements: 1) }
        return hasWarmPool ? resumable(script) : script
    }

    /// The lines of a script that leave the path of a working nodeup in `$nodeup`, given one for each architecture.
    package static func installing(_ nodeups: [AssetLock.Entry]) -> String {
        if nodeups.map(\.architecture) == [.amd64] { return installation(of: nodeups[0]) }
        // The template's first line refuses every machine but amd64.
        let cases = nodeups.map { "\($0.architecture.kernelName))\(installation(of: $0).drop { $0 != "\n" })\n;;\n" }
        let names = nodeups.map(\.architecture.rawValue).joined(separator: " and ")
        return """
            machine=$(uname -m)
            [ "$(getconf LONG_BIT)" != 32 ] || machine="a 32-bit system on $machine"
            case $machine in
            \(cases.joined())*) echo "kopslite: this machine is $machine, and its group's programs are for \(names)" >&2; exit 1 ;;
            esac
            """
    }

    private static func installation(of nodeup: AssetLock.Entry) -> String {
        let sources = nodeup.sources.map(\.shellQuoted).joined(separator: " ")
        let values = ["NODEUP_SHA256": nodeup.sha256, "NODEUP_SOURCES": sources]
        return filling(PackageResources.install_nodeup_sh, with: values).trimmingCharacters(in: .newlines)
    }

    /// Replaces each `{{NAME}}`; in one pass, so that no value is taken for a placeholder.
    package static func filling(_ template: [UInt8], with values: [String: String]) -> String {
        String(decoding: template, as: UTF8.self).replacing(/\{\{(\w+)\}\}/) { values[String($0.1)] ?? "" }
    }
}

extension UserData {
    /// The script, run again at each boot until it has once reached its end.
    ///
    /// AWS may stop an instance for a warm pool in the middle of its user-data, which cloud-init does not repeat.
    static func resumable(_ script: String) -> String {
        let start = "\nset -eu\n"
        let path = "/var/lib/cloud/scripts/per-boot/nodeup.sh"
        let keeping = "[ -e \(path) ] || install -D -m 0700 \"$0\" \(path)\n"
        return script.replacing(start, with: start + keeping, maxReplacements: 1) + "rm -f \(path)\n"
    }
}
