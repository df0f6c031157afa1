// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core

extension NodeConfig {
    /// A short digest of kubelet's program and declared flags, either of which can keep it from starting.
    package var kubeletSettings: String {
        let flags = (flags["kubelet"] ?? [:]).map { "\($0)=\($1)" }.sorted()
        return String((flags + [assets["kubelet"]?.sha256 ?? ""]).joined(separator: "\0").utf8.sha256.prefix(16))
    }
}

/// The annotation with which a node tells others that it tries new kubelet settings, and whether they work.
package enum CanaryAnnotation {
    package static let name = "kopslite.io/kubelet-settings"
    /// Names the settings that a node must not apply before its turn in a rolling update.
    package static let hold = "kopslite.io/kubelet-settings-held"
    /// The failure code of a machine that waits for such a node, or for its turn.
    package static let code = "waits-for-canary"
    /// The failure code of a machine whose kubelet does not work with them.
    package static let failureCode = "kubelet-unhealthy"
}
