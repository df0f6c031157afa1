// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState

/// The shell script that tells a machine of any release of its cluster's new store, or of its own new address.
struct MoveScript {
    let cluster: String
    let machine: String
    /// Commands that run once the machine has proved to be the right one.
    private var preparations: [String] = []
    /// Expressions of sed for the boot configuration.
    private var edits: [String] = []

    init(cluster: String, machine: String) { (self.cluster, self.machine) = (cluster, machine) }

    /// The script then has the credentials.
    mutating func follow(store url: String, credentials: [UInt8]?) {
        set("store", to: url)
        guard let credentials else { return }
        let text = String(decoding: credentials, as: UTF8.self)
        preparations.append("printf '\\n%s' \(text.shellQuoted) >> \(BootConfig.credentialsPath)")
    }

    /// The machine keeps its token, so the script has no secret; one that shares the store's directory goes on doing so.
    mutating func follow(server: ServerRecord) {
        set("store", to: server.url, ifStartingWith: "https:")
        let file = BootConfig.credentialsPath
        let section = ("\n" + server.credentials(with: "%s")).replacing("\n", with: #"\n"#)
        let token = #"$(sed -n 's/^token *= *//p' \#(file) | tail -n 1)"#
        preparations.append("[ ! -e \(file) ] || printf \(section.shellQuoted) \"\(token)\" >> \(file)")
    }

    /// What waits for the former address, or listens on it, is stopped; nodeup starts it again.
    mutating func take(address: String, as role: InstanceRole) {
        set("address", to: address)
        let units = role == .controlPlane ? "nodeup.service protokube.service 'etcd-*.service'" : "nodeup.service"
        preparations.append(#"grep -qF '"\#(address)"' \#(BootConfig.path) || systemctl stop \#(units)"#)
    }

    var text: String { commands.joined(separator: "\n") + "\n" }

    /// The same for pasting into root's shell.
    var line: String { "(" + commands.joined(separator: "; ") + ")" }

    private mutating func set(_ member: String, to value: String, ifStartingWith start: String = "") {
        let replacement = value.replacing(#/[\\&|]/#) { "\\\($0.output)" }
        edits.append(#"s|("\#(member)" ?: ?")\#(start)[^"]*|\1\#(replacement)|"#)
    }

    private var commands: [String] {
        let boot = BootConfig.path
        let names = [cluster, machine].map { "\"\($0)\"".shellQuoted }.joined(separator: " ")
        let expressions = edits.map { "-e \($0.shellQuoted)" }.joined(separator: " ")
        let check = #"grep -qsF "$name" \#(boot) || { echo "this machine's \#(boot) lacks $name" >&2; exit 1; }"#
        let locked = [
            #"flock --timeout 300 9 || { echo "nodeup is still running" >&2; exit 1; }"#,
            // The sealed inputs begin with a copy of the boot configuration; if the two differed, a change that waits would go ahead.
            #"for file in /var/lib/kopslite/inputs.json \#(boot); do [ ! -e "$file" ] || sed -E -i \#(expressions) "$file"; done"#,
            "sync --file-system /etc/kopslite /var/lib/kopslite",
        ]
        return ["set -eu", "umask 077", "for name in \(names); do \(check); done"] + preparations + [
            "mkdir -p /run/kopslite",
            "(\(locked.joined(separator: "; "))) 9>> /run/kopslite/nodeup.lock",
            #"for unit in protokube nodeup-discovery nodeup-monitor; do systemctl try-restart "$unit.service" 2> /dev/null || true; done"#,
            "systemctl restart --no-block nodeup.service",
        ]
    }
}
