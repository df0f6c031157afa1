// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core

/// The Kubernetes release that an operator asks for.
package struct UpgradeTarget: Sendable {
    let minor: Int
    /// `nil` for the release of that minor that the channel recommends.
    let release: KubernetesVersion?

    /// Parses the value of an option: a release such as `1.36.5`, or a minor such as `1.36`.
    package init(_ text: String, of option: String) throws {
        let release = KubernetesVersion(text)
        guard let version = release ?? KubernetesVersion(text + ".0"), release != nil || !version.isPrerelease else {
            throw CommandFailure("\(option): \"\(text)\" is not a release", remedy: "write it like 1.34 or 1.34.3")
        }
        let minors = KubernetesVersion.supportedMinors
        guard version.isSupported else {
            throw CommandFailure(
                "\(option): Kubernetes \(text) is not supported",
                remedy: "choose a release from 1.\(minors.lowerBound) to 1.\(minors.upperBound)"
            )
        }
        self.minor = version.minor
        self.release = release
    }
}
