// SPDX-License-Identifier: Apache-2.0
import CloudClients
package import Clouds
import ClusterAPI
import Core
import ObjectStores
import StateStore

extension World {
    /// AWS, in the region of each cluster's spec, unless one is given.
    package func aws(for repository: ClusterRepository, region: String? = nil) -> AWSCloud {
        var context = StoreContext(http: http, environment: environment, now: { self.now }, clock: clock)
        context.allowsPlainHTTP = environment["KOPSLITE_ALLOW_HTTP"] == "1"
        var cloud = AWSCloud { [context] name in
            if let region { return AWSClient(region: region, context: context) }
            guard let region = try await repository.existing(name).awsRegion else {
                throw CommandFailure("spec.subnets of \(name) names no zone of AWS", remedy: "correct the spec")
            }
            return AWSClient(region: region, context: context)
        }
        cloud.store = repository.store.url
        cloud.namedIDs = { name in
            // A cluster whose specs are lost or damaged can be deleted too.
            let specs = try await repository.declared(name).values.compactMap { try? JSONValue(parsing: $0.bytes) }
            return JSONValue.array(specs).texts
        }
        return cloud
    }

    /// The cloud for an update.
    func cloud(for request: UpdateRequest) throws -> any Cloud {
        let cluster = request.cluster.cluster
        if cluster.isAWS {
            var amazon = aws(for: request.repository, region: cluster.awsRegion)
            if let target = request.awsTarget { amazon.target = target }
            // A plan that is only for others to read takes no permission to write.
            amazon.checksAccount = !request.withholdsFreeText && environment["KOPSLITE_SKIP_AWS_CHECKS"] != "1"
            amazon.isPreview = request.isPreview
            return amazon
        }
        if let target = request.awsTarget {
            throw CommandFailure("--target \(target.name) is only for AWS", remedy: "remove it")
        }
        return try cloud(named: cluster.spec.cloudProvider, for: request.repository)
    }
}
