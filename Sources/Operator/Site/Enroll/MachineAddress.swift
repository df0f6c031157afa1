// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core

extension ResolvedCluster {
    /// Throws unless a machine can have an address, whether or not another one has it.
    func requireMachineAddress(_ text: String, for machine: String) throws {
        let network = networkCIDR
        let address = IPv4Address(text)
        guard let address, network.contains(address),
            network.lastUsable == nil || ![network.base, network.last].contains(address),
            text != self.network.apiAddress
        else {
            var remedy = "use the machine's own IPv4 address in \(network), other than the API address"
            if address.map(network.contains) == false, let only = hosts.first(where: { isOnlyControlPlane($0) }) {
                remedy += "; if the whole site has a new network, first \(advice(forNewAddressOf: only))"
            }
            throw CommandFailure("\"\(text)\" cannot be the address of a machine of \(name)", remedy: remedy)
        }
        try refuseBalancerAddresses(of: [machine: text])
    }
}
