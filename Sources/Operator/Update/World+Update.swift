// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Machines

extension World {
    /// The cloud for an update.
    func cloud(for request: UpdateRequest) throws -> any Cloud {
        let (cluster, options) = (request.cluster, request.options)
        var context = context(for: request.repository)
        context.target = options.cloudTarget ?? .direct
        if let feature = context.target.feature, !cluster.rules.has(feature) {
            throw CommandFailure(
                "--target \(context.target.name) is only for \(request.repository.providers.rules.titles(with: feature))"
                    + (cluster.launcher.objectionToTemplates.map { "; on \(cluster.rules.title), \($0)" } ?? ""),
                remedy: "remove it"
            )
        }
        context.place =
            CloudPlace(of: cluster.cluster.spec, by: cluster.rules)
            ?? CloudPlace(region: "", settings: cluster.cluster.spec.cloudSettings)
        context.takeover = cluster.takeover.map { _ in CloudTakeover(of: cluster.cluster) }
        // A plan that is only for others to read takes no permission to write.
        (context.checksAccount, context.isPreview) = (!options.withholdsFreeText, options.isPreview)
        return try cloud(named: cluster.rules.name, among: request.repository.providers, in: context)
    }
}
