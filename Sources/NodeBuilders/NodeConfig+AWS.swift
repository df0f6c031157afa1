// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

extension NodeConfig {
    /// Whether the machines are in a VPC, which routes no pods' addresses, and where API servers come and go.
    package var isAWS: Bool { cloud == CloudCatalog.aws.name }
}
