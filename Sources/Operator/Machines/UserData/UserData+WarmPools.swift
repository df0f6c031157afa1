// SPDX-License-Identifier: Apache-2.0
import Clouds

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
