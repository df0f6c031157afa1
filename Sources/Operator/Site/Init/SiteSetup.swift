// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Foundation
import Keys
package import Specs
import StateStore
import Update

/// Makes a machine a whole new cluster; it can be run again after any interruption.
package struct SiteSetup {
    private let host: SiteHost
    private let edits: [FieldEdit]
    private let chooseSoftware: (inout ClusterDraft) throws -> Void

    private var options: SiteOptions { host.options }
    private var world: any World { host.world }

    package init(on host: SiteHost, edits: [FieldEdit], chooseSoftware: @escaping (inout ClusterDraft) throws -> Void) {
        (self.host, self.edits, self.chooseSoftware) = (host, edits, chooseSoftware)
    }

    /// Declares, publishes and joins, as far as that has not happened; returns the cluster's name.
    package func run() async throws -> String {
        let repository = try host.repository(nil)
        let (own, network) = try await host.machine.address(chosen: options.address)
        let hostName = try await host.machine.name()
        let node = options.machine ?? hostName
        guard DNSName.isLabel(node) else {
            throw CommandFailure("\"\(node)\" cannot be the name of a node", remedy: "choose one with --machine")
        }
        let isMissing =
            repository.authenticated.base is FileStore && !FileManager.default.fileExists(atPath: LocalStore.directory)
        let existing: String? = isMissing ? nil : try await repository.names().first
        let name = existing ?? options.clusterName ?? "\(node).kopslite.local"
        if existing != nil {
            try await host.machine.preflight(ignoring: options.ignored, apiPort: repository.existing(name).spec.apiPort)
            try accept(existing: name)
            try host.createStore(of: repository)
        } else {
            let declaration = try declaration(of: name, in: network, among: repository.providers.rules)
            // Whatever would stop a later step stops this one, before anything is written.
            try await host.machine.preflight(
                ignoring: options.ignored,
                apiPort: declaration.cluster?.spec.apiPort ?? ClusterSpec.standardAPIPort
            )
            if options.hasAddons { try await refuseWebServer() }
            do { try await StoreServer(in: world).refuseStoreInUse(by: name) } catch let failure as CommandFailure {
                host.note("warning: \(failure.reasons.joined(separator: "; "))")
            }
            let rehearsal = try await Rehearsal(beside: repository).repository()
            _ = try await declaration.create(in: rehearsal.store, now: world.now)
            try await refuseOverlap(of: rehearsal.resolved(name))
            try await host.enrollment(of: node, at: own, into: name, in: rehearsal).requirePlace()
            try await rehearseUpdate(of: name, in: rehearsal)

            try host.createStore(of: repository)
            try await KeyringCreation.begin(
                for: declaration,
                in: repository,
                now: world.now,
                line: host.line,
                note: host.note
            )
            _ = try await declaration.create(in: repository.store, now: world.now)
        }
        host.line("Making \(node), at \(own), the cluster \(name).")
        let found = try await request(for: name, in: repository)
        for warning in found.warnings { host.note("warning: \(warning)") }
        try await host.publish(found.request)
        try await host.enrollment(of: node, at: own, into: name, in: repository).join(
            ignoring: options.ignored,
            progress: host.line
        )
        return name
    }

    /// Starts the agents again on a machine that has joined already.
    package func resume(_ name: String) async throws {
        try accept(existing: name)
        try await host.machine.startNodeup()
    }

    private func refuseWebServer() async throws {
        for port in [80, 443]
        where try await RootShell(in: world).listens(on: port) && !options.ignored.contains("ports-in-use") {
            throw CommandFailure(
                "another program uses the TCP port \(port), which the Ingress needs",
                remedy: "stop what ss -tlnp shows for it, or leave out --with-addons"
            )
        }
    }

    /// Only a new cluster can still choose its ranges; for any other, `nodeup join` warns.
    private func refuseOverlap(of cluster: ResolvedCluster) async throws {
        guard !options.ignored.contains("range-overlap") else { return }
        let used = try await host.machine.usedNetworks()
        let overlaps = used.overlaps(with: cluster.network)
        guard !overlaps.isEmpty else { return }
        let free = DefaultRange.first { used.obstacle(to: $0) == nil && !$0.overlaps(cluster.networkCIDR) }
        throw CommandFailure(
            overlaps.joined(separator: ", and "),
            remedy: "choose other ranges with --set spec.nonMasqueradeCIDR=\(free?.description ?? "NETWORK"),"
                + " since they cannot be changed later; if pods never need that network, pass --ignore range-overlap"
        )
    }

    /// Goes on with the cluster of an earlier run, unless another one is asked for.
    private func accept(existing name: String) throws {
        if let clusterName = options.clusterName, clusterName != name {
            throw CommandFailure(
                "this machine already has the cluster \(name), in \(LocalStore.url)",
                remedy: "leave out the name to go on with it; to start over, run kopslite reset"
            )
        }
        host.note(
            "\(name) exists, so no option changes its spec; to change that: kopslite edit cluster \(name) --state \(LocalStore.url)"
        )
    }

    private func declaration(of name: String, in network: IPv4CIDR, among clouds: KnownClouds) throws -> Declaration {
        guard let cloud = clouds.all.first(where: { !$0.facts.launching.providesMachines }) else {
            throw CommandFailure("this program supports no cloud whose machines are enrolled")
        }
        var draft = ClusterDraft(name: name, cloud: cloud)
        draft.nodeCount = 0
        draft.chosenNetwork = network
        try chooseSoftware(&draft)
        let own = ["allowSchedulingOnControlPlanes=true"] + (options.hasAddons ? SiteOptions.addonFields : [])
        let edits = try own.map { try FieldEdit(setting: "spec.\($0)") } + self.edits
        func edited(_ draft: ClusterDraft) throws -> Cluster {
            try Cluster(document: FieldEdit.apply(edits, to: .cluster(draft.cluster)).document)
        }
        let spec = try edited(draft).spec
        // The subnets follow from the network.
        draft.chosenNetwork = spec.networkCIDR ?? network
        // The current releases may not be in another repository, or not go with another Kubernetes.
        if spec.assets != draft.cluster.spec.assets || spec.kubernetesVersion != draft.kubernetesVersion {
            draft.currentReleases = []
        }
        let cluster = DefaultRange.adding(to: try edited(draft), in: cloud)
        _ = try ResolvedCluster(cluster, groups: draft.groups, store: LocalStore.url, clouds: clouds)
        return Declaration(
            clusterName: name,
            objects: [APIObject.cluster(cluster)] + draft.groups.map(APIObject.instanceGroup)
        )
    }

    private func rehearseUpdate(
        of name: String,
        in rehearsal: ClusterRepository
    ) async throws {
        do {
            _ = try await UpdatePlanner(request(for: name, in: rehearsal).request, in: world).plan()
        } catch let failure as CommandFailure where !failure.details.isEmpty {
            let last = "nothing was written, so give such options to this command instead"
            throw CommandFailure(reasons: failure.reasons, details: failure.details + [last])
        }
    }

    private func request(
        for name: String,
        in repository: ClusterRepository
    ) async throws -> (request: UpdateRequest, warnings: [String]) {
        let request = UpdateRequest(
            repository: repository,
            cluster: try await repository.resolved(name),
            options: options.update
        )
        return try await FoundSettings(for: request, in: world).declared()
    }
}
