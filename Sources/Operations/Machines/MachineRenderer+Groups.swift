// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
import Core
import Foundation
import StateStore

extension MachineRenderer {
    /// What autoscaling groups need to launch the machines; `nil` in other clouds.
    func launch(tokenKeys: [JSONValue], retiring removal: MachineRemoval) throws -> GroupLaunch? {
        guard cluster.facts.launch == .byGroup else { return nil }
        let nodeup = try requiredNodeup
        var userData: [String: String] = [:]
        for group in cluster.groups {
            let script = try UserData.template(
                store: store,
                clusterName: cluster.name,
                instanceGroup: group.metadata.name,
                trust: keyring?.trust ?? [],
                minimumGeneration: generation,
                nodeup: nodeup.asset,
                platform: cluster.rules.name,
                keepsTrying: true,
                hasWarmPool: WarmPool(of: group.spec, in: cluster.cluster.spec) != nil,
                proxy: cluster.egressProxy
            )
            userData[group.metadata.name] = UserData.combining(
                try fetching(nodeup.asset, before: script),
                with: group.spec.additionalUserData,
                compressing: group.spec.compressUserData
            )
        }
        for group in cluster.bastions where !group.spec.additionalUserData.isEmpty {
            userData[group.metadata.name] = UserData.combining("#!/bin/sh\n", with: group.spec.additionalUserData)
        }
        var declaration = GroupLaunch(
            cluster: cluster,
            userData: userData,
            keys: try keyring.map { try RoleKeys($0) }
        )
        declaration.retired = Set(removal.retired)
        declaration.templates = try templates()
        declaration.tokenKeys = tokenKeys
        return declaration
    }

    /// If nodeup is in the store, the script first gets it from there, and then finds it in place.
    private func fetching(_ nodeup: Asset, before script: String) throws -> String {
        guard nodeup.isInStore, let reader = cluster.cluster.provider?.nodeupReader(for: cluster.cluster) else {
            return script
        }
        let folder = try ClusterLayout(clusterName: cluster.name).agent(nodeup.sha256)
        let arguments = ([store, "\(folder)", "\(nodeup.size ?? 0)"] + reader.arguments).map(\.shellQuoted)
        let program = String(decoding: reader.program, as: UTF8.self)
        let command = "python3 - \(arguments.joined(separator: " ")) <<'PYTHON'\n\(program)PYTHON\n"
        return script.replacing(
            "\nnodeup=/usr/local/bin/nodeup\n",
            with: "\n\(command)\nnodeup=/usr/local/bin/nodeup\n"
        )
    }
}

extension ClusterRepository {
    /// Throws unless the machines of a cloud can use this store.
    package func requireStore(for cloud: any CloudRules) throws {
        if let problem = cloud.problem(ofStore: store.url) {
            throw CommandFailure(problem.message, remedy: problem.remedy)
        }
    }
}
