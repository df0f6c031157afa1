// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Keys
import StateStore

/// Leaves the launching to groups of the cloud, whose machines all get the same user-data.
struct GroupLauncher: Launcher {
    let comeback = "its group has launched another machine"

    func machines(_ machines: [ResolvedMachine], from renderer: MachineRenderer) -> [DesiredMachine] { [] }

    func launch(
        of machines: [DesiredMachine],
        from renderer: MachineRenderer,
        in context: LaunchContext
    ) async throws -> MachineLaunch {
        let cluster = renderer.cluster
        let tokenKeys = try await TokenKeys(of: cluster).publishedTokenKeys(in: context.store, renderer.keyring)
        var launch = GroupLaunch(
            cluster: cluster,
            userData: try userData(from: renderer),
            keys: try renderer.keyring.map { try RoleKeys($0) }
        )
        launch.launchDigests = try digests(from: renderer)
        launch.tokenKeys = tokenKeys
        launch.retired = context.retired
        launch.unknown = context.unknown
        launch.isRerun = context.isRerun
        return .byGroups(launch)
    }

    func launched(of cluster: String, in cloud: any Cloud) async throws -> [CloudInventory.Machine] {
        try await groups(of: cluster, in: cloud).machines
    }

    func groups(of cluster: String, in cloud: any Cloud) async throws -> AutoscaledGroups {
        try await autoscaling(cloud).groups(of: cluster)
    }

    func digests(ofGroupsIn desired: DesiredCloud, in cloud: any Cloud) async throws -> [String: LaunchDigest] {
        try await autoscaling(cloud).launchDigests(for: desired)
    }

    /// Only a group knows which image its spec stood for at the last update.
    func digests(of groups: AutoscaledGroups, from renderer: MachineRenderer) throws -> [String: LaunchDigest] {
        groups.launchDigests.merging(try digests(from: renderer)) { found, declared in
            LaunchDigest(found.parts.merging(declared.parts) { $1 })
        }
    }

    func withdraw(_ withdrawal: GroupWithdrawal, of cluster: String, in cloud: any Cloud) async throws {
        let cloud = try autoscaling(cloud)
        switch withdrawal {
        case .detach(let machine): try await cloud.detach(machine: machine, of: cluster)
        case .retire(let machine): try await cloud.retire(machine: machine, of: cluster)
        case .discard(let instances): try await cloud.discard(warmed: instances, of: cluster)
        }
    }

    private func autoscaling(_ cloud: any Cloud) throws -> any Autoscaling {
        guard let cloud = cloud as? any Autoscaling else {
            throw CommandFailure("the cloud \(cloud.name) has no groups that launch machines")
        }
        return cloud
    }

    private func digests(from renderer: MachineRenderer) throws -> [String: LaunchDigest] {
        try renderer.cluster.groups.reduce(into: [:]) { $0[$1.metadata.name] = try renderer.digest(of: $1) }
    }

    /// By instance group.
    private func userData(from renderer: MachineRenderer) throws -> [String: String] {
        let cluster = renderer.cluster
        let hasUbuntu = cluster.cluster.hasKopsConventions
        var userData: [String: String] = [:]
        for group in cluster.groups {
            var script = try renderer.script(
                for: group.metadata.name,
                keepsTrying: true,
                hasWarmPool: WarmPool(of: group.spec, in: cluster.cluster.spec) != nil
            )
            if hasUbuntu { script = UbuntuLogin.adding(to: script) }
            userData[group.metadata.name] = UserData.combining(
                try fetchingNodeup(before: script, of: group.metadata.name, renderer),
                with: group.spec.additionalUserData,
                compressing: group.spec.compressUserData
            )
        }
        for group in cluster.bastions where hasUbuntu || !group.spec.additionalUserData.isEmpty {
            let script = hasUbuntu ? UbuntuLogin.adding(to: "#!/bin/sh\n") : "#!/bin/sh\n"
            userData[group.metadata.name] = UserData.combining(script, with: group.spec.additionalUserData)
        }
        return userData
    }

    /// Sets the hook of PEP 476, because since 3.13, Python refuses authorities that nodeup takes.
    private static let lenience = """
        import ssl
        trust = ssl.create_default_context()
        trust.verify_flags &= ~ssl.VERIFY_X509_STRICT
        ssl._create_default_https_context = lambda: trust

        """

    /// If nodeup is in the store, the script first gets it from there, and then finds it in place.
    private func fetchingNodeup(before script: String, of group: String, _ renderer: MachineRenderer) throws -> String {
        let nodeup = try renderer.requiredNodeup(of: group).asset
        let cluster = renderer.cluster.cluster
        guard nodeup.isInStore, let reader = (renderer.cluster.rules as? any CloudProvider)?.nodeupReader(for: cluster)
        else { return script }
        let folder = try renderer.layout.agent(nodeup.sha256)
        let arguments = ([renderer.store, "\(folder)", "\(nodeup.size ?? 0)"] + reader.arguments).map(\.shellQuoted)
        let program =
            (TrustBundle(of: renderer.cluster).text == nil ? "" : Self.lenience)
            + String(decoding: reader.program, as: UTF8.self)
        let command = "python3 - \(arguments.joined(separator: " ")) <<'PYTHON'\n\(program)PYTHON\n"
        return script.replacing(
            "\nnodeup=/usr/local/bin/nodeup\n",
            with: "\n\(command)\nnodeup=/usr/local/bin/nodeup\n"
        )
    }
}
