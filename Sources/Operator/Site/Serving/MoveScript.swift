// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI

/// The shell script that points a machine of any release at its cluster's new store.
struct MoveScript {
    let cluster: String
    let machine: String
    let url: String
    let credentials: [UInt8]?

    var text: String {
        // The sealed inputs begin with a copy of the boot configuration; if the two differed, a change that waits would go ahead.
        let address = url.replacing(#/[\\&|]/#) { "\\\($0.output)" }
        let edit = #"s|("store" ?: ?")[^"]*|\1\#(address)|"#
        let keys = credentials.map { bytes in
            "printf '\\n%s' \(String(decoding: bytes, as: UTF8.self).shellQuoted) >> \(BootConfig.credentialsPath)"
        }
        return """
            set -eu
            umask 077
            for name in \("\"\(cluster)\"".shellQuoted) \("\"\(machine)\"".shellQuoted); do
                grep -qsF "$name" \(BootConfig.path) || { echo "this machine's \(BootConfig.path) lacks $name" >&2; exit 1; }
            done
            \(keys ?? ":")
            mkdir -p /run/kopslite
            (
                flock --timeout 300 9 || { echo "nodeup is still running" >&2; exit 1; }
                for file in /var/lib/kopslite/inputs.json \(BootConfig.path); do
                    [ ! -e "$file" ] || sed -E -i \(edit.shellQuoted) "$file"
                done
                sync --file-system /etc/kopslite /var/lib/kopslite
            ) 9>> /run/kopslite/nodeup.lock
            for unit in protokube nodeup-discovery; do systemctl try-restart "$unit.service" 2> /dev/null || true; done
            systemctl restart --no-block nodeup.service

            """
    }
}
