// SPDX-License-Identifier: Apache-2.0
import AWSMachine
package import Clouds
package import ClusterAPI
import Core
import ObjectStores
import StateStore

/// Amazon Web Services, where autoscaling groups launch the machines.
package struct AWSProvider: CloudProvider {
    package init() {}

    package func cloud(in context: CloudContext) -> any Cloud {
        var cloud = AWSCloud {
            AWSClient(region: try await context.place(of: $0, by: self).region, context: context.requests)
        }
        (cloud.store, cloud.target, cloud.isPreview) = (context.store.url, context.target, context.isPreview)
        cloud.checksAccount = context.checksAccount && context.requests.environment["KOPSLITE_SKIP_AWS_CHECKS"] != "1"
        cloud.namedIDs = { JSONValue.array(try await context.declared($0)).texts }
        return cloud
    }

    package func nodeupReader(for cluster: Cluster) -> (program: [UInt8], arguments: [String])? {
        (PackageResources.fetch_nodeup_py, [cluster.awsRegion ?? ""])
    }
}
