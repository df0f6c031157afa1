// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import ClusterAPI
import ClusterState
import DigitalOceanProvider
import GCEProvider
import LocalProvider
import MetalProvider
import OpenStackProvider
import VSphereProvider

extension ProviderList {
    /// The clouds that the CLI supports.
    static let supported = ProviderList(
        embedded: LocalProvider(),
        others: [
            MetalProvider(), AWSProvider(), GCEProvider(), OpenStackProvider(), DigitalOceanProvider(),
            VSphereProvider(),
        ]
    )
}

extension KnownClouds {
    static let supported = ProviderList.supported.rules
}
