// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// How a machine's nodeup compares with that of a generation.
enum NodeupAge {
    case current
    /// It will be upgraded in place.
    case older
    /// It is older, and only an operator can upgrade it.
    case packaged
    /// It changes only with its machine, which has not reported, or reports a release that cannot be upgraded in place.
    case fixed

    static let packageAdvice =
        "its nodeup is older; where a package owns it, run apt-get install --only-upgrade nodeup"
        + " && systemctl restart nodeup nodeup-monitor"

    init(of report: AgentStatus?, for config: NodeConfig?) {
        guard let report, let config, report.isSupported else {
            self = .fixed
            return
        }
        let wanted = config.narrowed(to: report.architecture).ownNodeup?.sha256
        let isOlder = wanted != nil && report.programDigest != nil && report.programDigest != wanted
        self = !isOlder ? .current : report.isPackaged == true ? .packaged : .older
    }
}
