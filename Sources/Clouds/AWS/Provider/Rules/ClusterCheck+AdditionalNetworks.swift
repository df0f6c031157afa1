// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension ClusterCheck {
    func additionalNetworkProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        var taken: [IPv4CIDR] = [full.networkCIDR, full.nonMasqueradeCIDR].compactMap { $0 }
        for (number, text) in full.cloudSettings.texts("additionalNetworkCIDRs").enumerated() {
            guard let network = IPv4CIDR(text) else { continue }
            let path = SpecPath("spec", "additionalNetworkCIDRs").index(number)
            if !(16...28).contains(network.prefix) {
                let remedy = "use a prefix length from 16 to 28"
                problems.append(SpecProblem(path, "\(network) cannot be a network of a VPC", remedy: remedy))
            } else if let other = taken.first(where: { $0.overlaps(network) }) {
                let remedy = "use one outside of networkCIDR, nonMasqueradeCIDR and the others"
                problems.append(SpecProblem(path, "\(network) overlaps \(other)", remedy: remedy))
            }
            taken.append(network)
        }
        return problems
    }
}
