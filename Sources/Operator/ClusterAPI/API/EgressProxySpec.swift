// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// The HTTP proxy through which machines reach everything outside of the cluster.
package struct EgressProxySpec: Sendable, Equatable {
    /// Where a proxy listens.
    package struct Server: Sendable, Equatable {
        package var host: String?
        /// Its TCP port; `nil` means 80.
        package var port: Int?

        package init() {}
    }

    package var httpProxy: Server?
    /// Domains, addresses and networks that are reached directly besides the cluster's own, separated by commas.
    package var excludes: String?

    package init() {}

    /// The excludes in the spelling that all programs understand.
    var excludedHosts: [String] {
        let entries: [Substring] = (excludes ?? "").lowercased().split { $0 == "," || $0.isWhitespace }
        return entries.map { String($0.dropFirst($0.hasPrefix("*.") ? 1 : 0)) }
    }
}

extension EgressProxySpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("excludes", &excludes)
        fields.field("httpProxy", &httpProxy)
    }
}

extension EgressProxySpec.Server: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("host", &host)
        fields.field("port", &port)
    }
}
