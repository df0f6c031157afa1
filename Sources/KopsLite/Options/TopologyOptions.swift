// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import Specs

/// The options of `create cluster` that shape a network.
struct TopologyOptions: ParsableArguments {
    @Option(name: [.short, .long], help: "In a public cloud: public, or private for machines behind NAT gateways.")
    var topology: String?
    @Flag(help: "On AWS: add a bastion host for SSH access to private machines.")
    var bastion = false
    @Option(
        name: .customLong("api-loadbalancer-type"),
        help:
            "In a public cloud: public or internal; a private topology or several control planes get a public one by default."
    )
    var balancer: String?
    @Option(name: .customLong("api-loadbalancer-class"), help: "On AWS: network, which is also used for classic.")
    var balancerClass: String?
    var asksForClassicBalancer: Bool { balancerClass?.lowercased() == "classic" }
    @Option(help: "The kind of --dns-zone: public, none, or on AWS private.")
    var dns: String?
    @Option(help: "The name or ID of the DNS zone for the cluster's names, in the cloud or on --dns-server.")
    var dnsZone: String?
    @Option(help: "The name server that takes updates of --dns-zone (RFC 2136), as HOST or HOST:PORT.")
    var dnsServer: String?
    @Flag(
        inversion: .prefixedNo,
        help: "Spread the API servers' addresses by gossip too; the default for a name that ends in .k8s.local."
    )
    var gossip: Bool?
    @Option(
        name: [.customLong("control-plane-zones"), .customLong("master-zones")],
        help: "The zones that get a control-plane machine, comma-separated; defaults to --zones."
    )
    var controlPlaneZones: [String] = []
    @Option(
        name: [.customLong("network-id"), .customLong("vpc")],
        help: "In a public cloud: an existing network."
    )
    var networkID: String?
    @Option(help: "Existing subnets for the machines, comma-separated in the order of --zones.")
    var subnets: [String] = []
    @Option(help: "On AWS: existing public subnets of a private topology, in the order of --zones.")
    var utilitySubnets: [String] = []

    /// The zones that were chosen for the control plane.
    var chosenZones: [String]? { controlPlaneZones.isEmpty ? nil : controlPlaneZones.items }

    func apply(to draft: inout ClusterDraft) throws {
        if let zones = chosenZones {
            guard !zones.isEmpty, Set(zones).count == zones.count else {
                throw CommandFailure("--control-plane-zones must name zones", remedy: "list each of them once")
            }
            guard zones.allSatisfy(draft.zones.contains) || subnets.isEmpty && utilitySubnets.isEmpty else {
                throw CommandFailure(
                    "--control-plane-zones has a zone without one of your subnets",
                    remedy: "add it to --zones"
                )
            }
            draft.topology.controlPlaneZones = zones
        }
        try draft.require(
            .loadBalancer,
            for: ["--api-loadbalancer-type": balancer, "--api-loadbalancer-class": balancerClass]
        )
        try draft.require(.bastion, for: ["--bastion": bastion ? "" : nil])
        try draft.require(.privateTopology, for: ["--topology": topology])
        draft.topology.dns = try choice("--dns", dns) ?? .public
        // A zone is often written with its last dot, and an ID as its cloud's tools print it.
        draft.topology.dnsZone = dnsZone.map {
            String(($0.hasSuffix(".") ? $0.dropLast() : $0[...]).trimmingPrefix("/hostedzone/"))
        }
        (draft.dnsServer, draft.usesGossip) = (dnsServer, gossip)
        try draft.require(
            .existingNetwork,
            for: [
                "--network-id": networkID, "--subnets": subnets.commaSeparated,
                "--utility-subnets": utilitySubnets.commaSeparated,
            ]
        )
        guard draft.cloud.has(.loadBalancer) else { return }
        if let balancerClass, balancerClass.lowercased() != "network", !asksForClassicBalancer {
            throw CommandFailure(
                "--api-loadbalancer-class: \"\(balancerClass)\" is not supported",
                remedy: "use network"
            )
        }
        let isPrivate = try choice("--topology", topology) == TopologySpec.Exposure.private
        if !isPrivate, let option = bastion ? "--bastion" : utilitySubnets.first.map({ _ in "--utility-subnets" }) {
            throw CommandFailure("\(option) is only for a private topology", remedy: "add --topology private")
        }

        // Where a zone cannot name a load balancer, it leads to the control planes themselves.
        let isNamed = dnsZone != nil && (dnsServer != nil || !draft.cloud.has(.balancerNames))
        let needsBalancer = !isNamed && (isPrivate || draft.controlPlaneCount > 1) || balancerClass != nil
        draft.topology.isPrivate = isPrivate
        draft.topology.hasBastion = bastion
        draft.topology.balancer = try choice("--api-loadbalancer-type", balancer) ?? (needsBalancer ? .public : nil)
        draft.topology.networkID = networkID
        draft.topology.subnetIDs = [
            isPrivate ? .private : .public: try ids(
                "--subnets",
                subnets,
                for: draft.cloud.has(.regionalSubnets) ? draft.cloud.regions(of: draft.zones) : draft.zones
            ),
            .utility: try ids("--utility-subnets", utilitySubnets, for: draft.zones),
        ]
    }

    /// Asks the cloud for what the command line does not say of an existing network.
    func findNetwork(
        for draft: inout ClusterDraft,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        let networkID = draft.topology.networkID
        let ids = subnets.items + utilitySubnets.items
        // kops takes subnets in any order.
        let isUnordered = context.dialect == .kops && !ids.isEmpty
        let isNeeded = draft.chosenNetwork == nil || isUnordered
        // Otherwise it only tells which ranges are free, and the first plan checks those again.
        let isUseful = context.dialect == .kops && draft.cloud.has(.ownNetwork) && !draft.cloud.has(.regionalSubnets)
        guard networkID != nil || !ids.isEmpty, isNeeded || isUseful else { return }
        let place = CloudPlace(
            region: draft.cloud.regions(of: draft.zones).first ?? "",
            settings: draft.machines.cluster
        )
        let found: FoundNetwork?
        do {
            found = try await context.world.existingNetwork(
                networkID,
                subnets: ids,
                of: draft.name,
                in: draft.cloud,
                at: place,
                for: repository
            )
        } catch let failure as Failure where !isNeeded {
            return context.console.note("warning: the subnets may overlap existing ones: \(failure.message)")
        }
        guard let found else { return }
        draft.topology.networkID = found.id
        draft.topology.takenRanges = found.taken
        draft.chosenNetwork = draft.chosenNetwork ?? found.ranges.first
        draft.add(networks: found.additionalRanges().map(\.description))
        for (kind, stated) in draft.topology.subnetIDs {
            let ordered = draft.zones.compactMap { zone in
                found.subnets.first { $0.zone == zone && stated.contains($0.id) }?.id
            }
            if ordered.count == stated.count { draft.topology.subnetIDs[kind] = ordered }
        }
    }

    /// Finds the private zone that the cluster's name lies in; a public one is left to the first update.
    func findZone(
        for draft: inout ClusterDraft,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async {
        guard draft.topology.dns == .private, dnsZone == nil, !draft.name.hasSuffix(".k8s.local"),
            let region = draft.cloud.regions(of: draft.zones).first
        else { return }
        do {
            let cloud = try context.world.cloud(
                named: draft.cloud.name,
                at: CloudPlace(region: region, settings: draft.machines.cluster),
                for: repository
            )
            guard let finder = cloud as? any ZoneFinding, finder.offersZones else { return }
            draft.topology.dnsZone = try await finder.zone(
                containing: draft.name,
                isPrivate: true
            )
        } catch {
            context.console.note("warning: the private zones cannot be listed: \(error)")
        }
        if draft.topology.dnsZone == nil, draft.cloud.has(.balancerNames) {
            context.console.note(
                "warning: spec.dnsZone: is missing; create the private zone before the first update, or set that field"
            )
        }
    }

    private func choice<Value: CaseIterable & RawRepresentable<String>>(
        _ option: String,
        _ text: String?
    ) throws -> Value? {
        guard let text else { return nil }
        if let value = Value.allCases.first(where: { $0.rawValue.lowercased() == text.lowercased() }) { return value }
        let known = Value.allCases.map { $0.rawValue.lowercased() }.joined(separator: " or ")
        throw CommandFailure("\(option): \"\(text)\" is not supported", remedy: "use \(known)")
    }

    private func ids(_ option: String, _ values: [String], for zones: [String]) throws -> [String] {
        let ids = values.items
        guard values.isEmpty || ids.count == zones.count else {
            throw CommandFailure(
                "\(option) does not have one subnet for each of \(zones.joined(separator: ", "))",
                remedy: "list them in the order of --zones"
            )
        }
        return ids
    }
}
