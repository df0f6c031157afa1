// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

extension ResolvedCluster {
    /// Whether an enrolled machine is the cluster's only control plane.
    package func isOnlyControlPlane(_ host: EnrolledHost) -> Bool {
        hosts.filter { $0.role == .controlPlane }.map(\.name) == [host.name]
    }

    /// What an operator does if an enrolled machine has another address than the listed one.
    package func advice(forNewAddressOf host: EnrolledHost) -> String {
        if host.role != .controlPlane {
            return "run kopslite enroll \(name) --machine \(host.name) --host ADDRESS"
        }
        if isOnlyControlPlane(host) { return "run kopslite init --address ADDRESS, as root on \(host.name)" }
        return advice.replacing(host.name, of: host.group)
    }
}
