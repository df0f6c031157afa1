// SPDX-License-Identifier: Apache-2.0
import AWSMachine
package import Clouds
package import ClusterAPI
import Core
package import ObjectStores
package import StateStore

/// Amazon Web Services, where autoscaling groups launch the machines.
package struct AWSProvider: CloudProvider {
    package init() {}

    package func cloud(in context: CloudContext) -> any Cloud {
        var cloud = AWSCloud {
            AWSClient(region: try await context.place(of: $0, by: self).region, context: context.requests)
        }
        (cloud.store, cloud.target, cloud.isPreview) = (context.store.url, context.target, context.isPreview)
        cloud.takeover = context.takeover
        cloud.checksAccount = context.checksAccount && context.requests.environment["KOPSLITE_SKIP_AWS_CHECKS"] != "1"
        cloud.namedIDs = { JSONValue.array(try await context.declared($0)).texts }
        return cloud
    }

    package func nodeupReader(for cluster: Cluster) -> (program: [UInt8], arguments: [String])? {
        (PackageResources.fetch_nodeup_py, [cluster.awsRegion ?? ""])
    }

    package func keyringVault(
        of cluster: String,
        beside store: any StateStore,
        _ requests: StoreContext
    ) -> (any CloudVault)? {
        AWSKeyringVault(of: cluster, beside: store, requests)
    }

    /// Denying such a role could lock out an operator who has it too.
    package func keyringExposure(in spec: ClusterSpec, _ groups: [InstanceGroup]) -> String? {
        groups.first { $0.spec.instanceProfile != nil }.map {
            "the policy of the keyring's secret does not deny the role of spec.iam.profile in \($0.metadata.name);"
                + " make sure that this role may not read the secrets kopslite-keyring/*"
        }
    }

    package func operatorAccess(to store: String, for cluster: Cluster?) throws -> OperatorAccess? {
        guard BucketLocation(url: store)?.scheme == "s3" else { return nil }
        let copies = cluster?.spec.etcdClusters.compactMap { $0.backups?.backupStore } ?? []
        let (stores, discovery) = ([store] + copies, [cluster?.discoveryLocation?.url].compactMap(\.self))
        return try OperatorPolicy.access(
            in: (stores + discovery).compactMap(BucketLocation.init).filter { $0.scheme == "s3" },
            withACLs: (stores.filter { $0.contains(/[?&]acl=/) } + discovery).compactMap(BucketLocation.init)
        )
    }

    /// Without a token the service answers 401, and the answer with a token does not get as far as a pod.
    package var metadataProbe: MetadataProbe? {
        MetadataProbe(
            requests: [
                "GET /latest/meta-data/ HTTP/1.0",
                "PUT /latest/api/token HTTP/1.0\r\nX-aws-ec2-metadata-token-ttl-seconds: 1\r\nContent-Length: 0",
            ],
            harmlessStatuses: [401, 403],
            remedy: "set the group's instanceMetadata.httpTokens to required and its httpPutResponseHopLimit to 1"
        )
    }
}
