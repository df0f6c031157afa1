// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension NodeConfig {
    /// The issuers of the machine's API server; empty if it has only the internal one.
    var tokenIssuers: [String] {
        let lines: String = flags[Component.apiServer.rawValue]?["service-account-issuer"] ?? ""
        return lines.split(separator: "\n").map { String($0) }
    }
}
