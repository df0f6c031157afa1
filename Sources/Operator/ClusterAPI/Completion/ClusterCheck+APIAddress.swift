// SPDX-License-Identifier: Apache-2.0
import Core

extension Cluster {
    /// The annotation with the address that the API servers of a bare-metal cluster share.
    package static let apiAddressAnnotation = "kopslite.io/api-address"
}

extension ClusterCheck {
    /// Where the address has to be declared, none is chosen for the operator, because it could be that of a router.
    func apiAddressProblems() -> [SpecProblem] {
        let path = SpecPath("metadata", "annotations").key(Cluster.apiAddressAnnotation)
        let (isDeclared, remedy) = (
            rules.facts.apiAddress == .declared, "name an unused address in the machines' network (--api-address)"
        )
        guard let text = cluster.metadata.annotations[Cluster.apiAddressAnnotation] else { return [] }
        guard isDeclared else {
            let titles = clouds.all.filter { $0.facts.apiAddress == .declared }.map(\.title)
            return [
                SpecProblem.unsupported(path, "is only for \(titles.joined(separator: " and "))", remedy: "remove it")
            ]
        }
        guard let network = full.networkCIDR else { return [] }
        if let address = IPv4Address(text), network.base < address, address < network.last { return [] }
        return [SpecProblem(path, value: text, isNot: "a host address in \(network)", remedy: remedy)]
    }
}
