// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import Platform
import StateStore

extension MachineRenderer {
    /// What autoscaling groups need to launch the machines; `nil` in other clouds.
    func aws(tokenKeys: [JSONValue]) throws -> AWSDeclaration? {
        guard cluster.cluster.isAWS else { return nil }
        let bucket = try Self.awsBucket(at: store)
        guard let nodeup else {
            throw Failure(.permanent, code: "asset-unknown", "the file repository has no nodeup", hint: "make release")
        }
        var userData: [String: String] = [:]
        for group in cluster.groups {
            let script = try UserData.template(
                store: store,
                clusterName: cluster.name,
                instanceGroup: group.metadata.name,
                trust: keyring?.trust ?? [],
                minimumGeneration: generation,
                nodeup: nodeup.asset,
                platform: .aws,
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
        let layout = ClusterLayout(clusterName: cluster.name)
        var declaration = AWSDeclaration(
            cluster: cluster,
            userData: userData,
            storePolicies: [InstanceRole.controlPlane, .node].reduce(into: [:]) {
                $0[$1] = bucket.policy(for: StoreAccess(ofAutoscaled: $1, in: layout))
            },
            keys: try keyring.map { try RoleKeys($0) }
        )
        declaration.templates = try templates()
        declaration.tokenKeys = tokenKeys
        return declaration
    }

    /// The bucket of a state store; throws unless machines on AWS can read it.
    static func awsBucket(at store: String) throws -> BucketLocation {
        guard let bucket = BucketLocation(url: store), bucket.scheme == "s3" else {
            throw CommandFailure(
                "machines on AWS cannot read the state store \(store)",
                remedy: "create the cluster in a bucket of S3, with --state s3://BUCKET"
            )
        }
        let options = Set(URLComponents(string: store)?.queryItems?.map(\.name) ?? [])
        if let option = options.intersection(["kms-key", "acl", "requester"]).min() {
            throw CommandFailure(
                "the option \(option) of the state store is not supported on AWS yet",
                remedy: "use a bucket that does not need it"
            )
        }
        return bucket
    }

    /// If nodeup is in the store, the script first gets it from there, and then finds it in place.
    private func fetching(_ nodeup: Asset, before script: String) throws -> String {
        guard nodeup.isInStore else { return script }
        let folder = try ClusterLayout(clusterName: cluster.name).agent(nodeup.sha256)
        let arguments = [store, "\(folder)", "\(nodeup.size ?? 0)", cluster.cluster.awsRegion ?? ""].map(\.shellQuoted)
        let program = String(decoding: PackageResources.fetch_nodeup_py, as: UTF8.self)
        let command = "python3 - \(arguments.joined(separator: " ")) <<'PYTHON'\n\(program)PYTHON\n"
        return script.replacing(
            "\nnodeup=/usr/local/bin/nodeup\n",
            with: "\n\(command)\nnodeup=/usr/local/bin/nodeup\n"
        )
    }
}

extension ClusterRepository {
    /// Throws unless machines on AWS can read this store.
    package func requireAWSBucket() throws { _ = try MachineRenderer.awsBucket(at: store.url) }
}
